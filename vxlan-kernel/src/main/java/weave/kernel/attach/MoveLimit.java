package weave.kernel.attach;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** A token bucket that ends a contest with another program for the first place at a hook. */
final class MoveLimit {
    static final int BURST = 5;
    static final Duration REFILL = Duration.ofMinutes(1);

    private final LongSupplier nanoTime;

    /** When the bucket is full again. */
    private long fullNanos;

    MoveLimit(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        fullNanos = nanoTime.getAsLong();
    }

    /**
     * Runs a move, if the limit allows one. Only a move that succeeds takes a token.
     *
     * @param move returns why it has failed
     * @return why the program has not moved
     */
    Optional<String> attempt(Supplier<Optional<String>> move) {
        long now = nanoTime.getAsLong();
        long debt = Math.max(0, fullNanos - now);
        if (debt > (BURST - 1) * REFILL.toNanos()) {
            return Optional.of("it keeps taking the first place");
        }
        Optional<String> obstacle = move.get();
        if (obstacle.isEmpty()) {
            fullNanos = now + debt + REFILL.toNanos();
        }
        return obstacle;
    }
}
