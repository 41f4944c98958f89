package weave.tools.host.managers;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** A network manager, and the configuration that exempts links from it. */
public enum Manager {
    NETWORKD("systemd-networkd"),
    NETWORK_MANAGER("NetworkManager");

    private final String program;

    Manager(String program) {
        this.program = program;
    }

    public String program() {
        return program;
    }

    /**
     * The shell command that writes a file with exemptions, and has the manager read it.
     *
     * @param patterns match the names of the links
     * @param rivals the paths of the manager's files that match them now
     */
    public String exemption(String bridge, List<String> patterns, Collection<String> rivals) {
        String name = "weaved-" + bridge.replaceAll("[^\\w.-]", "_");
        // A link's name may have characters that are special to the shell, printf or the manager.
        List<String> safe = patterns.stream().map(it -> it.replaceAll("[^\\w.*-]", "?")).toList();
        return switch (this) {
            case NETWORKD ->
                    command(
                            "[Match]\\nName="
                                    + String.join(" ", safe)
                                    + "\\n[Link]\\nUnmanaged=yes",
                            "/etc/systemd/network/" + before(rivals, name + ".network"),
                            "networkctl reload");
            // Unlike managed=0 in a [device] section, this also releases the devices in use.
            case NETWORK_MANAGER ->
                    command(
                            "[keyfile]\\nunmanaged-devices+="
                                    + safe.stream()
                                            .map(it -> "interface-name:" + it)
                                            .collect(Collectors.joining(";")),
                            "/etc/NetworkManager/conf.d/zz-" + name + ".conf",
                            "nmcli general reload conf");
        };
    }

    /** networkd applies the first file that matches, in the order of their names. */
    private static String before(Collection<String> rivals, String name) {
        String usual = "00-" + name;
        boolean isFirst =
                rivals.stream()
                        .map(path -> path.substring(path.lastIndexOf('/') + 1))
                        .allMatch(rival -> usual.compareTo(rival) <= 0);
        return isFirst ? usual : "0-0-" + name;
    }

    /** networkd is not root, so the file must be readable whatever the umask. */
    private static String command(String content, String file, String reload) {
        return "printf '%s\\n' | install -Dm644 /dev/stdin %s && %s"
                .formatted(content, file, reload);
    }
}
