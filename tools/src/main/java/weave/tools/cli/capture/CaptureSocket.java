package weave.tools.cli.capture;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Pollfd;
import weave.linux.call.Polling;
import weave.linux.call.Sockets;
import weave.linux.socket.Cmsghdr;
import weave.linux.socket.EthernetConstants;
import weave.linux.socket.Iovec;
import weave.linux.socket.Mmsghdr;
import weave.linux.socket.Msghdr;
import weave.linux.socket.PacketConstants;
import weave.linux.socket.SockaddrLl;
import weave.linux.socket.SocketConstants;
import weave.linux.socket.TpacketAuxdata;
import weave.linux.socket.TpacketStats;

/**
 * A packet socket that receives, with kernel timestamps, the frames of all interfaces that pass a
 * filter. It is not bound to an interface, because a listener on a container's port would disable
 * the fast datapath's bypass of that port. Not thread-safe.
 */
final class CaptureSocket implements AutoCloseable {
    private static final String OPERATION = "open the capture socket";
    private static final int SLOTS = 32;

    private static final int SLOT_LENGTH = CaptureSession.LENGTH_MAX;

    /** Absorbs a burst of some hundred thousand small frames. */
    private static final int BUFFER_LENGTH = 64 << 20;

    private static final long TIME_LENGTH = 2 * Long.BYTES;
    private static final long CONTROL_SPACE =
            Cmsghdr.space(TIME_LENGTH) + Cmsghdr.space(TpacketAuxdata.SIZE);
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final int TAG_OFFSET = 12;
    private static final int TAG_LENGTH = 4;

    private final CallState state = new CallState();
    private final Arena arena = Arena.ofConfined();
    private final FileDescriptor file;
    private final MemorySegment frames = arena.allocate((long) SLOTS * SLOT_LENGTH);
    private final MemorySegment messages = arena.allocate(Mmsghdr.SIZE * SLOTS, Long.BYTES);
    private final MemorySegment addresses = arena.allocate(SockaddrLl.SIZE * SLOTS, Long.BYTES);
    private final MemorySegment controls = arena.allocate(CONTROL_SPACE * SLOTS, Long.BYTES);
    private final MemorySegment waiting = arena.allocate(Pollfd.LAYOUT);
    private long lost;

    /**
     * @throws LinuxException if the socket cannot be opened or configured
     */
    CaptureSocket(InterfaceFilter filter) {
        // Protocol 0 until bind, so that no frame arrives before the filter is attached.
        int type = SocketConstants.SOCK_RAW | SocketConstants.SOCK_CLOEXEC;
        file =
                new FileDescriptor(
                        OPERATION, Sockets.socket(state, SocketConstants.AF_PACKET, type, 0));
        try {
            set(SocketConstants.SOL_SOCKET, SocketConstants.SO_ATTACH_BPF, filter.fd());
            set(SocketConstants.SOL_SOCKET, SocketConstants.SO_RCVBUFFORCE, BUFFER_LENGTH);
            set(SocketConstants.SOL_SOCKET, SocketConstants.SO_TIMESTAMPNS, 1);
            set(SocketConstants.SOL_PACKET, PacketConstants.PACKET_AUXDATA, 1);
            SockaddrLl.set(addresses, 0, EthernetConstants.ETH_P_ALL, 0);
            LinuxException.check(
                    OPERATION,
                    Sockets.bind(state, file.number(), addresses.address(), (int) SockaddrLl.SIZE));
        } catch (LinuxException refused) {
            close();
            throw refused;
        }
        Pollfd.set(waiting, 0, file.number(), Pollfd.POLLIN);
        prepare();
    }

    private void set(int level, int option, int value) {
        LinuxException.check(
                OPERATION, Sockets.setsockoptInt(state, file.number(), level, option, value));
    }

    private void prepare() {
        MemorySegment vectors = arena.allocate(Iovec.SIZE * SLOTS, Long.BYTES);
        for (int i = 0; i < SLOTS; i++) {
            long vector = i * Iovec.SIZE;
            Iovec.iov_base(vectors, vector, frames.address() + (long) i * SLOT_LENGTH);
            Iovec.iov_len(vectors, vector, SLOT_LENGTH);
            Msghdr.msg_name(messages, header(i), addresses.address() + i * SockaddrLl.SIZE);
            Msghdr.msg_iov(messages, header(i), vectors.address() + vector);
            Msghdr.msg_iovlen(messages, header(i), 1);
            Msghdr.msg_control(messages, header(i), controls.address() + i * CONTROL_SPACE);
        }
    }

