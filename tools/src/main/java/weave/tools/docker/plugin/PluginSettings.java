package weave.tools.docker.plugin;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How Docker is served as a network driver.
 *
 * @param meshSocket of the driver whose networks each host makes for itself; empty without it
 * @param socket of the driver whose networks a swarm makes; empty without it
 * @param isManaged whether Docker has started the daemon, as a plugin of a swarm
 * @param hasMulticast whether containers of a swarm send multicast to the switch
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

    /** What Docker calls the driver at a socket: as the file, without its ending. */
    public static String driver(Path socket) {
        return socket.getFileName().toString().replaceFirst("\\.sock$", "");
    }
}
