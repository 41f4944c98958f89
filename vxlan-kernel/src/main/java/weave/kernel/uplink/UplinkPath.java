package weave.kernel.uplink;

import java.net.InetAddress;
import java.util.Optional;
import weave.kernel.link.Link;

/**
 * One next hop by which packets leave this host. {@link DeviceGraph} finds the devices below it.
 *
 * @param link the route's device
 * @param gateway empty if the destination is on the link; IPv4 may have an IPv6 gateway
 * @param source the address that the kernel selects; empty if it reports none, as IPv4 does for a
 *     lookup that names one
 * @param routeMtu in bytes, as configured or reported by a router; 0 for none
 * @param isPlain whether packets go unencapsulated to the destination or to a gateway of its
 *     family, and not to this host or to many
 */
public record UplinkPath(
        Link link,
        Optional<InetAddress> gateway,
        Optional<InetAddress> source,
        int routeMtu,
        boolean isPlain) {
    /** The length of the longest packet in bytes, as far as the kernel knows. */
    public int mtu() {
        return routeMtu == 0 ? link.mtu() : Math.min(routeMtu, link.mtu());
    }

    /** The host on the link that receives the frames for a destination. */
    public InetAddress nextHop(InetAddress destination) {
        return gateway.orElse(destination);
    }
}
