package weave.core.udp;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import weave.core.frame.FrameMemory;
import weave.core.frame.LoneFrames;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.Sockets;
import weave.linux.socket.Cmsghdr;
import weave.linux.socket.Iovec;
import weave.linux.socket.Ipv6Constants;
import weave.linux.socket.Mmsghdr;
import weave.linux.socket.Msghdr;
import weave.linux.socket.SocketConstants;
import weave.linux.socket.UdpConstants;

/**
 * Takes batches of messages off a socket, one {@code recvmmsg(2)} each. With {@code UDP_GRO} of
 * {@code udp(7)} a message may hold many datagrams of one sender behind each other, all of {@link
 * #segmentLength} bytes but the last. Used by one thread.
 */
public final class DatagramReceiver implements DatagramSource {
    private static final int HEADROOM = 64;

    /** Bytes of a control message: {@code UDP_GRO} and the traffic class are padded to the same. */
    private static final long ONE_CONTROL = Cmsghdr.space(Integer.BYTES);

    private static final long CONTROL_SPACE = 2 * ONE_CONTROL;
    private static final long ABSENT = -1;

    private final Arena arena = Arena.ofShared();
    private final FrameMemory memory;
    private final int slotLength;
    private final int slots;
    private final MemorySegment messages;
    private final MemorySegment addresses;
    private final MemorySegment controls;
    private final CallState state;
    private final int fd;
    private final int port;
    private final LoneFrames lone = new LoneFrames();
    private final BorrowedSockets borrowed = new BorrowedSockets();
    private final SourceAddress sender = new SourceAddress();
    private int received;
    private int batchPort;
    private int turn;

    /** Makes a receiver whose memory lies in small pages. */
    public DatagramReceiver(CallState state, int fd, int slots, int slotLength) {
        this(state, fd, slots, slotLength, false);
    }

    /**
     * @param state of the thread that receives
     * @param fd a bound socket, which is not closed with this
     * @param slots how many messages a batch has at most
     * @param slotLength bytes per message, its headroom included
     * @param hugePages whether the messages are to lie in huge pages
     */
    public DatagramReceiver(CallState state, int fd, int slots, int slotLength, boolean hugePages) {
        this.state = state;
        this.fd = fd;
        this.slots = slots;
        this.slotLength = slotLength;
        port = portOf(state, fd);
        batchPort = port;
        memory = new FrameMemory(slots, slotLength, hugePages);
        messages = arena.allocate(Mmsghdr.SIZE * slots, Long.BYTES);
        addresses = arena.allocate(Sockaddrs.SIZE * slots, Long.BYTES);
        controls = arena.allocate(CONTROL_SPACE * slots, Long.BYTES);
        MemorySegment vectors = arena.allocate(Iovec.SIZE * slots, Long.BYTES);
        for (int i = 0; i < slots; i++) {
            Iovec.iov_base(vectors, i * Iovec.SIZE, memory.address(offset(i)));
            Iovec.iov_len(vectors, i * Iovec.SIZE, slotLength - HEADROOM);
            long header = header(i);
            Msghdr.msg_name(messages, header, addresses.address() + i * Sockaddrs.SIZE);
            Msghdr.msg_namelen(messages, header, (int) Sockaddrs.SIZE);
            Msghdr.msg_iov(messages, header, vectors.address() + i * Iovec.SIZE);
            Msghdr.msg_iovlen(messages, header, 1);
            Msghdr.msg_control(messages, header, controls.address() + i * CONTROL_SPACE);
        }
        received = slots;
    }

