package weave.tools.discovery;

import java.time.Duration;
import java.util.List;

/** The validated flags of {@link DiscoveryOptions}. */
public final class DiscoverySettings {
    private final List<PeerSource> sources;
    private final Duration interval;

    DiscoverySettings(List<PeerSource> sources, Duration interval) {
        this.sources = List.copyOf(sources);
        this.interval = interval;
    }

    /** At least one, and at most one for each flag. */
    List<PeerSource> sources() {
        return sources;
    }

    Duration interval() {
        return interval;
    }
}
