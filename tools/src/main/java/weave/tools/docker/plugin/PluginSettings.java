package weave.tools.docker.plugin;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of the Docker plugin.
 *
 * @param meshSocket of the driver for networks that each host creates; empty if disabled
 * @param socket of the driver for a swarm's networks; empty if disabled
 * @param isManaged whether Docker runs the daemon as a managed plugin
 * @param hasMulticast whether a swarm's containers get a multicast route
 */
public record PluginSettings(
        Optional<Path> meshSocket, Optional<Path> socket, boolean isManaged, boolean hasMulticast) {
    /** The names of the drivers. */
    public Set<String> drivers() {
        return Stream.of(meshSocket, socket)
                .flatMap(Optional::stream)
                .map(PluginSettings::driver)
                .collect(Collectors.toSet());
    }

    /** Docker's name for the driver at a socket: the file name without its extension. */
    public static String driver(Path socket) {
        return socket.getFileName().toString().replaceFirst("\\.sock$", "");
    }
}
