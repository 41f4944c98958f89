package weave.kernel.odp;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.agrona.collections.Int2IntHashMap;
import weave.core.engine.Doorbell;
import weave.core.fastdp.Upcall;
import weave.core.fastdp.UpcallPort;
import weave.core.frame.Ethernet;
import weave.core.frame.FrameBatch;
import weave.core.frame.FrameMemory;
import weave.core.frame.TrafficClass;
import weave.core.sleeve.SpecialFrame;
import weave.kernel.netlink.NetlinkListener;
import weave.linux.Errno;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Sockets;
import weave.linux.netlink.NetlinkConstants;
import weave.linux.socket.SockaddrNl;
import weave.linux.socket.SocketConstants;

/**
 * Receives frames that came in VXLAN and matched no flow. The kernel's message is read into the
 * slot where the frame stays. Then an {@link weave.core.fastdp.Upcall} overwrites the bytes
 * directly before the frame. HOT: nothing here allocates after construction, logs, locks or throws.
 *
 * <pre>
 *   slot:  | netlink's heads and the key ... | Upcall (16) | frame |
 * </pre>
 */
final class OdpUpcallPort implements UpcallPort, AutoCloseable {
    private static final int SLOTS = 256;

    /** Room for what the kernel says about a frame, which is some 400 bytes. */
    private static final int KEY_LENGTH_MAX = 1024;

    private static final int SLOT_ALIGNMENT = 64;
    private static final VarHandle LOST = handle("lost", long.class);
    private static final VarHandle MALFORMED = handle("malformed", long.class);
    private static final VarHandle SENDERS = handle("senders", Int2IntHashMap.class);

    private final Arena arena = Arena.ofShared();
    private final MemorySegment sender = arena.allocate(SockaddrNl.LAYOUT);
    private final MemorySegment senderLength = arena.allocate(JAVA_INT);
    private final FrameMemory memory;
    private final int slotLength;
    private final int frameLengthMax;
    private final FileDescriptor socket;
    private final int port;
    private final UpcallMessage message;
    private final Sightings sightings;
    private final Doorbell doorbell;

    /** {@code null} without a password. Never changed once it is published. */
    @SuppressWarnings("unused") // used through SENDERS
    private Int2IntHashMap senders;

    private long lost;
    private long malformed;

    /**
     * Opens a port in the network namespace that the calling thread is in.
     *
     * @param family the type of the kernel's messages
     * @param mtu the MTU of the datapath
     * @param sightings is told what has come; then {@code doorbell} is rung
     */
    OdpUpcallPort(int family, int mtu, Sightings sightings, Doorbell doorbell) {
        frameLengthMax = mtu + Ethernet.HEADER_LENGTH + Ethernet.VLAN_TAG_LENGTH;
        slotLength = frameLengthMax + KEY_LENGTH_MAX + SLOT_ALIGNMENT - 1 & -SLOT_ALIGNMENT;
        memory = new FrameMemory(SLOTS, slotLength);
        message = new UpcallMessage(family);
        this.sightings = sightings;
        this.doorbell = doorbell;
        CallState state = new CallState();
        int type =
                SocketConstants.SOCK_RAW
                        | SocketConstants.SOCK_CLOEXEC
                        | SocketConstants.SOCK_NONBLOCK;
        socket =
                new FileDescriptor(
                        "open netlink socket",
                        Sockets.socket(
                                state,
                                SocketConstants.AF_NETLINK,
                                type,
                                NetlinkConstants.NETLINK_GENERIC));
        port = NetlinkListener.bind(state, socket.number());
        NetlinkListener.enlargeQueue(state, socket.number());
    }

    /**
     * Accepts frames only from these neighbours from now on. May be called on any thread.
     *
     * @param marks as {@link OdpNeighbours#marksByIp}
     */
    void acceptOnly(Int2IntHashMap marks) {
        SENDERS.setRelease(this, marks);
    }

