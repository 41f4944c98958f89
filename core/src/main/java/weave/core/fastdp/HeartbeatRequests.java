package weave.core.fastdp;

import java.util.concurrent.TimeUnit;
import weave.core.sleeve.link.Deadline;

/**
 * Asks the neighbour to repeat an overdue heartbeat, often enough that random loss does not look
 * like a broken path. At 10 % loss in each direction, twelve requests in a row fail once in 450
 * million times. Part of {@link FastLink}.
 */
final class HeartbeatRequests {
    private static final long SHORT_OVERDUE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long SHORT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long FULL_OVERDUE_NANOS = FastLink.FULL_NANOS + 2 * FastLink.QUICK_NANOS;
    private static final long FULL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int FULL_REQUESTS_MAX = 20;

    private final FastLinkActions actions;
    private final Deadline shortRequest = new Deadline();
    private final Deadline fullRequest = new Deadline();
    private int fullRequests;

    /** The short heartbeats that have arrived since the first request for a full one. */
    private int shortResponses;

    HeartbeatRequests(FastLinkActions actions) {
        this.actions = actions;
    }

    /**
     * Takes a heartbeat.
     *
     * @param expectsShort whether the neighbour sends one every 150 ms
     */
    void received(boolean isFull, boolean expectsShort, long nowNanos) {
        if (isFull) {
            fullRequests = 0;
            shortResponses = 0;
            fullRequest.set(nowNanos + FULL_OVERDUE_NANOS);
        } else if (fullRequests > 0) {
            shortResponses++;
        }
        shortRequest.clear();
        if (expectsShort) {
            // Together with our own heartbeats, so that the timer costs no wake-up.
            shortRequest.set(
                    Deadline.nextMultiple(nowNanos + SHORT_OVERDUE_NANOS, FastLink.QUICK_NANOS));
        }
    }

    /** Stops requesting short heartbeats until the next one arrives. */
    void giveUp() {
        shortRequest.clear();
    }

    long deadlineNanos() {
        return Math.min(shortRequest.atNanos(), fullRequest.atNanos());
    }

    /** Sends the requests that are due. Returns true when only short heartbeats have responded. */
    boolean onTimer(long nowNanos) {
        if (shortRequest.fires(nowNanos)) {
            shortRequest.set(nowNanos + SHORT_INTERVAL_NANOS);
            actions.sendHeartbeat(FastHeartbeat.LENGTH_REQUEST);
        }
        if (!fullRequest.fires(nowNanos)) {
            return false;
        }
        if (fullRequests == FULL_REQUESTS_MAX) {
            return shortResponses >= FULL_REQUESTS_MAX / 2;
        }
        fullRequests++;
        fullRequest.set(nowNanos + FULL_INTERVAL_NANOS);
        actions.sendHeartbeat(FastHeartbeat.LENGTH_FULL_REQUEST);
        return false;
    }
}
