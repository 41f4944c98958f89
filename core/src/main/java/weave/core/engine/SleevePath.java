package weave.core.engine;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import weave.core.frame.FlowHash;
import weave.core.sleeve.SleeveLayout;
import weave.core.udp.UdpAddress;

/**
 * What the conductor publishes about the path to a neighbour. All lanes of a connection share it.
 */
public final class SleevePath {
    private final AtomicBoolean isLongAwaited = new AtomicBoolean(true);
    private final AtomicReference<UdpAddress> remoteAddress =
            new AtomicReference<>(UdpAddress.NONE);
    private final AtomicLong limits = new AtomicLong();
    private final AtomicBoolean carriesFragments = new AtomicBoolean();
    private final AtomicReference<long[]> laneKeys = new AtomicReference<>();
    private final AtomicInteger provenMtu = new AtomicInteger(SleeveLayout.MTU_INITIAL);
    private final AtomicInteger neighbourMtu = new AtomicInteger(SleeveLayout.MTU_INITIAL);

    SleevePath() {
        publishLimits(SleeveLayout.MTU_INITIAL, SleeveLayout.PAYLOAD_MAX);
    }

    /** Publishes where datagrams for the neighbour go. */
    public void publishRemoteAddress(UdpAddress address) {
        remoteAddress.setRelease(address);
    }

    /**
     * Publishes what the path carries.
     *
     * @param mtu the largest inner IP packet that travels whole, in bytes
     * @param maxPayload the largest UDP payload that the path carries with DF, in bytes
     */
    public void publishLimits(int mtu, int maxPayload) {
        limits.setRelease((long) mtu << Integer.SIZE | maxPayload);
    }

    /**
     * Publishes two further bounds of inner packets, in bytes.
     *
     * @param proven what is safe while probes have not confirmed {@link #mtu}
     * @param neighbour the MTU of the neighbour's containers, if it is below this host's
     */
    public void publishBounds(int proven, int neighbour) {
        provenMtu.setRelease(proven);
        neighbourMtu.setRelease(neighbour);
    }

    /** Publishes whether the path carries fragments of datagrams without DF. */
    public void publishFragments(boolean carried) {
        carriesFragments.setRelease(carried);
    }

    /**
     * Publishes the lane of each bucket of {@link FlowHash}.
     *
     * @param keys never changed afterwards; {@code null} if all frames use lane 0
     */
    public void publishLaneKeys(long[] keys) {
        laneKeys.setRelease(keys);
    }

    /** Has egress tell the conductor once when the next long datagram leaves. */
    public void awaitLongDatagram() {
        isLongAwaited.set(true);
    }

    /** Whether the conductor waits to hear of a long datagram; true only once. */
    boolean takeLongAwaited() {
        return isLongAwaited.get() && isLongAwaited.getAndSet(false);
    }

    public UdpAddress remoteAddress() {
        return remoteAddress.getAcquire();
    }

    public int mtu() {
        return (int) (limits.getAcquire() >>> Integer.SIZE);
    }

    /** The longest inner packet for both the path and the neighbour. */
    public int limit() {
        return Math.min(mtu(), neighbourMtu.getAcquire());
    }

    /** The same, but lower while probes have not confirmed it. */
    public int provenLimit() {
        return Math.min(limit(), provenMtu.getAcquire());
    }

    public int maxPayload() {
        return (int) limits.getAcquire();
    }

    public boolean carriesFragments() {
        return carriesFragments.getAcquire();
    }

    long[] laneKeys() {
        return laneKeys.getAcquire();
    }
}
