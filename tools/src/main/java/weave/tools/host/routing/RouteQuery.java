package weave.tools.host.routing;

import java.net.InetAddress;
import java.util.Optional;
import weave.core.frame.Ipv6;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;

/**
 * The fields of a packet that routing rules select by.
 *
 * @param source empty if the kernel chooses it
 * @param input the link that a forwarded packet arrives on; empty if the host sends it
 * @param protocol {@link #TCP}, {@link #UDP} or the family's ICMP
 */
public record RouteQuery(
        Optional<InetAddress> source,
        InetAddress destination,
        Optional<Link> input,
        int protocol,
        int sourcePort,
        int destinationPort,
        int mark) {
    public static final int TCP = 6;
    public static final int UDP = 17;

    private static final int ICMP = 1;

    /** An ICMP packet that the host sends. */
    public static RouteQuery to(InetAddress destination) {
        int icmp = Cidr.ofOne(destination).isIpv4() ? ICMP : Ipv6.ICMPV6;
        return new RouteQuery(Optional.empty(), destination, Optional.empty(), icmp, 0, 0, 0);
    }

    public RouteQuery from(InetAddress address) {
        return new RouteQuery(
                Optional.of(address),
                destination,
                input,
                protocol,
                sourcePort,
                destinationPort,
                mark);
    }

    public RouteQuery arrivingOn(Link link) {
        return new RouteQuery(
                source,
                destination,
                Optional.of(link),
                protocol,
                sourcePort,
                destinationPort,
                mark);
    }

    public RouteQuery withPorts(int transport, int from, int to) {
        return new RouteQuery(source, destination, input, transport, from, to, mark);
    }

    RouteQuery withMark(int value) {
        return new RouteQuery(
                source, destination, input, protocol, sourcePort, destinationPort, value);
    }
}
