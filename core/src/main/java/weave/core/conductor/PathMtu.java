package weave.core.conductor;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.core.udp.Sockaddrs;
import weave.core.udp.SocketFamily;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;
import weave.linux.call.Files;
import weave.linux.call.Sockets;
import weave.linux.socket.Ipv6Constants;
import weave.linux.socket.SocketConstants;

/** Asks the kernel how long a packet a path carries. */
final class PathMtu {
    private PathMtu() {}

    /**
     * The path MTU towards a host in bytes, IP header included: {@code IP_MTU} or {@code IPV6_MTU},
     * which only a connected socket answers, so one is made for the question.
     *
     * @return a negative errno if there is no route
     */
    static int towards(CallState state, UdpAddress destination) {
        int fd = (destination.isIpv6() ? SocketFamily.IPV6 : SocketFamily.IPV4).trySocket(state);
        if (fd < 0) {
            return fd;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(Sockaddrs.SIZE, Long.BYTES);
            int length = Sockaddrs.write(address, 0, destination);
            int connected = Sockets.connect(state, fd, address.address(), length);
            int level =
                    destination.isIpv6()
                            ? SocketConstants.IPPROTO_IPV6
                            : SocketConstants.IPPROTO_IP;
            int option = destination.isIpv6() ? Ipv6Constants.IPV6_MTU : SocketConstants.IP_MTU;
            return connected < 0 ? connected : Sockets.getsockoptInt(state, fd, level, option);
        } finally {
            Files.close(state, fd);
        }
    }
}
