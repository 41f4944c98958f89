package weave.bench.traffic;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet4Address;
import java.net.InetAddress;
import weave.core.udp.SocketFamily;
import weave.core.udp.UdpAddress;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Sockets;
import weave.linux.socket.Ipv6Constants;
import weave.linux.socket.SockaddrIn;
import weave.linux.socket.SockaddrIn6;
import weave.linux.socket.SocketConstants;

/**
 * A UDP socket for a single remote address. It is in the network namespace of the thread that opens
 * it.
 */
public final class UdpSocket implements AutoCloseable {
    private static final int SO_RCVTIMEO = 20;
    private static final int TIMEVAL_LENGTH = 16;
    private static final int BUFFER_LENGTH = 4 * 1024 * 1024;

    private final FileDescriptor file;
    private final boolean isIpv6;

    private UdpSocket(FileDescriptor file, boolean isIpv6) {
        this.file = file;
        this.isIpv6 = isIpv6;
    }

    public static UdpSocket open(String ip, int port, String otherIp, int otherPort) {
        CallState state = new CallState();
        boolean isIpv6 = ip.contains(":");
        FileDescriptor file =
                new FileDescriptor(
                        "socket(UDP)",
                        Sockets.socket(
                                state,
                                isIpv6 ? SocketConstants.AF_INET6 : SocketConstants.AF_INET,
                                SocketConstants.SOCK_DGRAM | SocketConstants.SOCK_CLOEXEC,
                                0));
        UdpSocket socket = new UdpSocket(file, isIpv6);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(SockaddrIn6.LAYOUT);
            int length = (int) (isIpv6 ? SockaddrIn6.SIZE : SockaddrIn.SIZE);
            int fd = file.number();
            socket.option(state, SocketConstants.SO_RCVBUFFORCE, BUFFER_LENGTH);
            socket.option(state, SocketConstants.SO_REUSEADDR, 1);
            set(address, ip, port);
            LinuxException.check(
                    "bind(" + ip + ")", Sockets.bind(state, fd, address.address(), length));
            set(address, otherIp, otherPort);
            LinuxException.check(
                    "connect(" + otherIp + ")",
                    Sockets.connect(state, fd, address.address(), length));
            return socket;
        } catch (RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    public int fd() {
        return file.number();
    }

    /** Has {@link #receive} give up after this time. */
    public void receiveTimeout(long millis) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment time = arena.allocate(TIMEVAL_LENGTH, Long.BYTES);
            time.setAtIndex(ValueLayout.JAVA_LONG, 0, millis / 1000);
            time.setAtIndex(ValueLayout.JAVA_LONG, 1, millis % 1000 * 1000);
            LinuxException.check(
                    "setsockopt(SO_RCVTIMEO)",
                    Sockets.setsockopt(
                            new CallState(),
                            fd(),
                            SocketConstants.SOL_SOCKET,
                            SO_RCVTIMEO,
                            time.address(),
                            TIMEVAL_LENGTH));
        }
    }

    /** Has datagrams leave whole or not at all. */
    void forbidFragments() {
        SocketFamily family = isIpv6 ? SocketFamily.IPV6 : SocketFamily.IPV4;
        LinuxException.check(
                "setsockopt(IP_MTU_DISCOVER)", family.setDontFragment(new CallState(), fd(), true));
    }

    /** The MTU of the route to the remote address, as far as the kernel knows it. */
    int routeMtu() {
        int level = isIpv6 ? SocketConstants.IPPROTO_IPV6 : SocketConstants.IPPROTO_IP;
        int option = isIpv6 ? Ipv6Constants.IPV6_MTU : SocketConstants.IP_MTU;
        return LinuxException.check(
                "getsockopt(IP_MTU)", Sockets.getsockoptInt(new CallState(), fd(), level, option));
    }

    /** Sends a datagram. Returns its length or {@code -errno}. */
    int send(CallState state, MemorySegment bytes) {
        return send(state, bytes, (int) bytes.byteSize());
    }

    int send(CallState state, MemorySegment bytes, int length) {
        return Datagrams.sendto(state, fd(), bytes.address(), length, 0, 0, 0);
    }

    /** Waits for a datagram. Returns its length or {@code -errno}. */
    int receive(CallState state, MemorySegment into) {
        return Datagrams.recvfrom(state, fd(), into.address(), (int) into.byteSize(), 0, 0, 0);
    }

    private void option(CallState state, int option, int value) {
        int result = Sockets.setsockoptInt(state, fd(), SocketConstants.SOL_SOCKET, option, value);
        LinuxException.check("setsockopt(" + option + ")", result);
    }

    private static void set(MemorySegment address, String ip, int port) {
        InetAddress parsed = InetAddress.ofLiteral(ip);
        if (parsed instanceof Inet4Address ipv4) {
            SockaddrIn.set(address, 0, UdpAddress.ipOf(ipv4), port);
            return;
        }
        SockaddrIn6.sin6_family(address, 0, SocketConstants.AF_INET6);
        SockaddrIn6.sin6_port(address, 0, port);
        address.asSlice(SockaddrIn6.SIN6_ADDR_OFFSET)
                .copyFrom(MemorySegment.ofArray(parsed.getAddress()));
    }

    @Override
    public void close() {
        file.close();
    }
}
