package weave.tools.discovery;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import weave.gossip.store.StateStore;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;

/** Polls each peer source on a thread of its own, and gives the mesh the union of their lists. */
public final class DiscoveryService implements Service {
    public static final String NAME = "discovery";

    /** A new host is useless until it has a list, so it retries sooner. */
    private static final Duration FIRST_RETRY = Duration.ofSeconds(5);

    private static final Duration CLOSE_WAIT = Duration.ofMillis(200);

    private final DiscoverySettings settings;
    private final Consumer<List<String>> mesh;
    private final Executor loop;
    private final List<PolledSource> sources;
    private final List<Thread> threads;

    /** On the control loop only. */
    private boolean haveAllAnswered;

    /**
     * @param mesh receives all listed peers after each poll, on the loop
     */
    public DiscoveryService(
            DiscoverySettings settings,
            Consumer<List<String>> mesh,
            Executor loop,
            StateStore store) {
        this.settings = settings;
        this.mesh = mesh;
        this.loop = loop;
        this.sources = settings.sources().stream().map(s -> new PolledSource(s, store)).toList();
        // The system's resolver would pin the carrier of a virtual thread.
        Thread.Builder builder = Thread.ofPlatform().daemon().name("weaved-discovery");
        this.threads = sources.stream().map(s -> builder.unstarted(() -> follow(s))).toList();
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void begin() {
        loop.execute(this::publish);
        threads.forEach(Thread::start);
    }

    /** Whether the mesh has a list from every source, perhaps a saved one. On the control loop. */
    public boolean haveAllAnswered() {
        return haveAllAnswered;
    }

    DiscoverySettings settings() {
        return settings;
    }

    /** Whether every list comes from a recent poll that succeeded. On the control loop. */
    boolean isCurrent() {
        Duration age = settings.interval().plus(CommandSource.TIMEOUT);
        return haveAllAnswered && sources.stream().allMatch(one -> one.hasAnsweredWithin(age));
    }

    private void follow(PolledSource source) {
        Duration interval = settings.interval();
        Duration retry = Collections.min(List.of(interval, FIRST_RETRY));
        try {
            while (true) {
                source.poll();
                loop.execute(this::publish);
                Thread.sleep(source.peers().isEmpty() ? retry : interval);
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    private void publish() {
        List<List<String>> lists = sources.stream().map(PolledSource::peers).toList();
        mesh.accept(lists.stream().flatMap(List::stream).distinct().toList());
        haveAllAnswered = lists.stream().noneMatch(List::isEmpty);
    }

    @Override
    public List<Finding> findings() {
        return sources.stream().flatMap(source -> source.finding().stream()).toList();
    }

    /** Waits briefly, so that a running command is killed before the daemon exits. */
    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        try {
            for (Thread thread : threads) {
                thread.join(CLOSE_WAIT.toMillis());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
