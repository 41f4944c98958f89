package weave.core.sleeve.link;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Probes the lanes to a neighbour in rounds while they are wanted and there is traffic. A round
 * requests a report about the previous round's probes, and sends new ones. The first only asks,
 * because no lane may be opened through NAT. Used by one thread. See docs/protocol/sleeve.md.
 */
public final class LaneWatch {
    static final long DOUBT_NANOS = TimeUnit.MILLISECONDS.toNanos(150);
    static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Without a report for this long, nothing is known about the lanes. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The timeout after a timely report, besides two round trips. It is short because the flows on
     * a failed lane stall until it ends.
     */
    private static final long FIRST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Five seconds, in which TCP has retransmitted four times. */
    private static final int TIMEOUTS_MAX = 3;

    static final long NAT_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** What the watch needs from its connection. None of the methods calls back into it. */
    public interface Actions {
        void request();

        /** Sends a datagram of the path's full size on each lane; returns those that it could. */
        int probe(int lanes);

        /** By lane, the longest datagram with container frames since the last call. */
        int[] takeLongestSent();

        /** The lanes are to get other source ports. */
        void failed(int lanes);

        /** The control connection stalled while lanes were open, for several timeouts. */
        void reportsStalled();

        /** See {@link LaneProofs#areNewPortsRefused}. */
        void newPortsRefused();

        /** A number that changes when datagrams with container frames are sent. */
        long trafficSent();
    }

    private final Actions actions;
    private final int count;
    private final LaneProofs proofs;
    private final Deadline timer = new Deadline();
    private boolean isWanted;
    private boolean isAccepted;
    private boolean isBehindNat;
    private boolean isRefused;
    private int timeouts;
    private long requestedNanos;
    private long timeoutNanos = TIMEOUT_NANOS;

    /** Requests without a report. Only the report for the latest counts. */
    private int pending;

    private long trafficSent;
    private int probed;
    private int asked;
    private int[] sent;

    /**
     * @param count of lanes, lane 0 included
     */
    public LaneWatch(Actions actions, int count) {
        this.actions = actions;
        this.count = count;
        proofs = new LaneProofs(count);
    }

    /** The lanes besides lane 0 that may carry frames, as a bit mask. */
    public int usable() {
        return proofs.usable();
    }

    public boolean isBehindNat() {
        return isBehindNat;
    }

    /** See {@link LaneProofs#hasLostAll}. */
    public boolean hasLostAll() {
        return proofs.hasLostAll();
    }

    /** Whether the neighbour has refused lanes. */
    public boolean isRefused() {
        return isRefused;
    }

    /** Starts or ends the rounds, and resumes them after a pause if there is traffic. */
    public void want(boolean wanted, int maxPayload, long nowNanos) {
        proofs.pathCarries(maxPayload);
        if (isWanted && !wanted) {
            restart();
        }
        isWanted = wanted;
        if (wanted && timer.atNanos() == Deadline.NEVER && actions.trafficSent() != trafficSent) {
            timer.set(nowNanos);
        }
    }

    /** Forgets all that is known about the path, as when the neighbour's address changes. */
    public void restart() {
        proofs.forget();
        timer.clear();
        isAccepted = false;
        isBehindNat = false;
        isRefused = false;
        probed = 0;
        asked = 0;
        sent = null;
    }

    /** Takes a report; one that was not requested is ignored. */
    public void report(byte[] payload, long nowNanos) {
        timeouts = 0;
        if (pending == 0 || --pending > 0 || sent == null) {
            return;
        }
        long roundTrip = nowNanos - requestedNanos;
        timeoutNanos = Math.min(FIRST_TIMEOUT_NANOS + 2 * roundTrip, TIMEOUT_NANOS);
        Optional<int[]> arrived = LaneControl.parseReport(payload, count);
        if (arrived.isEmpty()) {
            restart();
            isRefused = LaneControl.isRefusal(payload);
            isBehindNat = !isRefused;
            timer.set(nowNanos + NAT_RETRY_NANOS);
            return;
        }
        actions.failed(proofs.report(asked, sent, arrived.get(), nowNanos));
        if (proofs.areNewPortsRefused()) {
            actions.newPortsRefused();
        }
        sent = null;
        isBehindNat = false;
        isRefused = false;
        boolean isUrgent = !isAccepted || isInDoubt(nowNanos);
        if (!isAccepted) {
            isAccepted = true;
            probed = actions.probe(proofs.toProbe(nowNanos));
        }
        timer.set(isUrgent ? nowNanos + DOUBT_NANOS : Deadline.nextMultiple(nowNanos, ROUND_NANOS));
    }

    private boolean isInDoubt(long nowNanos) {
        return proofs.isInDoubt(probed & proofs.toProbe(nowNanos));
    }

    /** When {@link #onTimer} has something to do, or {@link Deadline#NEVER}. */
    public long deadlineNanos() {
        return timer.atNanos();
    }

    public void onTimer(long nowNanos) {
        if (!timer.fires(nowNanos)) {
            return;
        }
        if (sent != null) {
            boolean hadLanes = isAccepted || timeouts > 0;
            restart();
            timeoutNanos = TIMEOUT_NANOS;
            if (hadLanes && ++timeouts == TIMEOUTS_MAX) {
                actions.reportsStalled();
            }
        }
        long before = trafficSent;
        trafficSent = actions.trafficSent();
        if (trafficSent == before && !isInDoubt(nowNanos)) {
            return;
        }
        asked = probed;
        sent = actions.takeLongestSent();
        pending++;
        actions.request();
        probed = isAccepted ? actions.probe(proofs.toProbe(nowNanos)) : 0;
        requestedNanos = nowNanos;
        timer.set(nowNanos + timeoutNanos);
    }
}
