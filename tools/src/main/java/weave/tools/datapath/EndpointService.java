package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.kernel.attach.ProgramKeeper;
import weave.kernel.endpoint.ConnectionCounts;
import weave.kernel.endpoint.FlowBatch;
import weave.kernel.endpoint.PolicyEnforcer;
import weave.kernel.endpoint.maps.Frontend;
import weave.kernel.endpoint.maps.PathTraffic;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.vxlan.device.BridgeBypass;
import weave.linux.LinuxException;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.host.SwitchPorts;
import weave.tools.host.monitor.HostMonitor;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * The endpoint programs, as network policy, service translation, flows and the bypass share them.
 * It reconciles {@link EndpointPrograms} when links, rules or services change, and runs the {@link
 * ProgramRepair}.
 */
public final class EndpointService implements Service {
    private static final Logger LOG = System.getLogger("weaved");
    private static final Duration RETRY = Duration.ofSeconds(5);

    /** How long the control loop waits for the counters before it uses the last ones. */
    private static final Duration COUNTERS_TIMEOUT = Duration.ofMillis(20);

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private static final PathTraffic NO_TRAFFIC = new PathTraffic(0, 0, 0);

    private final NodeBypass bypass;
    private final EndpointPrograms programs;
    private final List<Runnable> translationListeners = new CopyOnWriteArrayList<>();
    private final ConnectionTableMonitor table;
    private final Task reconciler =
            new Task("endpoint programs", this::reconcile)
                    .failsWith("cannot attach the endpoint programs")
                    .backoff(RETRY, RETRY);

    /** Netfilter takes new connections until a renewal succeeds. */
    private final Task upkeep = new Task("connection table", this::upkeep).quiet();

    private final Task counters = new Task("bypass counters", this::readCounters).quiet();

    private final ProgramFaults faults;
    private final Task repair;
    private volatile PathTraffic traffic = NO_TRAFFIC;

    // Guarded by this.
    private boolean isClosed;

    EndpointService(
            HostMonitor host, DatapathConfig config, NodeBypass bypass, ProgramKeeper keeper) {
        this.bypass = bypass;
        programs = new EndpointPrograms(host, config, bypass, keeper);
        table =
                new ConnectionTableMonitor(
                        config.node().timeScale(),
                        System::nanoTime,
                        index ->
                                host.snapshot()
                                        .link(index)
                                        .map(Link::name)
                                        .orElse(Integer.toString(index)));
        faults = new ProgramFaults(programs::hasPolicy, System::nanoTime);
        int timeScale = config.node().timeScale();
        repair = new ProgramRepair(host, keeper, faults, timeScale, bypass::guardsChanged).task();
        host.onChange(reconciler::trigger);
        bypass.state().onChange(this::rulesChanged);
    }

    /**
     * Opens the enforcer for network policy, before {@link #begin}. The caller guards the
     * containers' ports; this service closes it.
     *
     * @param hasPolicies whether the caller has written its first policies; must not block
     * @param isExempt whether the guest at the port with this name may use any source
     * @throws LinuxException if the kernel refuses the programs
     */
    public PolicyEnforcer openWithPolicy(BooleanSupplier hasPolicies, Predicate<String> isExempt) {
        PolicyEnforcer enforcer = programs.openWithPolicy(hasPolicies, isExempt);
        bypass.keepRunning();
        return enforcer;
    }

    /**
     * Attaches this run's programs to the bridge. Call it after the first policies are written and
     * before the ports are guarded: their programs rely on it to recognise the host's traffic.
     *
     * @throws LinuxException if the kernel refuses
     */
    public void takeOverBridge() {
        programs.takeOverBridge();
    }

    /**
     * Sets the services, at any time; they are written before the first port is guarded. None is
     * translated while there is a {@link #translationObstacle}. May block.
     *
     * @throws LinuxException if the kernel refuses
     */
    public void services(List<Frontend> frontends) {
        try {
            programs.services(frontends);
        } finally {
            if (!programs.hasPolicy()) {
                reconciler.trigger();
            }
        }
    }

    /**
     * Sets the MAC addresses that translated connections follow. May block.
     *
     * @throws LinuxException if the kernel refuses
     */
    public void workloadMacs(Map<AddressPrefix, Long> macs) {
        programs.workloadMacs(macs);
    }

