package weave.core.conductor;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import weave.core.udp.Sockaddrs;
import weave.core.udp.SocketFamily;
import weave.core.udp.UdpAddress;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.Files;
import weave.linux.call.Sockets;
import weave.linux.socket.Ipv6Constants;
import weave.linux.socket.SocketConstants;

/** Makes the NATs in front of this host map sleeve's port for a destination. */
public final class NatPrimer {
    private NatPrimer() {}

    /**
     * Sends an empty datagram. Its socket briefly joins the dataplane's reuseport group, whose
     * program never selects it.
     *
     * @param source an address of this host, with sleeve's port
     * @param ttl low enough that the datagram expires before the destination's NAT
     * @throws LinuxException if the kernel refuses
     */
    public static void send(InetSocketAddress source, InetSocketAddress destination, int ttl) {
        CallState state = new CallState();
        SocketFamily family = SocketFamily.of(source.getAddress());
        int fd = family.socket(state);
        try (Arena arena = Arena.ofConfined()) {
            LinuxException.check(
                    "setsockopt(SO_REUSEPORT)",
                    Sockets.setsockoptInt(
                            state,
                            fd,
                            SocketConstants.SOL_SOCKET,
                            SocketConstants.SO_REUSEPORT,
                            1));
            LinuxException.check(
                    "setsockopt(IP_TTL)",
                    family.set(
                            state,
                            fd,
                            SocketConstants.IP_TTL,
                            Ipv6Constants.IPV6_UNICAST_HOPS,
                            ttl));
            family.bind(state, fd, source.getAddress(), source.getPort());
            MemorySegment address = arena.allocate(Sockaddrs.SIZE, Long.BYTES);
            int length = Sockaddrs.write(address, 0, UdpAddress.of(destination));
            long to = address.address();
            LinuxException.check("sendto", Datagrams.sendto(state, fd, to, 0, 0, to, length));
        } finally {
            Files.close(state, fd);
        }
    }
}
