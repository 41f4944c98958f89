package weave.gossip.traversal;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** What NAT traversal needs of the host's network stack. Called on the control loop. */
public interface HostNetwork {
    /** Whether an address may be a candidate at all. */
    static boolean canBeAnotherHost(InetAddress address) {
        return !address.isAnyLocalAddress()
                && !address.isLoopbackAddress()
                && !address.isLinkLocalAddress()
                && !address.isMulticastAddress();
    }

    /** The addresses of the host's interfaces, without those of container networks. */
    List<InetAddress> interfaceAddresses();

    /** The addresses that a NAT forwards to the mesh port. Must not block. */
    List<InetSocketAddress> advertisedAddresses();

    /** Whether an address is another host's, and is not routed through a container network. */
    boolean isOnUnderlay(InetAddress remote);

    /** Sends a datagram from sleeve's port, so that the NATs within {@code ttl} hops map it. */
    void primeUdp(InetAddress source, InetSocketAddress destination, int ttl);
}
