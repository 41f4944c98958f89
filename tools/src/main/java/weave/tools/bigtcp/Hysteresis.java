package weave.tools.bigtcp;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Lowers the containers' limits at once, and raises them only after the paths have allowed it for a
 * while. That time doubles with each fall-back that follows soon. Used by one thread.
 */
final class Hysteresis {
    static final Duration FIRST_DELAY = Duration.ofSeconds(3);
    static final Duration DELAY_AFTER_FALL_BACK = Duration.ofSeconds(10);
    static final Duration DELAY_MAX = Duration.ofMinutes(5);

    private GsoSizes current;
    private long delayNanos = FIRST_DELAY.toNanos();
    private OptionalLong allowedSince = OptionalLong.empty();
    private OptionalLong loweredAt = OptionalLong.empty();

    Hysteresis(GsoSizes current) {
        this.current = current;
    }

    /** Returns the limits that containers are to have now. */
    GsoSizes follow(GsoSizes allowed, long nowNanos) {
        if (!current.min(allowed).equals(current)) {
            lower(allowed, nowNanos);
        }
        if (current.equals(allowed)) {
            allowedSince = OptionalLong.empty();
        } else if (allowedSince.isEmpty()) {
            allowedSince = OptionalLong.of(nowNanos);
        } else if (!remaining(nowNanos).isPositive()) {
            current = allowed;
            allowedSince = OptionalLong.empty();
        }
        return current;
    }

    private void lower(GsoSizes allowed, long nowNanos) {
        boolean isRepeated =
                loweredAt.isPresent() && nowNanos - loweredAt.getAsLong() < 2 * DELAY_MAX.toNanos();
        delayNanos =
                isRepeated
                        ? Math.min(2 * delayNanos, DELAY_MAX.toNanos())
                        : DELAY_AFTER_FALL_BACK.toNanos();
        loweredAt = OptionalLong.of(nowNanos);
        allowedSince = OptionalLong.empty();
        current = current.min(allowed);
    }

    GsoSizes current() {
        return current;
    }

    /** The time until a pending raise; zero if none is pending. */
    Duration remaining(long nowNanos) {
        return allowedSince.isEmpty()
                ? Duration.ZERO
                : Duration.ofNanos(Math.max(0, allowedSince.getAsLong() + delayNanos - nowNanos));
    }
}