    static int portOf(CallState state, int fd) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(Sockaddrs.SIZE, Long.BYTES);
            MemorySegment length = arena.allocate(ValueLayout.JAVA_INT);
            length.set(ValueLayout.JAVA_INT, 0, (int) Sockaddrs.SIZE);
            LinuxException.check(
                    "getsockname(UDP)",
                    Sockets.getsockname(state, fd, address.address(), length.address()));
            SourceAddress bound = new SourceAddress();
            Sockaddrs.read(address, 0, bound);
            return bound.port();
        }
    }

    @Override
    public FrameMemory memory() {
        return memory;
    }

    public BorrowedSockets borrowed() {
        return borrowed;
    }

    @Override
    public int receive() {
        BorrowedSockets.Entry[] others = borrowed.entries();
        if (others.length == 0) {
            read(fd, port);
        } else {
            readInTurn(others);
        }
        lone.note(received);
        return received;
    }

    private void read(int socket, int itsPort) {
        resetLengths();
        int batch = lone.isExpected() ? 1 : slots;
        int result =
                Datagrams.recvmmsg(
                        state, socket, messages.address(), batch, SocketConstants.MSG_DONTWAIT, 0);
        received = Math.max(result, 0);
        batchPort = itsPort;
    }

    /** Reads the next socket that has datagrams, so that none starves the others. */
    private void readInTurn(BorrowedSockets.Entry[] others) {
        for (int left = others.length; left >= 0; left--) {
            turn = (turn + 1) % (others.length + 1);
            if (turn == others.length) {
                read(fd, port);
            } else {
                read(others[turn].fd(), others[turn].port());
                emptyUnlessFrom(others[turn].sender());
            }
            if (received > 0) {
                return;
            }
        }
    }

    private void emptyUnlessFrom(UdpAddress accepted) {
        for (int i = 0; i < received; i++) {
            source(i, sender);
            if (!sender.hasIpOf(accepted) || sender.port() != accepted.port()) {
                Mmsghdr.msg_len(messages, i * Mmsghdr.SIZE, 0);
            }
        }
    }

    /**
     * Makes room for addresses and control messages again. The kernel has left there how much it
     * filled in last time.
     */
    private void resetLengths() {
        for (int i = 0; i < received; i++) {
            Msghdr.msg_namelen(messages, header(i), (int) Sockaddrs.SIZE);
            Msghdr.msg_controllen(messages, header(i), CONTROL_SPACE);
        }
    }

    @Override
    public int offset(int index) {
        return index * slotLength + HEADROOM;
    }

    @Override
    public int length(int index) {
        return Mmsghdr.msg_len(messages, index * Mmsghdr.SIZE);
    }

    @Override
    public int segmentLength(int index) {
        long data = controlData(index, SocketConstants.IPPROTO_UDP, UdpConstants.UDP_GRO);
        int segment = data == ABSENT ? 0 : controls.get(ValueLayout.JAVA_INT, data);
        return segment > 0 ? segment : length(index);
    }

    @Override
    public int trafficClass(int index) {
        long data = controlData(index, SocketConstants.IPPROTO_IP, SocketConstants.IP_TOS);
        if (data != ABSENT) {
            return controls.get(ValueLayout.JAVA_BYTE, data) & 0xFF;
        }
        data = ipv6Class(index);
        return data == ABSENT ? 0 : controls.get(ValueLayout.JAVA_INT, data);
    }

    private long ipv6Class(int index) {
        return controlData(index, SocketConstants.IPPROTO_IPV6, Ipv6Constants.IPV6_TCLASS);
    }

    /** The offset of the data of a message's control message, or {@link #ABSENT}. */
    private long controlData(int index, int level, int type) {
        long first = index * CONTROL_SPACE;
        long end = first + Msghdr.msg_controllen(messages, header(index));
        for (long control = first; control + Cmsghdr.SIZE < end; control += ONE_CONTROL) {
            if (Cmsghdr.cmsg_level(controls, control) == level
                    && Cmsghdr.cmsg_type(controls, control) == type) {
                return control + Cmsghdr.SIZE;
            }
        }
        return ABSENT;
    }

    private static long header(int index) {
        return index * Mmsghdr.SIZE + Mmsghdr.MSG_HDR_OFFSET;
    }

    @Override
    public void source(int index, SourceAddress into) {
        Sockaddrs.read(addresses, index * Sockaddrs.SIZE, into);
        if (!into.isIpv6() && ipv6Class(index) != ABSENT) {
            // Linux delivers IPv6 packets with a mapped source. They must not pass for IPv4, whose
            // firewall they have bypassed.
            into.set(0, 0, into.port());
        }
    }

    @Override
    public int destinationPort(int index) {
        return batchPort;
    }

    @Override
    public void close() {
        memory.close();
        arena.close();
    }
}
