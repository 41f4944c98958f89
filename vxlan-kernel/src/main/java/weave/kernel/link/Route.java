package weave.kernel.link;

import java.net.InetAddress;
import weave.kernel.route.FibEntry;

/**
 * A route.
 *
 * @param destination the first address of the network to which it leads, IPv4 or IPv6
 * @param prefixLength in bits; 0 for the default route
 * @param linkIndex the link by which packets leave, 0 if there are several or none
 * @param gateway the next router; {@code null} if the destination is on the link
 * @param table the routing table's number
 * @param source our address for packets that have none; {@code null} if the route names none
 * @param mtu the length of the longest packet in bytes, as it was configured or a router has said;
 *     0 for the MTU of the link
 * @param isPlain whether packets go to the gateway or the destination itself without an
 *     encapsulation, and not to us, to many or to nobody
 */
public record Route(
        InetAddress destination,
        int prefixLength,
        int linkIndex,
        InetAddress gateway,
        int table,
        InetAddress source,
        int mtu,
        boolean isPlain) {
    static Route of(FibEntry entry) {
        return new Route(
                entry.destination(),
                entry.prefixLength(),
                entry.hop().link(),
                entry.hop().gateway().orElse(null),
                entry.table(),
                entry.source().orElse(null),
                entry.mtu(),
                entry.isPlainBy(entry.hop()));
    }

    /** The next host on the way to a destination for which this route is taken. */
    public InetAddress nextHop(InetAddress destination) {
        return gateway == null ? destination : gateway;
    }

    /**
     * The length of the longest packet by this route in bytes; {@code link} is that of the route.
     */
    public int mtuBy(Link link) {
        return mtu == 0 ? link.mtu() : Math.min(mtu, link.mtu());
    }
}
