package weave.core.fastdp;

import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import weave.core.frame.Ethernet;
import weave.core.sleeve.link.Deadline;

/**
 * Finds the longest container packet that reaches a neighbour in VXLAN. It needs neither ICMP nor a
 * timeout for lost probes. See docs/protocol/fastdp.md.
 *
 * <p>A round is a train of heartbeats, 1, 2, 4, ... bytes above the best size so far, and then a
 * request. The neighbour reports the longest that has arrived, so each round trip fixes one bit of
 * the result. Used by one thread.
 */
public final class PathLimitSearch {
    /** A path that does not carry this much is left to sleeve. */
    public static final int FLOOR = 552;

    /** So many rounds without a gain end a search: random loss rarely hits all of them. */
    private static final int FRUITLESS_MAX = 4;

    private static final long FRUITLESS_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    /** Lets the probes arrive first, also where short packets take a quicker way. */
    private static final long REQUEST_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int DOUBLINGS_MAX = 4;
    private static final long WIDENING_NANOS = 3 * FastLink.FULL_NANOS;

    private enum State {
        IDLE,
        SEARCHING,
        /** One round tests whether a narrow path has become wider. */
        WIDENING
    }

    private final IntConsumer sender;
    private final IntConsumer listener;
    private final Deadline round = new Deadline();
    private final Deadline request = new Deadline();
    private State state = State.IDLE;
    private int ceiling;
    private int result;
    private int best;
    private int fruitless;
    private int timeouts;
    private boolean isFirstRound;
    private boolean awaitsReport;

    /**
     * @param sender sends a heartbeat whose frame has the given length
     * @param listener receives the result of each search
     */
    public PathLimitSearch(IntConsumer sender, IntConsumer listener) {
        this.sender = sender;
        this.listener = listener;
    }

    /**
     * Starts a search, unless one up to that ceiling is running.
     *
     * @param max the smaller MTU of the two hosts
     */
    public void start(int max, long nowNanos) {
        if (state == State.SEARCHING && max == ceiling) {
            return;
        }
        ceiling = max;
        best = Math.min(FLOOR, ceiling);
        begin(State.SEARCHING, nowNanos);
    }

    private void begin(State next, long nowNanos) {
        state = next;
        fruitless = 0;
        timeouts = 0;
        isFirstRound = true;
        sendRound(nowNanos);
    }

    /** Takes the neighbour's report: the largest packet size that has just arrived, or 0. */
    public void reported(int size, long nowNanos) {
        if (!awaitsReport) {
            return;
        }
        awaitsReport = false;
        boolean hasGained = size > best;
        best = Math.clamp(size, best, ceiling);
        if (state == State.WIDENING && !hasGained) {
            rest(nowNanos);
            return;
        }
        state = State.SEARCHING;
        fruitless = hasGained || isFirstRound ? 0 : fruitless + 1;
        isFirstRound = false;
        if (best == ceiling || fruitless == FRUITLESS_MAX) {
            result = best;
            rest(nowNanos);
            listener.accept(result);
        } else {
            round.set(nowNanos + (fruitless == 0 ? 0 : FRUITLESS_PAUSE_NANOS));
        }
    }

    private void rest(long nowNanos) {
        state = State.IDLE;
        round.clear();
        if (result < ceiling) {
            round.set(Deadline.nextMultiple(nowNanos, WIDENING_NANOS));
        }
    }

    public long deadlineNanos() {
        return Math.min(round.atNanos(), request.atNanos());
    }

    public void onTimer(long nowNanos) {
        if (request.fires(nowNanos)) {
            awaitsReport = true;
            sender.accept(FastHeartbeat.LENGTH_REPORT_REQUEST);
        }
        if (!round.fires(nowNanos)) {
            return;
        }
        if (state == State.IDLE) {
            begin(State.WIDENING, nowNanos);
        } else {
            // The longer timeout stays, because the report may only have been late.
            timeouts = awaitsReport ? Math.min(timeouts + 1, DOUBLINGS_MAX) : timeouts;
            sendRound(nowNanos);
        }
    }

    /** Most paths are wide or unchanged, so the first round is short; so is one on a dead path. */
    private void sendRound(long nowNanos) {
        if (!isFirstRound) {
            for (int step = 1; best + step < ceiling; step *= 2) {
                probe(best + step);
            }
        } else if (result > 0 && result < ceiling) {
            probe(state == State.WIDENING ? result + 1 : result);
        }
        probe(ceiling);
        awaitsReport = false;
        request.set(nowNanos + REQUEST_DELAY_NANOS);
        round.set(nowNanos + (TIMEOUT_NANOS << timeouts));
    }

    private void probe(int size) {
        sender.accept(size + Ethernet.HEADER_LENGTH);
    }
}
