package weave.tools.docker.plugin;

import java.nio.file.Path;
import java.util.Optional;
import weave.tools.daemon.config.Arguments;
import weave.tools.support.http.HttpAddress;

/** Validates the flags of the Docker plugin. */
final class PluginArguments {
    static final String MESH_SOCKET_DEFAULT = "/run/docker/plugins/weavemesh.sock";
    private static final String SOCKET_DEFAULT = "/run/docker/plugins/weave.sock";

    private PluginArguments() {}

    /**
     * @return empty if the plugin is disabled
     * @throws weave.tools.daemon.config.UsageException if a flag is invalid
     */
    static Optional<PluginSettings> plugin(PluginOptions options) {
        if (!options.isOn && !options.isManaged) {
            return Optional.empty();
        }
        return Optional.of(
                new PluginSettings(
                        socket("--plugin-mesh-socket", options.meshSocket, MESH_SOCKET_DEFAULT),
                        socket("--plugin-socket", options.socket, SOCKET_DEFAULT),
                        options.isManaged,
                        options.hasMulticast));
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