    /** Renews the lease and reads the table's counters, while the programs are in use. */
    private void upkeep() {
        if (programs.areInUse()) {
            upkeep.triggerAfter(Duration.ofSeconds(BridgeBypass.RENEWAL_SECONDS));
            programs.renewLease();
            programs.pressure()
                    .ifPresent(now -> table.update(now, programs::connectionsWhileRenewing));
        } else {
            table.clear();
        }
    }

    /**
     * Keeps the rules watched even on an idle host.
     *
     * @param listener runs when the {@link #translationObstacle} may have changed; must not block
     */
    public void watchTranslation(Runnable listener) {
        translationListeners.add(listener);
        bypass.keepRunning();
    }

    /** Why service addresses may not be translated; "" if they may. Does not block. */
    public String translationObstacle() {
        return bypass.state().translationObstacle();
    }

    /**
     * Adds the stage that counts flows. Call it before {@link #openWithPolicy} and {@link #begin}.
     */
    public void enableFlows() {
        programs.enableFlows();
    }

    /** Why no flows are counted; empty if they are. Does not block. */
    public Optional<String> flowObstacle() {
        return programs.flowObstacle();
    }

    /** The flows since the previous call. May block. */
    public FlowBatch drainFlows() {
        return programs.drainFlows();
    }

    /** Reads the whole connection table; empty while the programs are not in use. */
    public Optional<ConnectionCounts> connections() {
        Optional<ConnectionCounts> counts = programs.connections();
        counts.ifPresent(table::counted);
        return counts;
    }

    /** The connection table's occupancy in one line; empty while the programs are not in use. */
    Optional<String> tableStatus() {
        return table.status();
    }

    /** The traffic on each path; zero while the programs are not in use. For the control loop. */
    public PathTraffic traffic() {
        if (!programs.areInUse()) {
            return NO_TRAFFIC;
        }
        counters.runAndWait(COUNTERS_TIMEOUT);
        return traffic;
    }

    private void readCounters() {
        traffic = programs.traffic().orElse(NO_TRAFFIC);
    }

    /** Wraps the switch so that, without policy, a port's first connection is tracked too. */
    public SwitchPorts tracking(SwitchPorts ports) {
        return new SwitchPorts() {
            @Override
            public void add(Links links, Link port, Link to, boolean hairpin, String who) {
                try {
                    programs.guardNew(port);
                } catch (LinuxException refused) {
                    // The port uses the bridge until a reconciliation succeeds.
                    LOG.log(Level.DEBUG, "cannot track a new port: {0}", refused.getMessage());
                }
                ports.add(links, port, to, hairpin, who);
            }

            @Override
            public boolean isReady(Link port) {
                return ports.isReady(port);
            }
        };
    }

    @Override
    public String name() {
        return "endpoints";
    }

    @Override
    public void begin(Scheduler scheduler) {
        List.of(reconciler, repair, upkeep, counters).forEach(scheduler::add);
        reconciler.runAndWait(START_TIMEOUT);
    }

    private void rulesChanged() {
        reconciler.trigger();
        translationListeners.forEach(Runnable::run);
    }

    /**
     * Attaches all missing programs now.
     *
     * @throws LinuxException if the kernel refuses; the call may then be repeated
     */
    public synchronized void reconcile() {
        if (isClosed) {
            return;
        }
        try {
            programs.reconcile().ifPresent(reconciler::triggerAfter);
        } finally {
            upkeep.trigger();
        }
    }

    @Override
    public Optional<String> trouble() {
        return reconciler.trouble().or(repair::trouble);
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(
                new BypassMetrics(() -> bypass.state().mode(), this::traffic),
                new ConnectionTableMetrics(table::reading));
    }

    @Override
    public List<Finding> findings() {
        return Stream.concat(faults.findings().stream(), table.findings().stream()).toList();
    }

    /** The programs stay in the kernel. */
    @Override
    public synchronized void close() {
        isClosed = true;
        List.of(reconciler, repair, upkeep, counters).forEach(Task::cancel);
        if (programs.areInUse()) {
            bypass.removeGuard();
        }
        programs.close();
    }
}
