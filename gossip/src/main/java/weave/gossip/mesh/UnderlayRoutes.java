package weave.gossip.mesh;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.function.Predicate;

/** Asks the kernel which addresses this host has a route to. Sends nothing, and does not block. */
public final class UnderlayRoutes {
    private UnderlayRoutes() {}

    public static boolean isSameFamily(InetAddress one, InetAddress other) {
        return (one instanceof Inet6Address) == (other instanceof Inet6Address);
    }

    /** Whether an address is valid only with an interface, which other peers cannot know. */
    public static boolean needsScope(InetAddress address) {
        return address instanceof Inet6Address && address.isLinkLocalAddress();
    }

    /**
     * The addresses of a name that are worth dialling. They are of one family, so that no host is
     * dialled twice: IPv4, which every version speaks, unless only IPv6 has a route.
     *
     * @param source the address to dial from; {@code null} for any
     */
    public static List<InetAddress> preferred(InetAddress source, List<InetAddress> addresses) {
        return preferred(addresses, address -> exists(source, address));
    }

    static List<InetAddress> preferred(
            List<InetAddress> addresses, Predicate<InetAddress> hasRoute) {
        List<InetAddress> ipv4 = addresses.stream().filter(Inet4Address.class::isInstance).toList();
        List<InetAddress> ipv6 =
                addresses.stream()
                        .filter(one -> one instanceof Inet6Address && !needsScope(one))
                        .toList();
        boolean needsIpv6 = ipv6.stream().anyMatch(hasRoute) && ipv4.stream().noneMatch(hasRoute);
        return ipv4.isEmpty() || needsIpv6 ? ipv6 : ipv4;
    }

    static boolean exists(InetAddress source, InetAddress destination) {
        if (source != null && !isSameFamily(source, destination)) {
            return false;
        }
        try (DatagramChannel probe = DatagramChannel.open()) {
            probe.bind(new InetSocketAddress(source, 0));
            probe.connect(new InetSocketAddress(destination, MeshConfig.PORT_DEFAULT));
            return !needsScope(((InetSocketAddress) probe.getLocalAddress()).getAddress());
        } catch (IOException | UnsupportedAddressTypeException _) {
            return false;
        }
    }
}
