package weave.core.sleeve.link;

import java.util.concurrent.TimeUnit;
import weave.core.sleeve.SleeveLayout;
import weave.core.sleeve.SpecialFrame;

/**
 * Notices that a path carries less than before, or more, although nobody says so: where refusals of
 * routers are filtered, long datagrams are lost in silence. While long datagrams leave, a probe as
 * long as the longest of them asks every two seconds whether such still arrive. If not, the watch
 * searches between what every path carries and what failed; now and then it tries whether the path
 * carries what our own link does.
 *
 * <pre>
 *            a long datagram left               answered
 *   +------+ --------------------> +----------+ --------> +---------+ 2 s
 *   | idle |                       | checking |           | resting | ----> idle
 *   +------+                       +----------+           +---------+
 *                                       | lost                 ^ found; each tenth time
 *                                       v                      | the kernel is asked for more
 *                                  +-----------+ --------------+
 *                                  | searching |
 *                                  +-----------+
 * </pre>
 *
 * An idle connection has no timer here.
 */
final class PathWatch {
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Queues that are full for a moment are no narrower path. */
    private static final long CHECK_PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

    /** The least time that a step of the search waits for an answer. */
    private static final long STEP_PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final int ROUND_TRIPS_OF_PATIENCE = 4;

    /** The second probe follows this long after the first, and each further one twice as late. */
    private static final long FIRST_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int CHECKS_BETWEEN_WIDENING = 10;

    private enum State {
        IDLE,
        CHECKING,
        SEARCHING,
        /** The MTU in use gets a last probe before a lower one replaces it. */
        RECHECKING,
        RESTING
    }

    private final SleeveLinkActions actions;
    private final PathMtuSearch search;
    private final Deadline timer = new Deadline();
    private State state = State.IDLE;

    private int candidate;
    private int good;
    private int bad;
    private long begunNanos;
    private long patienceNanos;
    private long gapNanos;
    private long roundTripNanos = CHECK_PATIENCE_NANOS / ROUND_TRIPS_OF_PATIENCE;
    private int checks;

    /** Whether the kernel's next refusal answers us, and says nothing about a frame. */
    private boolean asking;

    PathWatch(SleeveLinkActions actions, PathMtuSearch search) {
        this.actions = actions;
        this.search = search;
    }

    /** A datagram has left that a narrower path would lose. */
    void longDatagramSent(long nowNanos) {
        if (state != State.IDLE) {
            return;
        }
        if (search.candidate() != 0 || search.innerMtu() == SleeveLayout.MTU_INITIAL) {
            // What the path carries is being found out.
            rest(nowNanos);
            return;
        }
        state = State.CHECKING;
        propose(search.innerMtu(), CHECK_PATIENCE_NANOS, nowNanos);
    }

    /**
     * The kernel has said what it believes the path to carry.
     *
     * @param mtu the inner MTU that follows from it
     * @return whether that is news for us alone; else a frame was refused
     */
    boolean takes(int mtu, long nowNanos) {
        if (!asking || mtu < search.innerMtu()) {
            // The other search begins, with better knowledge.
            if (state != State.IDLE) {
                rest(nowNanos);
            }
            asking = false;
            return false;
        }
        asking = false;
        if (mtu > search.innerMtu() && state == State.RESTING) {
            state = State.SEARCHING;
            good = search.innerMtu();
            bad = mtu + 1;
            propose(mtu, stepPatience(), nowNanos);
        }
        return true;
    }

    /** Takes the news that the neighbour has received a probe. */
    void acknowledged(int mtu, long nowNanos) {
        if (mtu != candidate || state == State.IDLE || state == State.RESTING) {
            return;
        }
        roundTripNanos = nowNanos - begunNanos;
        if (state != State.SEARCHING) {
            rest(nowNanos);
            return;
        }
        good = candidate;
        step(nowNanos);
    }

    /** Returns the inner MTU whose probe it has repeated, or 0. */
    int onTimer(long nowNanos) {
        if (!timer.fires(nowNanos)) {
            return 0;
        }
        if (state == State.RESTING) {
            state = State.IDLE;
            actions.awaitLongDatagram();
        } else if (nowNanos - begunNanos < patienceNanos) {
            probe(nowNanos);
            return candidate;
        } else {
            lost(nowNanos);
        }
        return 0;
    }

    long deadlineNanos() {
        return timer.atNanos();
    }

    private void lost(long nowNanos) {
        if (state == State.RECHECKING) {
            search.adopt(good);
            rest(nowNanos);
            return;
        }
        if (state == State.CHECKING) {
            state = State.SEARCHING;
            good = PathMtuSearch.GOOD_ASSUMED;
        }
        bad = candidate;
        step(nowNanos);
    }

    private void step(long nowNanos) {
        if (good + 1 < bad) {
            propose((good + bad) / 2, stepPatience(), nowNanos);
            return;
        }
        // If nothing at all was answered, the path is down, and not narrow.
        if (good < search.innerMtu() && good != PathMtuSearch.GOOD_ASSUMED) {
            // The first steps may have failed only because the path or TCP was down then.
            state = State.RECHECKING;
            propose(search.innerMtu(), stepPatience(), nowNanos);
            return;
        }
        if (good > search.innerMtu() && good != PathMtuSearch.GOOD_ASSUMED) {
            search.adopt(good);
        }
        rest(nowNanos);
    }

    private long stepPatience() {
        return Math.max(STEP_PATIENCE_NANOS, ROUND_TRIPS_OF_PATIENCE * roundTripNanos);
    }

    private void propose(int mtu, long patience, long nowNanos) {
        candidate = mtu;
        begunNanos = nowNanos;
        patienceNanos = patience;
        gapNanos = FIRST_GAP_NANOS;
        probe(nowNanos);
    }

    private void probe(long nowNanos) {
        timer.set(Math.min(nowNanos + gapNanos, begunNanos + patienceNanos));
        gapNanos *= 2;
        actions.sendProbe(candidate + SpecialFrame.HEADER_LENGTH);
    }

    private void rest(long nowNanos) {
        state = State.RESTING;
        timer.set(nowNanos + REST_NANOS);
        checks++;
        if (checks % CHECKS_BETWEEN_WIDENING == 0) {
            asking = true;
            actions.sendProbe(SpecialFrame.DISCOVERY_LENGTH);
        }
    }
}
