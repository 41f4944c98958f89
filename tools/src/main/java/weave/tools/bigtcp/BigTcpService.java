package weave.tools.bigtcp;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import weave.core.fastdp.KernelDatapath;
import weave.core.peer.PeerName;
import weave.gossip.mesh.Cancellable;
import weave.gossip.store.StateStore;
import weave.kernel.uplink.LinkOffloads;
import weave.kernel.vxlan.BigTcpSupport;
import weave.kernel.vxlan.VxlanDatapath;
import weave.tools.bigtcp.BigTcpOptions.Mode;
import weave.tools.bigtcp.LimitReconciler.Outcome;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.daemon.report.Report;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/** Runs the {@link LimitReconciler} when links or paths change, and reports its outcome. */
public final class BigTcpService implements Service {
    public static final String NAME = "big-tcp";

    private static final Logger LOG = System.getLogger("weaved.fastdp");

    /** Finding a new container's namespace reads /proc, and many may start at once. */
    private static final int PAUSE_FACTOR = 4;

    private final Mode mode;
    private final HostState host;
    private final Optional<BigTcpSupport> vxlan;
    private final Function<PeerName, String> names;
    private final LimitReconciler reconciler;
    private final Task task =
            new Task("big tcp", this::reconcile)
                    .pause(Duration.ZERO, PAUSE_FACTOR, Duration.ofSeconds(1))
                    .backoff(Duration.ofSeconds(1), Duration.ofMinutes(5))
                    .failsWith("cannot set the GSO limits for BIG TCP");
    private Cancellable subscription = () -> {};
    private volatile Outcome outcome =
            new Outcome(GsoSizes.DEFAULT, Allowance.STARTING, false, true, Optional.empty());

    /**
     * @param names gives a peer's name for status; called on the control loop
     */
    public BigTcpService(
            Mode mode,
            NodeConfig node,
            HostState host,
            Optional<KernelDatapath> kernel,
            StateStore store,
            Function<PeerName, String> names) {
        this.mode = mode;
        this.host = host;
        this.names = names;
        vxlan =
                kernel.filter(VxlanDatapath.class::isInstance)
                        .map(own -> ((VxlanDatapath) own).bigTcp());
        reconciler = new LimitReconciler(mode, node, vxlan, store);
    }

    /**
     * Restores the limits of the uplinks that the daemon with this state has raised.
     *
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public static void restoreUplinks(StateStore store, HostSnapshot host) {
        try (LinkOffloads kernel = new LinkOffloads()) {
            var _ = new RaisedLimits(store).restoreUplinks(kernel, host);
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void begin(Scheduler scheduler) {
        scheduler.add(task);
        if (mode != Mode.OFF && vxlan.isPresent()) {
            subscription = host.onChange(task::trigger);
            vxlan.get().neighbourPaths().onChange(task::trigger);
        }
        task.trigger();
    }

    private void reconcile() throws IOException {
        Outcome next = reconciler.run(host.snapshot(), System.nanoTime());
        if (!next.sizes().equals(outcome.sizes())) {
            LOG.log(Level.INFO, "BIG TCP: " + describe(next, PeerName::toString));
        }
        outcome = next;
        next.next().ifPresent(task::triggerAfter);
        if (!next.isComplete()) {
            task.retryLater();
        }
    }

    /** One line for status. Called on the control loop. */
    public String status() {
        return describe(outcome, names);
    }

    private static String describe(Outcome outcome, Function<PeerName, String> names) {
        if (outcome.sizes().isRaised()) {
            return "on, up to " + outcome.sizes();
        }
        Allowance allowance = outcome.allowance();
        return allowance.sizes().isRaised()
                ? "off: waiting for the paths to stay stable"
                : "off: " + obstacle(allowance, names);
    }

    private static String obstacle(Allowance allowance, Function<PeerName, String> names) {
        return allowance.peer().map(peer -> "peer " + names.apply(peer) + " ").orElse("")
                + allowance.obstacle();
    }

    @Override
    public Report addTo(Report report) {
        return report.with(section());
    }

    private BigTcpReport section() {
        Outcome now = outcome;
        boolean isWanted = mode == Mode.ON || now.isUplinkRaised() || now.sizes().isRaised();
        return new BigTcpReport(
                describe(now, names),
                now.sizes().ipv4(),
                now.sizes().ipv6(),
                now.isPending(),
                isWanted);
    }

    @Override
    public Optional<String> trouble() {
        return task.trouble();
    }

    @Override
    public List<Finding> findings() {
        Allowance allowance = outcome.allowance();
        if (mode != Mode.ON || (vxlan.isPresent() && allowance.peer().isEmpty())) {
            return List.of();
        }
        return List.of(
                Finding.warn(
                        Reasons.BIG_TCP_UNAVAILABLE,
                        "--big-tcp",
                        "BIG TCP is off: " + obstacle(allowance, names),
                        "remove the cause, or set --big-tcp=auto"));
    }

    @Override
    public List<MetricGroup> metrics() {
        return vxlan.stream()
                .<MetricGroup>map(own -> new BigTcpMetrics(this::section, own::packetsSent))
                .toList();
    }

    @Override
    public void close() {
        subscription.cancel();
        task.close();
        reconciler.close();
    }
}
