package weave.tools.docker.plugin;

import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.support.http.HttpAddress;

/** The flags of the Docker plugin, before validation. */
public final class PluginOptions implements FlagGroup<Optional<PluginSettings>> {
    static final String MESH_SOCKET_DEFAULT = "/run/docker/plugins/weavemesh.sock";
    private static final String SOCKET_DEFAULT = "/run/docker/plugins/weave.sock";

    @Option(
            names = "--plugin",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Enable the Docker network plugin.")
    boolean isOn;

    @Option(
            names = "--plugin-mesh-socket",
            paramLabel = "<path>",
            description =
                    "Socket of the network driver, which Docker names after it; empty disables"
                            + " it. [/run/docker/plugins/weavemesh.sock]")
    String meshSocket;

    @Option(
            names = "--plugin-socket",
            paramLabel = "<path>",
            description =
                    "Socket of Swarm's driver; empty disables it."
                            + " [/run/docker/plugins/weave.sock]")
    String socket;

    @Option(
            names = "--plugin-v2",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Run as a managed plugin, for Swarm.")
    boolean isManaged;

    @Option(
            names = "--plugin-v2-multicast",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "With --plugin-v2, route multicast over the overlay.")
    boolean hasMulticast;

    /** Empty if the plugin is disabled. */
    @Override
    public Optional<PluginSettings> settings(NodeConfig node, Environment environment) {
        if (!isOn && !isManaged) {
            return Optional.empty();
        }
        return Optional.of(
                new PluginSettings(
                        socket("--plugin-mesh-socket", meshSocket, MESH_SOCKET_DEFAULT),
                        socket("--plugin-socket", socket, SOCKET_DEFAULT),
                        isManaged,
                        hasMulticast));
    }

    /** An empty value disables the socket, as in Weave Net. */
    private static Optional<Path> socket(String flag, String given, String byDefault) {
        String path = given == null ? byDefault : given;
        if (path.isBlank()) {
            return Optional.empty();
        }
        if (path.startsWith("/")) {
            try {
                if (HttpAddress.parse(path) instanceof HttpAddress.Unix(Path file)) {
                    return Optional.of(file);
                }
            } catch (IllegalArgumentException _) {
                // Refused like any other invalid path.
            }
        }
        throw Arguments.wrong(flag, given, "the absolute path of a socket");
    }
}
