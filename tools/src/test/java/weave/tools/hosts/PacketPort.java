package weave.tools.hosts;

import static weave.linux.socket.SocketConstants.AF_INET;
import static weave.linux.socket.SocketConstants.AF_INET6;
import static weave.linux.socket.SocketConstants.AF_PACKET;
import static weave.linux.socket.SocketConstants.SOCK_CLOEXEC;
import static weave.linux.socket.SocketConstants.SOCK_RAW;
import static weave.linux.socket.SocketConstants.SOL_PACKET;
import static weave.linux.socket.SocketConstants.SOL_SOCKET;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Files;
import weave.linux.call.Sockets;
import weave.linux.socket.EthernetConstants;
import weave.linux.socket.SockaddrIn;
import weave.linux.socket.SockaddrIn6;
import weave.linux.socket.SockaddrLl;
import weave.linux.socket.SocketConstants;
import weave.linux.tun.Ifreq;
import weave.linux.tun.TunConstants;
import weave.testkit.NetworkNamespace;

/** A packet socket, TAP or raw IP socket that stays open for many packets. Used by one thread. */
final class PacketPort implements AutoCloseable {
    private static final int LENGTH_MAX = 4096;
    private static final int RECEIVE_BUFFER = 16 << 20;
    private static final int IPPROTO_RAW = 255;
    private static final int SO_BROADCAST = 6;
    private static final int SO_BINDTOIFINDEX = 62;
    private static final int PACKET_IGNORE_OUTGOING = 23;

    private final CallState state = new CallState();
    private final Arena arena = Arena.ofShared();
    private final MemorySegment buffer = arena.allocate(LENGTH_MAX, Long.BYTES);
    private final MemorySegment peer = arena.allocate(SockaddrIn6.LAYOUT);
    private final FileDescriptor fd;
    private int linkIndex;

    private PacketPort(NetworkNamespace namespace, ToIntFunction<CallState> open) throws Exception {
        fd = new FileDescriptor("open", namespace.call(() -> open.applyAsInt(state)));
    }

    /** Sends frames on an interface and, if it {@code captures}, receives those that arrive. */
    static PacketPort onLink(NetworkNamespace namespace, String link, boolean captures)
            throws Exception {
        PacketPort port = socket(namespace, AF_PACKET, 0);
        port.set(SOL_PACKET, PACKET_IGNORE_OUTGOING, 1);
        port.set(SOL_SOCKET, SocketConstants.SO_RCVBUFFORCE, RECEIVE_BUFFER);
        port.linkIndex = index(namespace, link);
        SockaddrLl.set(port.peer, 0, captures ? EthernetConstants.ETH_P_ALL : 0, port.linkIndex);
        LinuxException.check(
                "bind",
                Sockets.bind(
                        port.state, port.fd.number(), port.peer.address(), (int) SockaddrLl.SIZE));
        return port;
    }

    /** Sends packets with their IP header through the namespace's stack, out of one interface. */
    static PacketPort ofStack(NetworkNamespace namespace, String link, boolean isIpv4)
            throws Exception {
        PacketPort port = socket(namespace, isIpv4 ? AF_INET : AF_INET6, IPPROTO_RAW);
        port.set(SOL_SOCKET, SO_BROADCAST, 1);
        port.set(SOL_SOCKET, SO_BINDTOIFINDEX, index(namespace, link));
        return port;
    }

    /** Creates a TAP, and sends as a virtual machine behind it does. */
    static PacketPort ofTap(NetworkNamespace namespace, String link) throws Exception {
        PacketPort port =
                new PacketPort(
                        namespace,
                        state -> Files.open(state, "/dev/net/tun", Files.O_RDWR | Files.O_CLOEXEC));
        MemorySegment request = port.arena.allocate(Ifreq.LAYOUT);
        Ifreq.ifr_name(request, 0, link);
        Ifreq.ifr_flags(request, 0, TunConstants.IFF_TAP | TunConstants.IFF_NO_PI);
        LinuxException.check(
                "TUNSETIFF",
                Files.ioctl(
                        port.state, port.fd.number(), TunConstants.TUNSETIFF, request.address()));
        return port;
    }

    private static PacketPort socket(NetworkNamespace namespace, int family, int protocol)
            throws Exception {
        return new PacketPort(
                namespace,
                state -> Sockets.socket(state, family, SOCK_RAW | SOCK_CLOEXEC, protocol));
    }

    private static int index(NetworkNamespace namespace, String link) {
        return Integer.parseInt(namespace.ip("-o link show " + link).split(":", -1)[0]);
    }

    private void set(int level, int option, int value) {
        LinuxException.check(
                "setsockopt", Sockets.setsockoptInt(state, fd.number(), level, option, value));
    }

    /** Ignores errors, by which the kernel also reports that a filter has dropped the frame. */
    void send(byte[] frame) {
        buffer.copyFrom(MemorySegment.ofArray(frame));
        Files.write(state, fd.number(), buffer.address(), frame.length);
    }

    /** The same for a port {@link #onLink}. The kernel takes {@code protocol} on trust. */
    void sendAs(byte[] frame, int protocol) {
        SockaddrLl.set(peer, 0, protocol, linkIndex);
        sendToPeer(frame);
    }

    /** The same for a port {@link #ofStack}. */
    void send(byte[] packet, InetAddress to) {
        byte[] address = to.getAddress();
        peer.fill((byte) 0);
        if (address.length == Integer.BYTES) {
            SockaddrIn.set(peer, 0, ByteBuffer.wrap(address).getInt(), 0);
        } else {
            SockaddrIn6.sin6_family(peer, 0, AF_INET6);
            peer.asSlice(SockaddrIn6.SIN6_ADDR_OFFSET).copyFrom(MemorySegment.ofArray(address));
        }
        sendToPeer(packet);
    }

    private void sendToPeer(byte[] packet) {
        buffer.copyFrom(MemorySegment.ofArray(packet));
        Datagrams.sendto(
                state,
                fd.number(),
                buffer.address(),
                packet.length,
                SocketConstants.MSG_DONTWAIT,
                peer.address(),
                (int) peer.byteSize());
    }

    /** Hands over the frames that have arrived; each is valid during the call. */
    void drain(Consumer<ByteBuffer> frames) {
        for (int length = receive(); length >= 0; length = receive()) {
            frames.accept(buffer.asByteBuffer().limit(length));
        }
    }

    private int receive() {
        return Datagrams.recvfrom(
                state,
                fd.number(),
                buffer.address(),
                LENGTH_MAX,
                SocketConstants.MSG_DONTWAIT,
                0,
                0);
    }

    @Override
    public void close() {
        fd.close();
        arena.close();
    }
}
