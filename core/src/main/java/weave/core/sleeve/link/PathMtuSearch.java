package weave.core.sleeve.link;

import java.util.concurrent.TimeUnit;
import weave.core.sleeve.SleeveLayout;
import weave.core.sleeve.SpecialFrame;

/**
 * Finds the largest inner packet that a path carries. The kernel's refusal of a datagram starts the
 * search and gives the first candidate. This is right more often than not, so it is used at once
 * while probes try it. When they are lost, the search halves the distance to what is known to be
 * good.
 *
 * <pre>
 *                     refused: candidate = kernel's MTU - overhead
 *            +------+ ---------------------------------------------> +---------+ --+ timer, tries
 *            | idle |                                                | probing |   | left: again
 *            +------+ <--------------------------------------------- +---------+ <-+
 *                     good + 1 >= bad: inner MTU = good               |       ^
 *                                                                     +-------+
 *                              acknowledged: good = candidate | tries used up: bad = candidate
 *                                         candidate = (good + bad) / 2
 * </pre>
 */
final class PathMtuSearch {
    /** Every path is assumed to carry this much, in bytes. */
    static final int GOOD_ASSUMED = 552;

    /** Nearly every path carries the default MTU, so it is used until a probe says otherwise. */
    private static final int PROVISIONAL = 1376;

    private static final int TESTS_MAX = 8;

    /**
     * How long to wait for an answer to the first probe: a round trip, doubled with every try. It
     * is no timeout of the protocol, so it is never scaled.
     */
    private static final long FIRST_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final SleeveLinkActions actions;
    private final int udpOverhead;

    /** Bytes of a UDP payload beside its one inner packet. */
    private final int overhead;

    private final Deadline timer = new Deadline();

    private int candidate;
    private int highestGood;
    private int lowestBad;
    private int testsSent;
    private boolean changed;
    private boolean passesDiscovery;
    private int innerMtu = SleeveLayout.MTU_INITIAL;
    private int maxPayload = SleeveLayout.PAYLOAD_MAX;

    PathMtuSearch(SleeveLinkActions actions, int tagLength, boolean isIpv6) {
        this.actions = actions;
        overhead = SleeveLayout.totalOverhead(tagLength) - SleeveLayout.UDP_OVERHEAD;
        udpOverhead = SleeveLayout.udpOverhead(isIpv6);
    }

    /**
     * Takes the news that the kernel refused a datagram with DF.
     *
     * @param pathMtu what the kernel believes the path to carry, IP header included, in bytes
     * @return whether it started a search; not if one for less is running already
     */
    boolean refused(int pathMtu, long nowNanos) {
        int mtu = innerMtuOf(pathMtu);
        if (mtu <= 0 || candidate != 0 && mtu >= candidate) {
            return false;
        }
        highestGood = GOOD_ASSUMED;
        lowestBad = mtu + 1;
        publish(mtu);
        propose(mtu, nowNanos);
        return true;
    }

    /** Takes the news that the neighbour has received a probe. */
    void acknowledged(int mtu, long nowNanos) {
        passesDiscovery |= probeLength(mtu) == SpecialFrame.DISCOVERY_LENGTH;
        if (candidate == 0 || mtu != candidate) {
            return;
        }
        highestGood = candidate;
        step(nowNanos);
    }

    /** Returns the inner MTU whose probe it has repeated, or 0. */
    int onTimer(long nowNanos) {
        if (!timer.fires(nowNanos)) {
            return 0;
        }
        if (testsSent < TESTS_MAX) {
            probe(nowNanos);
            return candidate;
        }
        lowestBad = candidate;
        step(nowNanos);
        return 0;
    }

    long deadlineNanos() {
        return timer.atNanos();
    }

    private void step(long nowNanos) {
        if (highestGood + 1 >= lowestBad) {
            candidate = 0;
            timer.clear();
            publish(highestGood);
            return;
        }
        propose((highestGood + lowestBad) / 2, nowNanos);
    }

    private void propose(int mtu, long nowNanos) {
        candidate = mtu;
        testsSent = 0;
        probe(nowNanos);
    }

    private void probe(long nowNanos) {
        timer.set(nowNanos + (FIRST_TIMEOUT_NANOS << testsSent));
        testsSent++;
        actions.sendProbe(probeLength(candidate));
    }

    private void publish(int mtu) {
        changed |= innerMtu != SleeveLayout.MTU_INITIAL && innerMtu != mtu;
        innerMtu = mtu;
        maxPayload = Math.min(mtu + overhead, SleeveLayout.PAYLOAD_MAX);
        actions.mtuChanged(innerMtu, maxPayload);
    }

    /** Whether a known MTU has been replaced by another since the last call. */
    boolean takeChange() {
        boolean result = changed;
        changed = false;
        return result;
    }

    /** Takes over what {@link PathWatch} has found; no search is running. */
    void adopt(int mtu) {
        highestGood = mtu;
        lowestBad = mtu + 1;
        publish(mtu);
    }

    /** The inner MTU on a path that carries packets of this length, IP header included. */
    int innerMtuOf(int pathMtu) {
        return pathMtu - udpOverhead - overhead;
    }

    private static int probeLength(int mtu) {
        return mtu + SpecialFrame.HEADER_LENGTH;
    }

    int innerMtu() {
        return innerMtu;
    }

    /** The inner MTU that is safe to use: less than {@link #innerMtu} while that is unconfirmed. */
    int provenMtu() {
        int guess = Math.min(innerMtu, PROVISIONAL);
        if (candidate != 0) {
            int good = Math.min(innerMtu, highestGood);
            return lowestBad > guess ? Math.max(good, guess) : good;
        }
        return innerMtu == SleeveLayout.MTU_INITIAL && !passesDiscovery ? guess : innerMtu;
    }

    int maxPayload() {
        return maxPayload;
    }

    /** The MTU being tried; 0 when no search is running. */
    int candidate() {
        return candidate;
    }

    int highestGood() {
        return highestGood;
    }

    int lowestBad() {
        return lowestBad;
    }

    int testsSent() {
        return testsSent;
    }
}
