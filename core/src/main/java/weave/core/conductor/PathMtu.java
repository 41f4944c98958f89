package weave.core.conductor;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.IntUnaryOperator;
import weave.core.sleeve.SleeveLayout;
import weave.core.udp.Sockaddrs;
import weave.core.udp.SocketFamily;
import weave.core.udp.UdpAddress;
import weave.linux.Errno;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.Files;
import weave.linux.call.Sockets;
import weave.linux.socket.Cmsghdr;
import weave.linux.socket.Ipv6Constants;
import weave.linux.socket.Msghdr;
import weave.linux.socket.SockExtendedErr;
import weave.linux.socket.SocketConstants;

/**
 * Asks the kernel for the MTUs towards a host, through a temporary connected socket. Results are in
 * bytes with the IP header, or a negative errno if there is no route.
 */
final class PathMtu {
    /** Room for an extended error and the address that follows it. */
    private static final int CONTROL_LENGTH = 128;

    private static final int PACKET_LENGTH_MAX = 0xFFFF;

    private PathMtu() {}

    /**
     * The MTU of the route, or the lower one that an ICMP error has reported. The kernel caches
     * that by address, so it may belong to the path to a container that the host masquerades.
     */
    static int reported(CallState state, UdpAddress destination) {
        boolean isIpv6 = destination.isIpv6();
        int level = isIpv6 ? SocketConstants.IPPROTO_IPV6 : SocketConstants.IPPROTO_IP;
        int option = isIpv6 ? Ipv6Constants.IPV6_MTU : SocketConstants.IP_MTU;
        return ask(state, destination, fd -> Sockets.getsockoptInt(state, fd, level, option));
    }

    /** The MTU of the outgoing link, which is all that limits the outer sockets. */
    static int ofLink(CallState state, UdpAddress destination) {
        return ask(state, destination, fd -> provokeRefusal(state, familyOf(destination), fd));
    }

    /** Only the error queue names this MTU. MSG_MORE keeps a datagram that fits from leaving. */
    private static int provokeRefusal(CallState state, SocketFamily family, int fd) {
        int result = family.setDontFragment(state, fd, true);
        if (result >= 0) {
            result =
                    family.set(
                            state, fd, SocketConstants.IP_RECVERR, Ipv6Constants.IPV6_RECVERR, 1);
        }
        if (result < 0) {
            return result;
        }
        try (Arena arena = Arena.ofConfined()) {
            int length = SleeveLayout.PAYLOAD_MAX;
            long zeros = arena.allocate(length).address();
            result = Datagrams.sendto(state, fd, zeros, length, SocketConstants.MSG_MORE, 0, 0);
            if (result != -Errno.EMSGSIZE) {
                return result < 0 ? result : PACKET_LENGTH_MAX;
            }
            MemorySegment control = arena.allocate(CONTROL_LENGTH, Long.BYTES);
            MemorySegment message = arena.allocate(Msghdr.LAYOUT);
            Msghdr.msg_control(message, 0, control.address());
            Msghdr.msg_controllen(message, 0, CONTROL_LENGTH);
            result = Datagrams.recvmsg(state, fd, message.address(), SocketConstants.MSG_ERRQUEUE);
            return result < 0 ? result : SockExtendedErr.ee_info(control, Cmsghdr.length(0));
        }
    }

    private static int ask(CallState state, UdpAddress destination, IntUnaryOperator question) {
        int fd = familyOf(destination).trySocket(state);
        if (fd < 0) {
            return fd;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(Sockaddrs.SIZE, Long.BYTES);
            int length = Sockaddrs.write(address, 0, destination);
            int connected = Sockets.connect(state, fd, address.address(), length);
            return connected < 0 ? connected : question.applyAsInt(fd);
        } finally {
            Files.close(state, fd);
        }
    }

    private static SocketFamily familyOf(UdpAddress destination) {
        return destination.isIpv6() ? SocketFamily.IPV6 : SocketFamily.IPV4;
    }
}
