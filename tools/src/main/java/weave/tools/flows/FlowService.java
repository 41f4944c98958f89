package weave.tools.flows;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.Service;
import weave.tools.datapath.EndpointService;
import weave.tools.flows.model.FlowCounts;
import weave.tools.policy.PolicyService;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.workload.Workload;
import weave.tools.workload.WorkloadListener;
import weave.tools.workload.WorkloadRegistry;

/**
 * Records flows every 5 s and whenever workloads change, and serves them.
 *
 * <pre>
 *   endpoint programs ─▶ FlowRecorder ─▶ FlowHistory ─▶ FlowSelection ─┬─▶ FlowMerger ─▶ GET /flows
 *                                               other hosts, on demand ─┘
 * </pre>
 */
public final class FlowService implements Service, WorkloadListener {
    public static final String NAME = "flows";

    private static final Logger LOG = System.getLogger("weaved.flows");
    private static final String PATH = "/flows";
    private static final int INTERVAL_SECONDS = 5;

    /**
     * While workloads keep changing, the pause after a recording is this multiple of its duration.
     */
    private static final int PAUSE_FACTOR = 20;

    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private final FlowSettings settings;
    private final FlowMetrics metrics = new FlowMetrics();
    private final FlowRecorder recorder;
    private final MeshFlows queries;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1,
                    Thread.ofPlatform().daemon().name("weaved-flows").factory(),
                    new ThreadPoolExecutor.DiscardPolicy());
    private final WorkloadRegistry registry;

    private volatile long pauseEndNanos = System.nanoTime();
    private volatile Optional<String> trouble = Optional.empty();

    /**
     * The services that flows are read from.
     *
     * @param policy empty without network policy
     */
    public record Inputs(
            EndpointService endpoints,
            WorkloadRegistry registry,
            EndDirectory directory,
            Optional<PolicyService> policy) {}

    /**
     * @param mesh has not started yet
     */
    public FlowService(
            FlowSettings settings,
            String nickname,
            MeshRouter mesh,
            ControlLoop loop,
            Inputs inputs) {
        this.settings = settings;
        this.registry = inputs.registry();
        var sources =
                new FlowRecorder.Sources(
                        inputs.endpoints()::drainFlows,
                        registry::snapshot,
                        inputs.directory(),
                        () -> inputs.policy().map(PolicyService::state));
        this.recorder = new FlowRecorder(nickname, sources, this::count);
        this.queries =
                new MeshFlows(
                        nickname, mesh, loop, recorder, inputs.endpoints()::flowObstacle, thread);
    }

    private void count(FlowKey key, FlowCounts counts) {
        // The destination counts the ingress of a forwarded connection.
        if (settings.hasMetrics() && key.forwardedTo().isEmpty()) {
            metrics.add(
                    key.source().end(),
                    key.destination().end(),
                    key.isOutbound(),
                    key.isDenied(),
                    counts);
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void begin() {
        registry.addListener(this);
        if (settings.isOn()) {
            var _ =
                    thread.scheduleWithFixedDelay(
                            this::record, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    @Override
    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
        after.or(() -> before).filter(_ -> settings.isOn()).ifPresent(recorder::remember);
        recordSoon();
    }

    @Override
    public void remoteChanged() {
        queries.observePeers();
        recordSoon();
    }

    private void recordSoon() {
        if (settings.isOn() && isScheduled.compareAndSet(false, true)) {
            var _ =
                    thread.schedule(
                            () -> {
                                isScheduled.set(false);
                                record();
                            },
                            pauseEndNanos - System.nanoTime(),
                            TimeUnit.NANOSECONDS);
        }
    }

    private void record() {
        long began = System.nanoTime();
        try {
            recorder.record();
            trouble = Optional.empty();
        } catch (RuntimeException failure) {
            if (trouble.isEmpty()) {
                LOG.log(Level.WARNING, "cannot record flows; retrying", failure);
            }
            trouble = Optional.of("cannot record flows: " + failure.getMessage());
        }
        long ended = System.nanoTime();
        pauseEndNanos = ended + Math.min(PAUSE_FACTOR * (ended - began), PAUSE_NANOS_MAX);
    }

    @Override
    public void addPages(Routes routes) {
        routes.add("GET", PATH, queries::serve);
    }

    @Override
    public void addSocketRoutes(Routes routes) {
        if (!routes.has("GET", PATH)) {
            addPages(routes);
        }
    }

    @Override
    public List<MetricGroup> metrics() {
        return settings.hasMetrics() ? List.of(metrics) : List.of();
    }

    @Override
    public Optional<String> trouble() {
        return trouble;
    }

    /** The kernel keeps counting, and the next daemon reads those counts. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
