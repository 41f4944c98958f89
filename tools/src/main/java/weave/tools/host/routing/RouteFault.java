package weave.tools.host.routing;

import java.net.InetAddress;
import java.util.List;

/**
 * Packets that the host's routing misdirects or discards.
 *
 * @param destinations those of the tested ones that are affected
 * @param cause such as {@code the route "10.32.0.0/16 dev vpn0"}
 */
public record RouteFault(List<InetAddress> destinations, String cause, String remedy) {}