    /** The netlink port by which the kernel knows it. */
    int port() {
        return port;
    }

    @Override
    public FrameMemory memory() {
        return memory;
    }

    @Override
    public int fd() {
        return socket.number();
    }

    @Override
    public int receive(CallState state, FrameBatch into) {
        int count = 0;
        int result = 0;
        for (int slot = 0; slot < SLOTS && !into.isFull(); ) {
            int offset = memory.offset(slot);
            result = read(state, offset);
            if (result == -Errno.ENOBUFS) {
                LOST.setOpaque(this, lost + 1);
            } else if (result < 0 && result != -Errno.EINTR) {
                break;
            } else if (result >= 0 && accept(offset, result, into)) {
                slot++;
                count++;
            }
        }
        if (count > 0) {
            doorbell.ring(state);
            return count;
        }
        return result == -Errno.EAGAIN ? 0 : Math.min(result, 0);
    }

    /**
     * How often the kernel had to drop frames because they were not read in time. May be called on
     * any thread.
     */
    long lost() {
        return (long) LOST.getOpaque(this);
    }

    /** How many messages were malformed. May be called on any thread. */
    long malformed() {
        return (long) MALFORMED.getOpaque(this);
    }

    private int read(CallState state, int offset) {
        senderLength.set(JAVA_INT, 0, (int) SockaddrNl.SIZE);
        return Datagrams.recvfrom(
                state,
                socket.number(),
                memory.address(offset),
                slotLength,
                SocketConstants.MSG_TRUNC | SocketConstants.MSG_DONTWAIT,
                sender.address(),
                senderLength.address());
    }

    private boolean accept(int offset, int length, FrameBatch into) {
        // Another process could send us datagrams; only the kernel has the id 0.
        boolean isGood =
                SockaddrNl.nl_pid(sender, 0) == 0
                        && length <= slotLength
                        && message.wrap(memory.buffer(), offset, length)
                        && message.frameLength() >= Ethernet.HEADER_LENGTH
                        && message.frameLength() <= frameLengthMax;
        if (!isGood) {
            MALFORMED.setOpaque(this, malformed + 1);
            return false;
        }
        int frame = message.frameOffset();
        Int2IntHashMap marks = (Int2IntHashMap) SENDERS.getAcquire(this);
        int required = marks == null ? 0 : marks.get(message.tunnelSource());
        // A heartbeat proves its connection by the UID, and announces a neighbour's new address.
        boolean isAdmitted =
                required == OdpNeighbours.NO_NEIGHBOUR
                        ? SpecialFrame.isSpecial(memory.buffer(), frame, message.frameLength())
                        : required == 0 || message.isMarked();
        if (!isAdmitted) {
            return false;
        }
        // The kernel propagates congestion marks only into untagged frames.
        int outer = message.outerClass();
        if (!TrafficClass.decapsulateVxlan(outer, memory.buffer(), frame, message.frameLength())) {
            return false;
        }
        long source = Ethernet.source(memory.buffer(), frame);
        long destination = Ethernet.destination(memory.buffer(), frame);
        // Heartbeats have neither a source nor a destination.
        if ((source | destination) != 0) {
            sightings.offer(
                    message.inPort(),
                    message.tunnelId(),
                    message.tunnelSource(),
                    required != 0,
                    source,
                    destination);
        }
        int upcall = frame - Upcall.HEADER_LENGTH;
        Upcall.write(
                memory.buffer(),
                upcall,
                message.tunnelId(),
                message.tunnelSource(),
                message.udpPort());
        into.append(upcall, Upcall.HEADER_LENGTH + message.frameLength());
        return true;
    }

    @Override
    public void close() {
        socket.close();
        memory.close();
        arena.close();
    }

    private static VarHandle handle(String field, Class<?> type) {
        try {
            return MethodHandles.lookup().findVarHandle(OdpUpcallPort.class, field, type);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }
}
