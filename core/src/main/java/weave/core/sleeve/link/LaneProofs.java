package weave.core.sleeve.link;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Decides from the neighbour's reports which lanes may be used. A lane is proved when a datagram of
 * the path's full size has arrived on it, and dropped after {@link #MISSES_MAX} reports in a row in
 * which neither its probe nor its longest traffic has. Sets of lanes are bit masks without lane 0.
 * Used by one thread.
 */
public final class LaneProofs {
    static final int MISSES_MAX = 5;
    static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    /** A lane that fails after this long in use is retried as if it had never failed. */
    static final long STABLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** If half of the ECMP paths are broken, so many new ports fail in a row once in 4,096. */
    private static final int REFUSALS_MAX = 12;

    /** Lanes that fail so soon after their proof have passed little more than that probe. */
    private static final long BRIEF_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final int count;
    private final int[] misses;
    private final long[] retryAt;
    private final long[] retryNanos;
    private final long[] provedAt;
    private int usable;
    private int payload;

    /** The lanes that have failed, and got new ports, while others worked. */
    private int replaced;

    /** How many of those ports have failed since a lane was last proved. */
    private int refusals;

    /** Whether an unproved lane has failed while others worked, since a lane was last proved. */
    private boolean wasOneRefused;

    private long lastProofNanos;
    private boolean areNewPortsRefused;
    private boolean hasLostAll;

    /**
     * @param count of lanes, lane 0 included
     */
    public LaneProofs(int count) {
        this.count = count;
        misses = new int[count];
        retryAt = new long[count];
        retryNanos = new long[count];
        provedAt = new long[count];
        Arrays.fill(retryAt, Long.MIN_VALUE);
    }

    public int usable() {
        return usable;
    }

    /**
     * Whether a firewall has no state left for new ports. Then either the lanes that have one go on
     * working, or, with netfilter's connlimit, they fail as soon as the first port is refused.
     */
    public boolean areNewPortsRefused() {
        return areNewPortsRefused;
    }

    /** Whether no lane is usable, and that is because they have failed. */
    public boolean hasLostAll() {
        return hasLostAll;
    }

    /** Takes the path's largest UDP payload. Lanes must prove a larger one anew. */
    public void pathCarries(int maxPayload) {
        if (maxPayload > payload) {
            forget();
        }
        payload = maxPayload;
    }

    /** Withdraws all proofs, without counting that as a failure. */
    public void forget() {
        usable = 0;
        replaced = 0;
        refusals = 0;
        wasOneRefused = false;
        hasLostAll = false;
        Arrays.fill(misses, 0);
    }

    /** The lanes that are in use, or due for another attempt. */
    public int toProbe(long nowNanos) {
        int lanes = 0;
        for (int lane = 1; lane < count; lane++) {
            lanes |= retryAt[lane] <= nowNanos ? 1 << lane : 0;
        }
        return lanes;
    }

    /** Whether one of these lanes is unproved or has missed a report. */
    public boolean isInDoubt(int lanes) {
        for (int lane = 1; lane < count; lane++) {
            if ((lanes & 1 << lane) != 0 && (misses[lane] > 0 || (usable & 1 << lane) == 0)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Takes a report. The arrays are by lane, in bytes.
     *
     * @param probed the lanes that were probed before it was requested
     * @param sent the longest datagram with container frames in that time
     * @param arrived the longest datagram that the neighbour has received
     * @return the lanes that have failed now
     */
    public int report(int probed, int[] sent, int[] arrived, long nowNanos) {
        int failed = 0;
        int before = usable;
        for (int lane = 1; lane < count; lane++) {
            int bit = 1 << lane;
            if ((probed & bit) == 0 || retryAt[lane] > nowNanos) {
                continue;
            }
            boolean isUsable = (usable & bit) != 0;
            if (arrived[lane] >= payload) {
                provedAt[lane] = isUsable ? provedAt[lane] : nowNanos;
                usable |= bit;
                misses[lane] = 0;
            } else if (isUsable && sent[lane] > 0 && arrived[lane] >= sent[lane]) {
                // An overloaded lane may lose its probes.
                misses[lane] = 0;
            } else if (++misses[lane] == MISSES_MAX) {
                fail(lane, isUsable && nowNanos - provedAt[lane] >= STABLE_NANOS, nowNanos);
                failed |= bit;
            }
        }
        noteFailures(failed, before, nowNanos);
        return failed;
    }

    private void noteFailures(int failed, int usableBefore, long nowNanos) {
        if (usable == 0) {
            areNewPortsRefused = wasOneRefused && nowNanos - lastProofNanos < BRIEF_NANOS;
            hasLostAll |= failed != 0;
            wasOneRefused = false;
            refusals = 0;
            replaced = 0;
            return;
        }
        if ((usable & ~usableBefore) != 0) {
            lastProofNanos = nowNanos;
            wasOneRefused = false;
            refusals = 0;
        } else {
            wasOneRefused |= (failed & ~usableBefore) != 0;
            refusals += Integer.bitCount(failed & replaced);
        }
        replaced = (replaced | failed) & ~usable;
        areNewPortsRefused = refusals >= REFUSALS_MAX;
        hasLostAll = false;
    }

    private void fail(int lane, boolean wasStable, long nowNanos) {
        usable &= ~(1 << lane);
        misses[lane] = 0;
        retryNanos[lane] =
                wasStable
                        ? FIRST_RETRY_NANOS
                        : Math.clamp(2 * retryNanos[lane], FIRST_RETRY_NANOS, RETRY_NANOS_MAX);
        retryAt[lane] = nowNanos + retryNanos[lane];
    }
}
