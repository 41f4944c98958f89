package weave.tools.firewalls.verdict;

import java.net.InetAddress;
import weave.core.frame.Ipv6;
import weave.tools.host.firewall.IpFamily;

/**
 * The first packet of a connection. A field that is {@code null} or 0 is unknown, and any test of
 * it may hold.
 *
 * @param input the interface that it arrives on; empty if the host sends it
 * @param output the interface that it leaves by; empty if it is for the host
 * @param protocol {@link #TCP}, {@link #UDP}, or {@link #ICMPV6} for neighbour discovery
 * @param port of the destination, or the ICMPv6 type
 * @param hasReversePath whether the host's route to the source uses the input interface
 */
public record Packet(
        IpFamily family,
        String input,
        String output,
        InetAddress source,
        InetAddress destination,
        int protocol,
        int port,
        boolean hasReversePath) {
    public static final int TCP = 6;
    public static final int UDP = 17;
    public static final int ICMPV6 = Ipv6.ICMPV6;

    /** A packet for the host itself. */
    public static Packet toHost(
            String input, InetAddress source, InetAddress destination, int protocol, int port) {
        IpFamily family = IpFamily.of(destination);
        return new Packet(family, input, "", source, destination, protocol, port, true);
    }

    public String protocolName() {
        return switch (protocol) {
            case TCP -> "tcp";
            case UDP -> "udp";
            default -> "ipv6-icmp";
        };
    }

    /** Connection tracking ignores neighbour discovery, whose destination may be a group. */
    boolean isNeighbourDiscovery() {
        return protocol == ICMPV6;
    }

    /** The name of netfilter's hook that filters it. */
    public String hook() {
        if (input.isEmpty()) {
            return "OUTPUT";
        }
        return output.isEmpty() ? "INPUT" : "FORWARD";
    }
}
