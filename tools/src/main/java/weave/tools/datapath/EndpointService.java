package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import weave.core.policy.AddressPrefix;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.policy.ConnectionCounts;
import weave.kernel.policy.FlowBatch;
import weave.kernel.policy.Frontend;
import weave.kernel.policy.PathTraffic;
import weave.kernel.policy.PolicyEnforcer;
import weave.kernel.vxlan.BridgeBypass;
import weave.linux.LinuxException;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.host.SwitchPorts;
import weave.tools.support.metrics.MetricGroup;

/**
 * The endpoint programs, as network policy, service translation, flows and the bypass share them.
 * It reconciles {@link EndpointPrograms} when links, rules or services change. While the programs
 * are not needed it has no thread.
 */
public final class EndpointService implements Service {
    private static final Logger LOG = System.getLogger("weaved");
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final int THREAD_IDLE_SECONDS = 10;

    /** How long the control loop waits for the counters before it uses the last ones. */
    private static final int COUNTERS_TIMEOUT_MILLIS = 20;

    private static final PathTraffic NO_TRAFFIC = new PathTraffic(0, 0, 0);

    private final NodeBypass bypass;
    private final EndpointPrograms programs;
    private final List<Runnable> translationListeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final ConnectionTableMonitor table;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1,
                    Thread.ofPlatform().daemon().name("weaved-endpoints").factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    private volatile boolean hasBegun;
    private volatile Optional<String> trouble = Optional.empty();
    private volatile PathTraffic traffic = NO_TRAFFIC;

    // Guarded by this.
    private LinkWatch linkWatch;
    private Future<?> timer;
    private Future<?> upkeep;
    private boolean isClosed;

    EndpointService(DatapathConfig config, NodeBypass bypass) {
        this.bypass = bypass;
        programs = new EndpointPrograms(config, bypass);
        table =
                new ConnectionTableMonitor(
                        config.node().timeScale(), System::nanoTime, EndpointService::portName);
        thread.setKeepAliveTime(THREAD_IDLE_SECONDS, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
        thread.setRemoveOnCancelPolicy(true);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        bypass.state().onChange(this::rulesChanged);
    }

    /**
     * Opens the enforcer for network policy, before {@link #begin}. The caller guards the
     * containers' ports; this service closes it.
     *
     * @param hasPolicies whether the caller has written its first policies; must not block
     * @throws LinuxException if the kernel refuses the programs
     */
    public PolicyEnforcer openWithPolicy(BooleanSupplier hasPolicies) {
        PolicyEnforcer enforcer = programs.openWithPolicy(hasPolicies);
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
                schedule();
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
    private void scheduleUpkeep() {
        if (programs.areInUse() && upkeep == null) {
            upkeep =
                    thread.scheduleWithFixedDelay(
                            this::upkeep, 0, BridgeBypass.RENEWAL_SECONDS, TimeUnit.SECONDS);
        } else if (!programs.areInUse() && upkeep != null) {
            upkeep.cancel(false);
            upkeep = null;
            table.clear();
        }
    }

    private void upkeep() {
        try {
            programs.renewLease();
            programs.pressure()
                    .ifPresent(now -> table.update(now, programs::connectionsWhileRenewing));
        } catch (RuntimeException failure) {
            // Netfilter takes new connections until a renewal succeeds.
            LOG.log(Level.DEBUG, "cannot update the endpoint programs: {0}", failure.toString());
        }
    }

    private static String portName(int index) {
        try (Links links = new Links()) {
            return links.byIndex(index).map(Link::name).orElse(Integer.toString(index));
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
        Future<?> read = thread.submit(() -> traffic = programs.traffic().orElse(NO_TRAFFIC));
        try {
            read.get(COUNTERS_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.log(Level.DEBUG, "using the previous traffic counters: {0}", e.toString());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return traffic;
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
    public void begin() {
        hasBegun = true;
        reconcileOrRetry();
    }

    private void rulesChanged() {
        schedule();
        translationListeners.forEach(Runnable::run);
    }

    private void schedule() {
        if (hasBegun && isScheduled.compareAndSet(false, true)) {
            thread.execute(() -> {
                isScheduled.set(false);
                reconcileOrRetry();
            });
        }
    }

    private synchronized void reconcileOrRetry() {
        try {
            reconcile();
        } catch (RuntimeException failure) {
            Optional<String> reason =
                    Optional.of("cannot attach the endpoint programs: " + failure.getMessage());
            if (!reason.equals(trouble)) {
                Throwable trace = failure instanceof LinuxException ? null : failure;
                LOG.log(Level.WARNING, reason.get() + "; retrying", trace);
            }
            trouble = reason;
            repeatAfter(Optional.of(RETRY));
        }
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
            repeatAfter(programs.reconcile());
        } finally {
            scheduleUpkeep();
        }
        trouble = Optional.empty();
        if (!programs.followsLinks()) {
            stopLinkWatch();
        } else if (linkWatch == null || programs.followsAddresses() && !linkWatch.hasAddresses()) {
            stopLinkWatch();
            linkWatch = new LinkWatch(this::schedule, programs.followsAddresses());
            // Links may have changed since they were read.
            schedule();
        }
    }

    private void repeatAfter(Optional<Duration> delay) {
        if (timer != null) {
            timer.cancel(false);
        }
        timer =
                delay.map(d -> thread.schedule(this::schedule, d.toNanos(), TimeUnit.NANOSECONDS))
                        .orElse(null);
    }

    private void stopLinkWatch() {
        if (linkWatch != null) {
            linkWatch.close();
            linkWatch = null;
        }
    }

    @Override
    public Optional<String> trouble() {
        return trouble;
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(
                new BypassMetrics(() -> bypass.state().mode(), this::traffic),
                new ConnectionTableMetrics(table::reading));
    }

    @Override
    public List<Finding> findings() {
        return table.findings();
    }

    /** The programs stay in the kernel. */
    @Override
    public synchronized void close() {
        isClosed = true;
        thread.shutdown();
        stopLinkWatch();
        if (programs.areInUse()) {
            bypass.removeGuard();
        }
        programs.close();
    }
}
