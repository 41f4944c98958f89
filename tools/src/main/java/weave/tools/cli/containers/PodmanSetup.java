package weave.tools.cli.containers;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.tools.cni.CniFiles;
import weave.tools.host.firewall.Commands;
import weave.tools.host.firewall.FirewallException;
import weave.tools.support.AtomicFile;

/**
 * Installs the netavark plugin and Podman's network {@code weave}, and checks that Podman can use
 * them. The daemon does not have to run.
 *
 * @param plugins netavark's folder for plugins
 * @param networks where to write the network's definition; if empty, Podman creates it wherever its
 *     configuration says
 * @param say receives lines that say what was done
 */
record PodmanSetup(Path plugins, Optional<Path> networks, Consumer<String> say) {
    static final Path PLUGINS = Path.of("/usr/local/libexec/netavark");
    private static final Path NETWORKS = Path.of("/etc/containers/networks");

    /** Of the plugin, and of the network. */
    private static final String NAME = "weave";

    /** The package's link to the plugin. */
    private static final Path PACKAGED = Path.of("/usr/libexec/netavark", NAME);

    /** With this variable the plugin accepts the network as it is, without asking the daemon. */
    private static final List<String> CREATE =
            List.of(
                    "env",
                    "WEAVE_NETWORK_IS_VALID=1",
                    "podman",
                    "network",
                    "create",
                    "--driver=" + NAME,
                    "--ipam-driver=none",
                    NAME);

    private static final Pattern VERSION = Pattern.compile("(\\d{1,6})\\.(\\d{1,6})");
    private static final int ID_LENGTH_BYTES = 32;

    static boolean isPodmanPresent() {
        return Commands.exist("podman") || Files.isDirectory(NETWORKS.getParent());
    }

    /**
     * Keeps an existing network of that name.
     *
     * @return why the installed Podman cannot use weaved; empty if it can, or there is none
     */
    Optional<String> install(Path program) throws IOException {
        installPlugin(program);
        boolean hasPodman = Commands.exist("podman");
        if (networks.isPresent() || !hasPodman) {
            writeNetwork(networks.orElse(NETWORKS));
        }
        return hasPodman ? configure(command -> Commands.run(command, "")) : Optional.empty();
    }

    private void installPlugin(Path program) throws IOException {
        // A copy would hide the package's link, and would not be upgraded with it.
        boolean isPackaged =
                plugins.equals(PLUGINS)
                        && Files.exists(PACKAGED)
                        && Files.isSameFile(PACKAGED, program)
                        && !Files.exists(plugins.resolve(NAME));
        if (!isPackaged) {
            CniFiles.installProgram(program, plugins, NAME);
        }
    }

    void writeNetwork(Path folder) throws IOException {
        Path file = folder.resolve(NAME + ".json");
        if (Files.exists(file)) {
            say.accept(CniFiles.kept(file));
            return;
        }
        Files.createDirectories(folder);
        AtomicFile.replace(file, definition());
        say.accept(CniFiles.written(file));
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

    /**
     * Checks the installed Podman, and creates its network if that is missing.
     *
     * @param run returns a command's output, or throws {@link FirewallException}
     * @return why Podman cannot use weaved
     */
    Optional<String> configure(Function<List<String>, String> run) {
        JsonNode info;
        try {
            info = new JsonMapper().readTree(run.apply(List.of("podman", "info", "--format=json")));
        } catch (FirewallException | JsonProcessingException e) {
            return Optional.of(
                    "cannot check whether Podman can use weaved: "
                            + e.getMessage().lines().findFirst().orElse(""));
        }
        if (!info.at("/host/networkBackend").asText().equals("netavark")) {
            return driver(run).isPresent()
                    ? Optional.empty()
                    : Optional.of(
                            "Podman's CNI backend does not find the network weave: pass the"
                                    + " network_config_dir and cni_plugin_dirs of containers.conf"
                                    + " as --conf-dir and --bin-dir");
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
        return ensureNetwork(run);
    }

    private Optional<String> ensureNetwork(Function<List<String>, String> run) {
        Optional<String> driver = driver(run);
        if (driver.isPresent()) {
            return driver.filter(found -> !found.equals(NAME))
                    .map(found ->
                            "Podman's network weave has the driver "
                                    + found
                                    + ", not weave: run podman network rm weave, then weave"
                                    + " setup-cni");
        }
        if (networks.isPresent()) {
            return Optional.of(
                    "Podman does not find the network in "
                            + networks.get()
                            + ": omit --podman-network-dir");
        }
        try {
            var _ = run.apply(CREATE);
        } catch (FirewallException failed) {
            return Optional.of("cannot create Podman's network: " + failed.getMessage());
        }
        say.accept("Podman's network weave is created");
        return Optional.empty();
    }

    /** The driver of Podman's network {@code weave}; empty if there is no such network. */
    private static Optional<String> driver(Function<List<String>, String> run) {
        try {
            return Optional.of(
                    run.apply(List.of("podman", "network", "inspect", "--format={{.Driver}}", NAME))
                            .strip());
        } catch (FirewallException _) {
            return Optional.empty();
        }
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
