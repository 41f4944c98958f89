package weave.core.conductor;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import weave.core.udp.UdpAddress;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.Files;
import weave.linux.call.Sockets;
import weave.linux.socket.SockaddrIn;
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
        int type = SocketConstants.SOCK_DGRAM | SocketConstants.SOCK_CLOEXEC;
        int fd =
                LinuxException.check(
                        "socket(AF_INET, SOCK_DGRAM)",
                        Sockets.socket(state, SocketConstants.AF_INET, type, 0));
        try (Arena arena = Arena.ofConfined()) {
            option(state, fd, SocketConstants.SOL_SOCKET, SocketConstants.SO_REUSEPORT, 1);
            option(state, fd, SocketConstants.IPPROTO_IP, SocketConstants.IP_TTL, ttl);
            int length = (int) SockaddrIn.SIZE;
            long from = address(arena, source);
            long to = address(arena, destination);
            LinuxException.check("bind", Sockets.bind(state, fd, from, length));
            LinuxException.check("sendto", Datagrams.sendto(state, fd, to, 0, 0, to, length));
        } finally {
            Files.close(state, fd);
        }
    }

    private static void option(CallState state, int fd, int level, int name, int value) {
        LinuxException.check("setsockopt", Sockets.setsockoptInt(state, fd, level, name, value));
    }

    private static long address(Arena arena, InetSocketAddress address) {
        MemorySegment memory = arena.allocate(SockaddrIn.LAYOUT);
        SockaddrIn.set(memory, 0, UdpAddress.ip(UdpAddress.pack(address)), address.getPort());
        return memory.address();
    }
}
