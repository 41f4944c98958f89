package weave.tools.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The validated flags of {@link DiscoveryOptions}. */
public final class DiscoverySettings {
    private final List<PeerSource> sources;
    private final Duration interval;
    private final Optional<Duration> reclaimAfter;

    DiscoverySettings(
            List<PeerSource> sources, Duration interval, Optional<Duration> reclaimAfter) {
        this.sources = List.copyOf(sources);
        this.interval = interval;
        this.reclaimAfter = reclaimAfter;
    }

    /** At least one, and at most one for each flag. */
    List<PeerSource> sources() {
        return sources;
    }

    Duration interval() {
        return interval;
    }

    Optional<Duration> reclaimAfter() {
        return reclaimAfter;
    }
}
