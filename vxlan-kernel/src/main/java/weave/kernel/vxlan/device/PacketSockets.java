package weave.kernel.vxlan.device;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The packet sockets of a network namespace, such as {@code tcpdump} has. */
public final class PacketSockets {
    /** {@code /proc/net} would be that of the process, whose threads may be in several. */
    private static final Path LIST = Path.of("/proc/thread-self/net/packet");

    private static final int TYPE = 2;
    private static final int PROTOCOL = 3;
    private static final int INTERFACE = 4;

    private PacketSockets() {}

    /**
     * Returns the indexes of the interfaces at which somebody listens, in the calling thread's
     * network namespace. 0 stands for all interfaces.
     */
    static Set<Integer> interfaces() {
        return interfaces(_ -> true);
    }

    /**
     * Likewise for {@code SOCK_DGRAM} sockets for IPv4, which the DHCP clients of systemd-networkd
     * and NetworkManager have until they get a lease.
     */
    public static Set<Integer> ofDhcpClients() {
        return interfaces(socket -> socket[TYPE].equals("2") && socket[PROTOCOL].equals("0800"));
    }

    /** Likewise for LLDP, which systemd-networkd receives on the links that it manages. */
    public static Set<Integer> ofLldpClients() {
        return interfaces(socket -> socket[PROTOCOL].equals("88cc"));
    }

    private static Set<Integer> interfaces(Predicate<String[]> which) {
        List<String> lines;
        try {
            lines = Files.readAllLines(LIST);
        } catch (IOException hidden) {
            return Set.of();
        }
        return lines.stream()
                .skip(1)
                .map(line -> line.strip().split(" +", -1))
                .filter(which)
                .map(socket -> Integer.valueOf(socket[INTERFACE]))
                .collect(Collectors.toSet());
    }
}
