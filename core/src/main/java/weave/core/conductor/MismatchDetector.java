package weave.core.conductor;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import weave.core.conductor.CountExchange.Round;

/**
 * Tells a path that drops some frames on purpose from one that is lossy or overloaded, where no
 * other overlay would do better. It keeps a score: a lost frame adds two and a delivered one takes
 * one away, so the score rises only above a third of loss. Used by one thread.
 */
final class MismatchDetector {
    /** Random loss of 10 % reaches this score about once in a billion frames. */
    private static final int SCORE_MAX = 24;

    /** One burst of loss proves nothing: a mismatch takes at least four rounds. */
    private static final int ROUND_SCORE_MAX = 6;

    /** A path that still delivers this much may be losing frames because it is full. */
    private static final double BUSY_BYTES_PER_SECOND = 64_000;

    private static final double SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Loss from before a pause of this length is forgotten. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private long score;
    private long sent;
    private long lost;

    /** Takes a round; returns the evidence in words if it completes a mismatch. */
    Optional<String> take(Round round) {
        boolean isBusy =
                round.bytesDelivered() * SECOND_NANOS >= BUSY_BYTES_PER_SECOND * round.nanos();
        long points = 2 * round.lost() - (round.sent() - round.lost());
        if (isBusy || round.heartbeatsLost() > 0 || round.lost() < 0 || score + points <= 0) {
            reset();
            return Optional.empty();
        }
        if (round.nanos() > PAUSE_NANOS) {
            reset();
        }
        score = Math.max(0, score + Math.min(points, ROUND_SCORE_MAX));
        sent += round.sent();
        lost += round.lost();
        if (score < SCORE_MAX) {
            return Optional.empty();
        }
        String evidence = "heartbeats arrive, but " + lost + " of " + sent + " frames were lost";
        reset();
        return Optional.of(evidence);
    }

    /** Whether the last rounds point to a mismatch. */
    boolean isSuspicious() {
        return score > 0;
    }

    private void reset() {
        score = 0;
        sent = 0;
        lost = 0;
    }
}
