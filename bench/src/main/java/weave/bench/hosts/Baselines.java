package weave.bench.hosts;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import weave.bench.hosts.agent.HostCounters;
import weave.bench.lab.Namespace;

/**
 * Measures both hosts while the benchmark sends nothing. The baseline after one measurement also
 * serves as that before the next.
 */
final class Baselines {
    private static final Duration AGE_MAX = Duration.ofMillis(500);
    private static final int ATTEMPTS = 8;

    /** Less traffic, in Gbit/s, is not worth waiting for. */
    private static final double TRAFFIC_MIN = 0.001;

    record Baseline(Activity client, Activity server) {
        double gigabits() {
            return Math.max(client.gigabits(), server.gigabits());
        }
    }

    private final HostPair pair;
    private Baseline last;
    private long lastNanos;

    Baselines(HostPair pair) {
        this.pair = pair;
    }

    Baseline before() {
        boolean isFresh = last != null && System.nanoTime() - lastNanos < AGE_MAX.toNanos();
        return isFresh ? last : measure();
    }

    /** Waits for the path's queues to drain, as long as there is more traffic than before. */
    Baseline after() {
        double earlier = last.gigabits();
        Baseline now = measure();
        for (int i = 1; i < ATTEMPTS && now.gigabits() > 2 * earlier + TRAFFIC_MIN; i++) {
            now = measure();
        }
        return now;
    }

    private Baseline measure() {
        FutureTask<List<HostCounters>> ofServer =
                Namespace.OWN.begin("baseline", pair.server()::baseline);
        List<HostCounters> ofClient;
        List<HostCounters> remote;
        try {
            ofClient = pair.client().baseline();
        } finally {
            // The session allows one request at a time.
            remote = Namespace.await(ofServer);
        }
        last = new Baseline(Activity.of(ofClient, remote), Activity.of(remote, ofClient));
        lastNanos = System.nanoTime();
        return last;
    }
}
