package weave.tools.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.tools.host.firewall.Commands;
import weave.tools.host.firewall.FirewallException;

/**
 * Installs the netavark plugin and Podman's network {@code weave}, and checks that Podman can use
 * them. The network is written as a file, so that neither Podman nor the daemon has to run.
 *
 * @param plugins netavark's folder for plugins
 * @param networks Podman's folder for network definitions
 */
record PodmanSetup(Path plugins, Path networks) {
    static final Path PLUGINS = Path.of("/usr/local/libexec/netavark");
    static final Path NETWORKS = Path.of("/etc/containers/networks");

    /** Of the plugin, and of the network. */
    private static final String NAME = "weave";

    /** The package's link to the plugin. */
    private static final Path PACKAGED = Path.of("/usr/libexec/netavark", NAME);

    private static final Pattern VERSION = Pattern.compile("(\\d{1,6})\\.(\\d{1,6})");
    private static final int ID_LENGTH_BYTES = 32;

    static boolean isPodmanPresent() {
        return Commands.exist("podman") || Files.isDirectory(NETWORKS.getParent());
    }

    /**
     * Keeps an existing network of that name.
     *
     * @return a line that says what was done
     */
    String install(Path program) throws IOException {
        // A copy would hide the package's link, and would not be upgraded with it.
        boolean isPackaged =
                plugins.equals(PLUGINS)
                        && Files.exists(PACKAGED)
                        && Files.isSameFile(PACKAGED, program)
                        && !Files.exists(plugins.resolve(NAME));
        if (!isPackaged) {
            CniFiles.installProgram(program, plugins, NAME);
        }
        Path file = networks.resolve(NAME + ".json");
        if (Files.exists(file)) {
            return CniFiles.kept(file);
        }
        Files.createDirectories(networks);
        Path next = Files.writeString(networks.resolve("." + NAME + ".new"), definition());
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        return CniFiles.written(file);
    }

    /** The result of {@code podman network create --driver=weave weave}. */
    private static String definition() {
        byte[] id = new byte[ID_LENGTH_BYTES];
        new SecureRandom().nextBytes(id);
        return """
        {
          "name": "weave",
          "id": "%s",
          "driver": "weave",
          "created": "%s",
          "ipv6_enabled": false,
          "internal": false,
          "dns_enabled": false,
          "ipam_options": {"driver": "none"}
        }
        """
                .formatted(HexFormat.of().formatHex(id), Instant.now());
    }

    /** Why the installed Podman cannot use the network; empty if it can, or there is none. */
    Optional<String> problem() {
        return Commands.exist("podman")
                ? problem(command -> Commands.run(command, ""))
                : Optional.empty();
    }

    /**
     * @param run returns a command's output, or throws {@link FirewallException}
     */
    Optional<String> problem(Function<List<String>, String> run) {
        JsonNode info;
        try {
            info = new JsonMapper().readTree(run.apply(List.of("podman", "info", "--format=json")));
        } catch (FirewallException | JsonProcessingException e) {
            return Optional.of(
                    "cannot check whether Podman can use weaved: "
                            + e.getMessage().lines().findFirst().orElse(""));
        }
        if (!info.at("/host/networkBackend").asText().equals("netavark")) {
            return Optional.empty();
        }
        String podman = "Podman " + info.at("/version/Version").asText();
        String netavark = info.at("/host/networkBackendInfo/version").asText();
        if (isOlder(podman, 4, 5) || isOlder(netavark, 1, 6)) {
            return Optional.of(
                    (isOlder(podman, 4, 5) ? podman : netavark)
                            + " is too old for netavark plugins, so Podman cannot use weaved:"
                            + " upgrade to Podman 4.5 and netavark 1.6 or later, or set"
                            + " network_backend = \"cni\" in containers.conf");
        }
        if (info.at("/plugins/network").valueStream().noneMatch(n -> n.asText().equals(NAME))) {
            return Optional.of(
                    "Podman does not find the plugin: add "
                            + plugins
                            + " to netavark_plugin_dirs in containers.conf, or pass one of those"
                            + " folders as --podman-plugin-dir");
        }
        return networkProblem(run);
    }

    private Optional<String> networkProblem(Function<List<String>, String> run) {
        String driver;
        try {
            driver =
                    run.apply(List.of("podman", "network", "inspect", "--format={{.Driver}}", NAME))
                            .strip();
        } catch (FirewallException _) {
            return Optional.of(
                    "Podman does not find the network in "
                            + networks
                            + ": pass the network_config_dir of containers.conf as"
                            + " --podman-network-dir");
        }
        return driver.equals(NAME)
                ? Optional.empty()
                : Optional.of(
                        "Podman's network weave has the driver "
                                + driver
                                + ", not weave: run podman network rm weave, then weave setup-cni");
    }

    /** False if the text contains no version. */
    private static boolean isOlder(String text, int major, int minor) {
        Matcher version = VERSION.matcher(text);
        if (!version.find()) {
            return false;
        }
        int order = Integer.compare(Integer.parseInt(version.group(1)), major);
        return order < 0 || (order == 0 && Integer.parseInt(version.group(2)) < minor);
    }
}
