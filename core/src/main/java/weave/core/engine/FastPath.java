package weave.core.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import weave.core.bulk.BulkTable;
import weave.core.frame.Ethernet;
import weave.core.udp.UdpAddress;

/**
 * The fast datapath to one neighbour, as the agents see it: where user space sends its VXLAN, and
 * whether frames go this way at all. The conductor publishes both, egress sends accordingly.
 */
public final class FastPath implements NeighbourConnection {
    private static final VarHandle REMOTE_ADDRESS = field("remoteAddress", UdpAddress.class);
    private static final VarHandle CARRIES = field("carries", boolean.class);

    private final int id;
    private final long remotePeer;
    private final UdpAddress localAddress;
    private final boolean encrypted;
    private final ConnectionCounters counters;
    private final AtomicLong framesSent = new AtomicLong();
    private final AtomicLong framesReceived = new AtomicLong();
    private final AtomicLong bytesReceived = new AtomicLong();
    private final AtomicInteger frameLengthMax = new AtomicInteger();
    private final AtomicBoolean isLimited = new AtomicBoolean();
    private boolean carriesEcn;

    /** {@code null} unless bulk flows may move to sleeve. */
    private BulkTable bulk;

    @SuppressWarnings("unused") // used through REMOTE_ADDRESS
    private UdpAddress remoteAddress = UdpAddress.NONE;

    @SuppressWarnings("unused") // used through CARRIES
    private boolean carries;

    /**
     * @param localAddress our address for its datagrams, {@link UdpAddress#NONE} to let the kernel
     *     choose
     * @param frameLengthMax the length of the longest frame that it carries, in bytes
     * @param encrypted whether nothing may leave in clear
     */
    public FastPath(
            int id,
            long remotePeer,
            UdpAddress localAddress,
            int frameLengthMax,
            boolean encrypted,
            ConnectionCounters counters) {
        this.id = id;
        this.remotePeer = remotePeer;
        this.localAddress = localAddress;
        this.frameLengthMax.set(frameLengthMax);
        this.encrypted = encrypted;
        this.counters = counters;
    }

    @Override
    public int id() {
        return id;
    }

    @Override
    public long remotePeer() {
        return remotePeer;
    }

    /** Our address for datagrams on this path, {@link UdpAddress#NONE} to let the kernel choose. */
    public UdpAddress localAddress() {
        return localAddress;
    }

    int frameLengthMax() {
        return frameLengthMax.getAcquire();
    }

    boolean isLimited() {
        return isLimited.getAcquire();
    }

    /**
     * Publishes the longest packet that the path carries.
     *
     * @param isBelowLocal whether that is less than this host's MTU
     */
    public void publishLimit(int mtu, boolean isBelowLocal) {
        isLimited.setRelease(isBelowLocal);
        frameLengthMax.setRelease(mtu + Ethernet.HEADER_LENGTH);
    }

    boolean isEncrypted() {
        return encrypted;
    }

    /**
     * Enables ECN in the outer headers that user space writes, for a neighbour that propagates
     * congestion marks. To be called before the engine has the path.
     */
    public void enableEcn() {
        carriesEcn = true;
    }

    boolean carriesEcn() {
        return carriesEcn;
    }

    /** Leaves the table's moved flows to sleeve. To be called before the engine has the path. */
    public void obey(BulkTable table) {
        bulk = table;
    }

    /** Whether a frame for the peer with this short id belongs to a flow that sleeve carries. */
    boolean leavesToSleeve(int shortId, DirectBuffer buffer, int offset, int length) {
        return bulk != null && bulk.isMoved(shortId, buffer, offset, length);
    }

    public ConnectionCounters counters() {
        return counters;
    }

    /** Counts a frame that entered the overlay at this host. Called by egress. */
    void frameSent() {
        framesSent.setRelease(framesSent.getPlain() + 1);
    }

    /** Counts a frame that entered the overlay at the neighbour. Called by ingress. */
    void frameReceived(int segments, int length) {
        framesReceived.setRelease(framesReceived.getPlain() + segments);
        bytesReceived.setRelease(bytesReceived.getPlain() + length);
    }

    /** The {@link weave.core.fastdp.FrameCounts#sent} of the agents. */
    public long framesSent() {
        return framesSent.getAcquire();
    }

    /** The {@link weave.core.fastdp.FrameCounts#received} of the agents. */
    public long framesReceived() {
        return framesReceived.getAcquire();
    }

    /** The bytes of the {@link #framesReceived}. */
    public long bytesReceived() {
        return bytesReceived.getAcquire();
    }

    /** Publishes where the neighbour receives VXLAN. */
    public void publishRemoteAddress(UdpAddress address) {
        REMOTE_ADDRESS.setRelease(this, address);
    }

    public UdpAddress remoteAddress() {
        return (UdpAddress) REMOTE_ADDRESS.getAcquire(this);
    }

    /** Publishes whether frames for the neighbour go this way. */
    public void publishCarries(boolean chosen) {
        CARRIES.setRelease(this, chosen);
    }

    public boolean carries() {
        return (boolean) CARRIES.getAcquire(this);
    }

    private static VarHandle field(String name, Class<?> type) {
        try {
            return MethodHandles.lookup().findVarHandle(FastPath.class, name, type);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }
}
