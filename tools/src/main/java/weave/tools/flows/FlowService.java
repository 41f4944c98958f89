package weave.tools.flows;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.Service;
import weave.tools.datapath.EndpointService;
import weave.tools.flows.model.FlowCounts;
import weave.tools.policy.PolicyService;
import weave.tools.policy.report.LearnedNames;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadListener;
import weave.tools.workload.registry.WorkloadRegistry;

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

    private static final String PATH = "/flows";
    static final Duration INTERVAL = Duration.ofSeconds(5);

    /**
     * While workloads keep changing, the pause after a recording is this multiple of its duration.
     */
    private static final int PAUSE_FACTOR = 20;

    private static final Duration PAUSE_MAX = Duration.ofMillis(500);

    private final FlowSettings settings;
    private final FlowMetrics metrics = new FlowMetrics();
    private final FlowRecorder recorder;
    private final MeshFlows queries;
    private final Task recording;
    private final WorkloadRegistry registry;

    /**
     * The services that flows are read from.
     *
     * @param policy empty without network policy
     * @param lostHosts the nicknames of the hosts that have taken flows along; for the control loop
     */
    public record Inputs(
            EndpointService endpoints,
            WorkloadRegistry registry,
            EndDirectory directory,
            Optional<PolicyService> policy,
            Supplier<List<String>> lostHosts) {}

    /**
     * @param mesh has not started yet
     */
    public FlowService(
            FlowSettings settings,
            String nickname,
            MeshRouter mesh,
            ControlLoop loop,
            Scheduler scheduler,
            Inputs inputs) {
        this.settings = settings;
        this.registry = inputs.registry();
        var sources =
                new FlowRecorder.Sources(
                        inputs.endpoints()::drainFlows,
                        registry::snapshot,
                        inputs.directory(),
                        () -> inputs.policy().map(PolicyService::state),
                        inputs.policy().map(PolicyService::learnedNames).orElse(LearnedNames.NONE));
        this.recorder = new FlowRecorder(nickname, sources, this::count);
        this.recording =
                new Task(NAME, recorder::record)
                        .every(INTERVAL)
                        .pause(Duration.ZERO, PAUSE_FACTOR, PAUSE_MAX)
                        .failsWith("cannot record flows");
        this.queries = new MeshFlows(nickname, mesh, loop, recorder, inputs, scheduler.serial());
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
    public void begin(Scheduler scheduler) {
        registry.addListener(this);
        if (settings.isOn()) {
            scheduler.add(recording);
        }
    }

    @Override
    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
        after.or(() -> before).filter(_ -> settings.isOn()).ifPresent(recorder::remember);
        recording.trigger();
    }

    @Override
    public void remoteChanged() {
        recording.trigger();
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
        return recording.trouble();
    }

    /** The kernel keeps counting, and the next daemon reads those counts. */
    @Override
    public void close() {
        recording.cancel();
    }
}
