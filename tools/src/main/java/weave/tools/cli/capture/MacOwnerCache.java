package weave.tools.cli.capture;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Caches the owners of MAC addresses. An unknown address triggers a rate-limited query to the
 * daemon, and the cache is also refreshed periodically because containers move.
 */
public final class MacOwnerCache {
    private static final long QUERY_INTERVAL_NANOS = Duration.ofMillis(200).toNanos();
    private static final long AGE_MAX_NANOS = Duration.ofSeconds(30).toNanos();

    private final Source source;
    private Map<Long, Owner> owners = new HashMap<>();
    private final Set<Long> unknown = new HashSet<>();
    private long refreshedNanos;
    private boolean isLoaded;

    /**
     * The container or host that has a MAC address.
     *
     * @param peer the peer name of its host
     */
    public record Owner(String peer, SenderLabel sender) {}

    /** Fetches all owners, by MAC address. */
    @FunctionalInterface
    public interface Source {
        Map<Long, Owner> fetch() throws IOException;
    }

    public MacOwnerCache(Source source) {
        this.source = source;
    }

    /** Returns {@code null} if the address is unknown or the rate limit prevents a query. */
    Owner find(long mac) {
        return find(mac, false);
    }

    /** Like {@link #find(long)}, but waits for the rate limit instead of skipping the query. */
    Owner require(long mac) {
        return find(mac, true);
    }

    private Owner find(long mac, boolean isRequired) {
        long age = System.nanoTime() - refreshedNanos;
        boolean isMiss = !owners.containsKey(mac) && !unknown.contains(mac);
        if (isLoaded && isMiss && isRequired && age < QUERY_INTERVAL_NANOS) {
            pause(QUERY_INTERVAL_NANOS - age);
            age = QUERY_INTERVAL_NANOS;
        }
        if (!isLoaded || age > AGE_MAX_NANOS || isMiss && age >= QUERY_INTERVAL_NANOS) {
            refresh();
            if (!owners.containsKey(mac)) {
                // Cache the miss, or each frame from this address would cause a query.
                unknown.add(mac);
            }
        }
        return owners.get(mac);
    }

    private static void pause(long nanos) {
        try {
            Thread.sleep(Duration.ofNanos(nanos));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void refresh() {
        isLoaded = true;
        unknown.clear();
        try {
            owners = source.fetch();
        } catch (IOException unavailable) {
            // Keep the previous entries while the daemon is unavailable.
        }
        refreshedNanos = System.nanoTime();
    }
}
