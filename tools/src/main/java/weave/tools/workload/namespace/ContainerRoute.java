package weave.tools.workload.namespace;

import java.net.Inet4Address;
import java.net.InetAddress;
import weave.gossip.ipam.Cidr;

/**
 * A route that a container gets with its interface.
 *
 * @param destination a network
 * @param gateway the next router; {@code null} if the destination is on the switch itself
 */
public record ContainerRoute(Cidr destination, InetAddress gateway) {
    /** Multicast of IPv4 goes to the switch. */
    public static final ContainerRoute MULTICAST =
            new ContainerRoute(Cidr.parse("224.0.0.0/4"), null);

    /** Like {@code 10.99.0.0/16 via 10.32.0.9}. */
    @Override
    public String toString() {
        return destination + (gateway == null ? "" : " via " + Cidr.text(gateway));
    }

    /** To everywhere else, for the family that the gateway is of. */
    public static ContainerRoute byDefault(InetAddress gateway) {
        String all = gateway instanceof Inet4Address ? "0.0.0.0" : "::";
        return new ContainerRoute(new Cidr(InetAddress.ofLiteral(all), 0), gateway);
    }
}