    private static long header(int slot) {
        return slot * Mmsghdr.SIZE + Mmsghdr.MSG_HDR_OFFSET;
    }

    /**
     * Passes the queued frames to the consumer in the order received, waiting up to the timeout if
     * there are none.
     *
     * @return the number of frames received
     */
    int receive(Consumer<CapturedFrame> consumer, int timeoutMillis) {
        for (int i = 0; i < SLOTS; i++) {
            Msghdr.msg_namelen(messages, header(i), (int) SockaddrLl.SIZE);
            Msghdr.msg_controllen(messages, header(i), CONTROL_SPACE);
        }
        if (Polling.poll(state, waiting.address(), 1, timeoutMillis) <= 0) {
            return 0;
        }
        int count =
                Datagrams.recvmmsg(
                        state,
                        file.number(),
                        messages.address(),
                        SLOTS,
                        SocketConstants.MSG_DONTWAIT,
                        0);
        for (int i = 0; i < count; i++) {
            if (Mmsghdr.msg_len(messages, i * Mmsghdr.SIZE) >= CapturedFrame.HEADER_LENGTH) {
                consumer.accept(frame(i));
            }
        }
        return Math.max(count, 0);
    }

    private CapturedFrame frame(int slot) {
        int captured = Mmsghdr.msg_len(messages, slot * Mmsghdr.SIZE);
        MemorySegment content = frames.asSlice((long) slot * SLOT_LENGTH, captured);
        byte[] bytes = content.toArray(JAVA_BYTE);
        int length = captured;
        long nanos = 0;
        long at = slot * CONTROL_SPACE;
        long end = at + Msghdr.msg_controllen(messages, header(slot));
        while (at + Cmsghdr.SIZE <= end && Cmsghdr.cmsg_len(controls, at) >= Cmsghdr.SIZE) {
            long data = at + Cmsghdr.SIZE;
            if (Cmsghdr.cmsg_level(controls, at) == SocketConstants.SOL_PACKET) {
                length = TpacketAuxdata.tp_len(controls, data);
                if ((TpacketAuxdata.tp_status(controls, data)
                                & PacketConstants.TP_STATUS_VLAN_VALID)
                        != 0) {
                    bytes = tagged(bytes, data);
                    length += TAG_LENGTH;
                }
            } else {
                nanos =
                        controls.get(JAVA_LONG, data) * NANOS_PER_SECOND
                                + controls.get(JAVA_LONG, data + Long.BYTES);
            }
            at += Cmsghdr.align(Cmsghdr.cmsg_len(controls, at));
        }
        long address = slot * SockaddrLl.SIZE;
        boolean isSent =
                SockaddrLl.sll_pkttype(addresses, address) == PacketConstants.PACKET_OUTGOING;
        return new CapturedFrame(
                nanos, SockaddrLl.sll_ifindex(addresses, address), isSent, bytes, length);
    }

    /** Reinserts the VLAN tag, which the kernel passes as metadata. */
    private byte[] tagged(byte[] bytes, long data) {
        byte[] whole = new byte[bytes.length + TAG_LENGTH];
        short type = TpacketAuxdata.tp_vlan_tpid(controls, data);
        short tag = TpacketAuxdata.tp_vlan_tci(controls, data);
        System.arraycopy(bytes, 0, whole, 0, TAG_OFFSET);
        whole[TAG_OFFSET] = (byte) (type >> Byte.SIZE);
        whole[TAG_OFFSET + 1] = (byte) type;
        whole[TAG_OFFSET + 2] = (byte) (tag >> Byte.SIZE);
        whole[TAG_OFFSET + 3] = (byte) tag;
        System.arraycopy(
                bytes, TAG_OFFSET, whole, TAG_OFFSET + TAG_LENGTH, bytes.length - TAG_OFFSET);
        return whole;
    }

    /** The number of frames dropped for lack of buffer space since the socket was opened. */
    long lost() {
        MemorySegment counters = arena.allocate(TpacketStats.LAYOUT);
        MemorySegment length = arena.allocate(JAVA_INT);
        length.set(JAVA_INT, 0, (int) TpacketStats.SIZE);
        int result =
                Sockets.getsockopt(
                        state,
                        file.number(),
                        SocketConstants.SOL_PACKET,
                        PacketConstants.PACKET_STATISTICS,
                        counters.address(),
                        length.address());
        if (result == 0) {
            lost += Integer.toUnsignedLong(TpacketStats.tp_drops(counters, 0));
        }
        return lost;
    }

    @Override
    public void close() {
        file.close();
        arena.close();
    }
}
