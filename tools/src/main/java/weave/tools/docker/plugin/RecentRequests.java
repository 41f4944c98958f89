package weave.tools.docker.plugin;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * When Docker last requested a pool, an address or a veth pair from the drivers. Docker's API lists
 * those only some time later. Thread-safe.
 */
final class RecentRequests {
    /** The longest period that callers ask about. */
    static final Duration RETENTION = Duration.ofMinutes(1);

    private final LongSupplier clockNanos;
    private final Map<String, Long> requestedNanos = new HashMap<>();

    RecentRequests(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    long nowNanos() {
        return clockNanos.getAsLong();
    }

    synchronized void add(String resource) {
        long now = nowNanos();
        // Twice as long, for a caller whose period began before a slow request to Docker.
        requestedNanos.values().removeIf(time -> now - time > 2 * RETENTION.toNanos());
        requestedNanos.put(resource, now);
    }

    synchronized void remove(String resource) {
        requestedNanos.remove(resource);
    }

    boolean contains(String resource) {
        return isRequestedSince(resource, nowNanos() - RETENTION.toNanos());
    }

    /**
     * Releases a resource unless it was requested since a time; a new request waits meanwhile.
     *
     * @return whether it was released
     */
    synchronized boolean releaseIfOlder(String resource, long sinceNanos, Runnable release) {
        boolean isOlder = !isRequestedSince(resource, sinceNanos);
        if (isOlder) {
            release.run();
            requestedNanos.remove(resource);
        }
        return isOlder;
    }

    private synchronized boolean isRequestedSince(String resource, long sinceNanos) {
        Long time = requestedNanos.get(resource);
        return time != null && time - sinceNanos >= 0;
    }
}
