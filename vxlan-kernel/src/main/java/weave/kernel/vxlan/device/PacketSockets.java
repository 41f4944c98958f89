package weave.kernel.vxlan.device;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The packet sockets of a network namespace, such as {@code tcpdump} has. */
final class PacketSockets {
    /** {@code /proc/net} would be that of the process, whose threads may be in several. */
    private static final Path LIST = Path.of("/proc/thread-self/net/packet");

    private static final int INTERFACE = 4;

    private PacketSockets() {}

    /**
     * Returns the indexes of the interfaces at which somebody listens, in the calling thread's
     * network namespace. 0 stands for all interfaces.
     */
    static Set<Integer> interfaces() {
        List<String> lines;
        try {
            lines = Files.readAllLines(LIST);
        } catch (IOException hidden) {
            return Set.of();
        }
        return lines.stream()
                .skip(1)
                .map(line -> Integer.valueOf(line.strip().split(" +")[INTERFACE]))
                .collect(Collectors.toSet());
    }
}
