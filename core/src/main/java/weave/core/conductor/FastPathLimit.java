package weave.core.conductor;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import weave.core.engine.FastPath;
import weave.core.fastdp.FastControl;
import weave.core.fastdp.FastHeartbeat;
import weave.core.fastdp.FastLink;
import weave.core.fastdp.FastMtu;
import weave.core.fastdp.KernelDatapath;
import weave.core.fastdp.PathLimitSearch;
import weave.core.frame.Ethernet;

/**
 * The longest container packet on one connection's fast datapath: the smallest of both hosts' MTUs
 * and of what the path carries in either direction. So the MSS that one end clamps suits both. Part
 * of {@link ConductedFastPath}; only {@link #mtu}, {@link #required} and {@link #cause} may be used
 * by other threads.
 */
final class FastPathLimit {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    /** A report names no older probe, which may have passed before the path changed. */
    private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final FastPath path;
    private final FastLink link;
    private final FastCarrier carrier;
    private final ControlMessenger messenger;
    private final NeighbourMtu neighbour;
    private final PathLimitSearch search;
    private final Consumer<String> log;

    /** What the searches have found towards the neighbour, and from it; 0 before the first. */
    private int outbound;

    private int inbound;
    private int own;
    private int longest;
    private long longestNanos;
    private boolean isBegun;
    private boolean isProbing;
    private int programmed = -1;
    private volatile int mtu;
    private volatile int required;
    private volatile MtuLimit cause = MtuLimit.HOST;

    FastPathLimit(
            FastPath path,
            FastLink link,
            ConductedFastPath owner,
            FastCarrier carrier,
            ControlMessenger messenger,
            NeighbourMtu neighbour,
            int ownMtu) {
        this.path = path;
        this.link = link;
        this.carrier = carrier;
        this.messenger = messenger;
        this.neighbour = neighbour;
        own = ownMtu;
        search = new PathLimitSearch(owner::sendHeartbeat, this::found);
        log = text -> LOG.log(Level.INFO, owner.logName() + text);
        update();
    }

    int mtu() {
        return mtu;
    }

    /** The packet size below which the fast datapath cannot work. */
    int required() {
        return required;
    }

    /** False until the first search has ended. */
    boolean isKnown() {
        return outbound != 0 || !neighbour.hasPathLimits();
    }

    MtuLimit cause() {
        return cause;
    }

    /** Called when the carrier knows the neighbour. */
    void begin(int ownMtu, long nowNanos) {
        isBegun = true;
        ownMtuChanged(ownMtu, nowNanos);
    }

    /** Heartbeats arrive at the neighbour. The mesh hears of that once the limit is known. */
    void linkEstablished(long nowNanos) {
        isProbing = neighbour.hasPathLimits();
        if (isProbing) {
            verify(nowNanos);
        } else {
            messenger.established();
        }
    }

    void ownMtuChanged(int ownMtu, long nowNanos) {
        own = ownMtu;
        if (isBegun && neighbour.hasPathLimits()) {
            messenger.sendControl(NeighbourMtu.MESSAGE, NeighbourMtu.encode(own));
        }
        update();
        verify(nowNanos);
    }

    /** Searches again, because the path may have changed. */
    void verify(long nowNanos) {
        if (isProbing) {
            search.start(ceiling(), nowNanos);
        }
    }

    void control(int tag, byte[] payload, long nowNanos) {
        if (neighbour.control(tag, payload)) {
            update();
            verify(nowNanos);
        } else if (tag == FastControl.PROBE_REPORT) {
            search.reported(NeighbourMtu.decode(payload), nowNanos);
        } else if (tag == FastControl.PATH_LIMIT && neighbour.hasPathLimits()) {
            inbound = Math.max(FastMtu.MIN, NeighbourMtu.decode(payload));
            update();
        } else if (tag == FastControl.HEARTBEAT_MISSED) {
            verify(nowNanos);
        }
    }

    /** Takes a heartbeat; returns false for a probe, which says nothing of the link's health. */
    boolean heartbeat(int length, long nowNanos) {
        int size = length - Ethernet.HEADER_LENGTH;
        if (!neighbour.hasPathLimits()) {
            if (FastHeartbeat.isLong(length) && neighbour.shown(size)) {
                update();
            }
            return true;
        }
        boolean isRecent = nowNanos - longestNanos < RECENT_NANOS;
        if (FastHeartbeat.isLong(length)) {
            if (size >= longest || !isRecent) {
                longest = size;
                longestNanos = nowNanos;
            }
            return size >= heartbeatSize(inbound);
        }
        if (length == FastHeartbeat.LENGTH_REPORT_REQUEST) {
            messenger.sendControl(
                    FastControl.PROBE_REPORT, NeighbourMtu.encode(isRecent ? longest : 0));
            longest = 0;
            return false;
        }
        if (length == FastHeartbeat.LENGTH_FULL_REQUEST) {
            verify(nowNanos);
        }
        return true;
    }

    long deadlineNanos() {
        return search.deadlineNanos();
    }

    void onTimer(long nowNanos) {
        search.onTimer(nowNanos);
    }

    private void found(int size) {
        boolean isFirst = !isKnown();
        if (size != outbound) {
            outbound = size;
            messenger.sendControl(FastControl.PATH_LIMIT, NeighbourMtu.encode(size));
        }
        update();
        if (isFirst) {
            messenger.established();
        }
    }

    private int ceiling() {
        return neighbour.atMost(own);
    }

    private int heartbeatSize(int searched) {
        if (!neighbour.hasPathLimits()) {
            return ceiling();
        }
        return Math.min(searched == 0 ? PathLimitSearch.FLOOR : searched, ceiling());
    }

    private void update() {
        int sent = heartbeatSize(outbound);
        int expected = heartbeatSize(inbound);
        link.setFullLengths(sent + Ethernet.HEADER_LENGTH, expected + Ethernet.HEADER_LENGTH);
        required = heartbeatSize(0);
        if (!isKnown()) {
            // The kernel keeps the previous connection's limit until then.
            mtu = ceiling();
            return;
        }
        mtu = inbound == 0 ? sent : Math.min(sent, expected);
        cause = MtuLimit.of(mtu, own, neighbour.bytes());
        path.publishLimit(mtu, cause != MtuLimit.HOST);
        int enforced = cause == MtuLimit.HOST ? KernelDatapath.NO_LIMIT : mtu;
        if (isBegun && enforced != programmed) {
            if (enforced != KernelDatapath.NO_LIMIT || programmed > 0) {
                log.accept("the limit is " + mtu + " bytes, set by the " + cause);
            }
            programmed = enforced;
            carrier.limit(path.remotePeer(), enforced);
        }
    }
}
