package weave.tools.cli.capture;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Who has which MAC address. The daemon is asked when somebody new speaks, though not more often
 * than every now and then, and again after a while, as containers move.
 */
public final class Directory {
    private static final long PAUSE_NANOS = Duration.ofMillis(200).toNanos();
    private static final long AGE_MAX_NANOS = Duration.ofSeconds(30).toNanos();

    private final Source source;
    private Map<Long, Owner> owners = new HashMap<>();
    private final Set<Long> unknown = new HashSet<>();
    private long askedNanos;
    private boolean isAsked;

    /**
     * Somebody with a MAC address.
     *
     * @param peer the name of the host where he is
     */
    public record Owner(String peer, Sender sender) {}

    /** Tells of everybody, by MAC address. */
    @FunctionalInterface
    public interface Source {
        Map<Long, Owner> ask() throws IOException;
    }

    public Directory(Source source) {
        this.source = source;
    }

    /** {@code null} if the daemon does not know, or was asked only a moment ago. */
    Owner find(long mac) {
        return find(mac, false);
    }

    /** {@code null} if the daemon does not know; waits until it can be asked again. */
    Owner require(long mac) {
        return find(mac, true);
    }

    private Owner find(long mac, boolean isRequired) {
        long age = System.nanoTime() - askedNanos;
        boolean isNews = !owners.containsKey(mac) && !unknown.contains(mac);
        if (isAsked && isNews && isRequired && age < PAUSE_NANOS) {
            pause(PAUSE_NANOS - age);
            age = PAUSE_NANOS;
        }
        if (!isAsked || age > AGE_MAX_NANOS || isNews && age >= PAUSE_NANOS) {
            ask();
            if (!owners.containsKey(mac)) {
                // Not again for each of his frames.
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

    private void ask() {
        isAsked = true;
        unknown.clear();
        try {
            owners = source.ask();
        } catch (IOException away) {
            // While the daemon is away, what it said last is still true.
        }
        askedNanos = System.nanoTime();
    }
}
