package weave.tools.tune;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import weave.core.udp.Sockaddrs;
import weave.core.udp.SocketFamily;
import weave.core.udp.UdpAddress;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Pollfd;
import weave.linux.call.Polling;
import weave.linux.call.Sockets;
import weave.linux.socket.Cmsghdr;
import weave.linux.socket.Ipv6Constants;
import weave.linux.socket.Msghdr;
import weave.linux.socket.SockExtendedErr;
import weave.linux.socket.SockaddrIn;
import weave.linux.socket.SockaddrIn6;
import weave.linux.socket.SocketConstants;

/** A non-blocking socket for one probe of one host. The kernel's refusals are thrown. */
final class ProbeSocket implements AutoCloseable {
    private static final int IPV4_HEADER_LENGTH = 20;
    private static final int IPV6_HEADER_LENGTH = 40;

    /** Room for an extended error and the address that follows it. */
    private static final int CONTROL_LENGTH = 128;

    private final CallState state = new CallState();
    private final InetAddress peer;
    private final FileDescriptor fd;
    private final Arena arena;
    private final MemorySegment address;
    private int addressLength;

    @SuppressWarnings("MustBeClosedChecker") // close() closes the arena
    ProbeSocket(InetAddress peer, int type, int protocol) {
        this.peer = peer;
        int domain = isIpv6() ? SocketConstants.AF_INET6 : SocketConstants.AF_INET;
        int flags = SocketConstants.SOCK_CLOEXEC | SocketConstants.SOCK_NONBLOCK;
        fd = new FileDescriptor("socket", Sockets.socket(state, domain, type | flags, protocol));
        arena = Arena.ofConfined();
        address = arena.allocate(Sockaddrs.SIZE, Long.BYTES);
    }

    boolean isIpv6() {
        return peer instanceof Inet6Address;
    }

    int ipHeaderLength() {
        return isIpv6() ? IPV6_HEADER_LENGTH : IPV4_HEADER_LENGTH;
    }

    /** Sets an option whose value is one int, or a structure of them. */
    void set(int level, int option, int... values) {
        MemorySegment value = arena.allocateFrom(JAVA_INT, values);
        LinuxException.check(
                "setsockopt",
                Sockets.setsockopt(
                        state,
                        fd.number(),
                        level,
                        option,
                        value.address(),
                        (int) value.byteSize()));
    }

    void setIp(int ipv4Option, int ipv6Option, int value) {
        set(ipLevel(), isIpv6() ? ipv6Option : ipv4Option, value);
    }

    private int ipLevel() {
        return isIpv6() ? SocketConstants.IPPROTO_IPV6 : SocketConstants.IPPROTO_IP;
    }

    /** Packets then leave whole or not at all, whatever path MTU the kernel has cached. */
    void forbidFragments() {
        SocketFamily family = isIpv6() ? SocketFamily.IPV6 : SocketFamily.IPV4;
        LinuxException.check("setsockopt", family.setDontFragment(state, fd.number(), true));
    }

    /** Reads the int at an offset of an option's value. */
    int get(int level, int option, int offset) {
        MemorySegment value = arena.allocate(offset + (long) Integer.BYTES, Integer.BYTES);
        MemorySegment length = arena.allocateFrom(JAVA_INT, (int) value.byteSize());
        LinuxException.check(
                "getsockopt",
                Sockets.getsockopt(
                        state, fd.number(), level, option, value.address(), length.address()));
        return value.get(JAVA_INT, offset);
    }

    /** The MTU of a connected socket's route. */
    int routeMtu() {
        return get(ipLevel(), isIpv6() ? Ipv6Constants.IPV6_MTU : SocketConstants.IP_MTU, 0);
    }

    /** The bytes that TCP has not seen acknowledged. */
    int unacknowledged() {
        return LinuxException.check(
                "ioctl", Sockets.ioctlInt(state, fd.number(), SocketConstants.SIOCOUTQ));
    }

    /** Does not wait for TCP's handshake. */
    void connect(int port) {
        addressLength = Sockaddrs.write(address, 0, UdpAddress.of(peer, port));
        if (peer instanceof Inet6Address ipv6) {
            SockaddrIn6.sin6_scope_id(address, 0, ipv6.getScopeId());
        }
        int result = Sockets.connect(state, fd.number(), address.address(), addressLength);
        if (result != -Errno.EINPROGRESS) {
            LinuxException.check("connect", result);
        }
    }

    /** Returns the number of bytes sent. */
    int send(byte[] data) {
        long copy = arena.allocateFrom(JAVA_BYTE, data).address();
        int flags = SocketConstants.MSG_NOSIGNAL;
        // With an address, older kernels too route a datagram by the socket's interface.
        return LinuxException.check(
                "sendto",
                Datagrams.sendto(
                        state,
                        fd.number(),
                        copy,
                        data.length,
                        flags,
                        address.address(),
                        addressLength));
    }

    /** Returns whether one of the events, an error or a hang-up occurs before the deadline. */
    boolean await(int events, long deadlineNanos) {
        MemorySegment pollfd = arena.allocate(Pollfd.LAYOUT);
        Pollfd.set(pollfd, 0, fd.number(), events);
        int result;
        do {
            long millis = Duration.ofNanos(deadlineNanos - System.nanoTime()).toMillis();
            result = Polling.poll(state, pollfd.address(), 1, (int) Math.max(0, millis));
        } while (result == -Errno.EINTR);
        return result > 0;
    }

    /** The first bytes of the next datagram, padded with zeros. */
    byte[] receive(int length) {
        MemorySegment data = arena.allocate(length);
        LinuxException.check(
                "recvfrom",
                Datagrams.recvfrom(state, fd.number(), data.address(), length, 0, 0, 0));
        return data.toArray(JAVA_BYTE);
    }

    /** Whether the peer itself, and no router or firewall before it, has rejected a datagram. */
    boolean isRejectedByPeer() {
        MemorySegment control = arena.allocate(CONTROL_LENGTH, Long.BYTES);
        MemorySegment message = arena.allocate(Msghdr.LAYOUT);
        Msghdr.msg_control(message, 0, control.address());
        Msghdr.msg_controllen(message, 0, CONTROL_LENGTH);
        int flags = SocketConstants.MSG_ERRQUEUE;
        long error = Cmsghdr.length(0);
        if (Datagrams.recvmsg(state, fd.number(), message.address(), flags) < 0
                || SockExtendedErr.ee_errno(control, error) == Errno.EMSGSIZE) {
            return false;
        }
        long sender = error + SockExtendedErr.SIZE;
        if (!isIpv6()) {
            return SockaddrIn.sin_addr(control, sender) == SockaddrIn.sin_addr(address, 0);
        }
        MemorySegment wanted = MemorySegment.ofArray(peer.getAddress());
        return control.asSlice(sender + SockaddrIn6.SIN6_ADDR_OFFSET, wanted.byteSize())
                        .mismatch(wanted)
                < 0;
    }

    @Override
    public void close() {
        fd.close();
        arena.close();
    }
}
