package weave.tools.workload;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.gossip.store.StateStore;
import weave.linux.LinuxException;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.daemon.report.Report;
import weave.tools.host.BridgeType;
import weave.tools.host.BridgeWatch;
import weave.tools.host.firewall.Firewall;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.MetricsRoutes;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.addressing.NameRegistry;
import weave.tools.workload.registry.ContainerRuntime;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadListener;
import weave.tools.workload.registry.WorkloadRegistry;

/** What the daemon does on its host beside moving frames: containers, exposed addresses, rules. */
public final class AttachService implements Service {
    private static final Logger LOG = System.getLogger("weaved.host");

    /** The longest that the start waits for running containers to be identified. */
    private static final Duration NOTING_MAX = Duration.ofSeconds(10);

    private final String bridge;
    private final BridgeType type;
    private final Firewall firewall;
    private final AttachmentTracker tracker;
    private final Attacher attacher;
    private final LocalInterfaces interfaces;
    private final Exposures exposures;
    private final ResolverSetup resolver;
    private final Optional<BridgeWatch> bridgeWatch;
    private final HostState host;
    private final WorkloadRegistry registry;
    private final PortReconciler ports;
    private final Runnable followRuntime;
    private final Task adoption = new Task("attachments at start", this::adopt).untilSuccess();
    private final Task reexposer =
            new Task("saved exposures", this::reexpose)
                    .backoff(PortReconciler.RETRY, PortReconciler.RETRY)
                    .untilSuccess();

    /**
     * @param showsCallers whether exposed addresses keep the source address of external clients
     */
    public AttachService(
            NodeConfig config,
            LocalSwitch target,
            Optional<BridgeWatch> bridgeWatch,
            boolean showsCallers,
            StateStore store,
            Optional<? extends ContainerRuntime> runtime,
            AddressPool pool,
            NameRegistry names,
            WorkloadRegistry registry,
            PortReconciler ports) {
        this.host = target.host();
        this.registry = registry;
        this.ports = ports;
        this.bridge = config.bridge();
        this.type = target.type();
        this.bridgeWatch = bridgeWatch;
        this.firewall = target.firewall();
        pool.ipv6().prefix().ifPresent(_ -> firewall.enableIpv6());
        if (showsCallers) {
            firewall.showCallersTo(
                    () -> pool.twins().both(pool.own()).stream().map(Cidr::toString).toList());
        }
        ContainerFinder finder = new ContainerFinder(runtime.orElse(null));
        this.tracker = new AttachmentTracker(store, pool, registry);
        this.attacher =
                new Attacher(
                        bridge,
                        target.ports(),
                        target.mtu(),
                        finder,
                        pool,
                        tracker,
                        names,
                        registry);
        this.interfaces = new LocalInterfaces(bridge, registry, finder);
        this.exposures = new Exposures(target.host(), bridge, store, pool, firewall, names);
        this.resolver =
                new ResolverSetup(
                        attacher, exposures, new BridgeAddresses(host, bridge), pool, names);
        RuntimeReconciler reconciler = new RuntimeReconciler(registry, tracker);
        this.followRuntime = () -> runtime.ifPresent(one -> one.subscribe(reconciler));
    }

    @Override
    public String name() {
        return "containers";
    }

    /**
     * Takes over what the last run left. The addresses of running containers are safe even before
     * they are identified: the allocator starts with the host's inventory.
     */
    @Override
    public void begin(Scheduler scheduler) {
        long deadline = System.nanoTime() + NOTING_MAX.toNanos();
        guarded(exposures::restore);
        Task rules = firewall.begin(scheduler);
        ports.begin(scheduler);
        ports.watch(tracker::ports, HostSnapshot::link, tracker::portGone);
        ports.watch(registry::ports, HostSnapshot::link, registry::portRemoved);
        ports.add("port repair", () -> attacher.repair(host));
        ports.add("exposures", exposures::repair);
        scheduler.add(reexposer);
        scheduler.start(adoption);
        if (!adoption.awaitFirstRun(NOTING_MAX)) {
            LOG.log(Level.WARNING, "still identifying the running containers; continuing");
        }
        rules.awaitFirstRun(Duration.ofNanos(deadline - System.nanoTime()));
    }

    private void adopt() {
        guarded(() -> attacher.restore(host));
        guarded(exposures::reclaim);
        guarded(attacher::reclaim);
        reexposer.trigger();
        followRuntime.run();
        // CNI leaves it to the scan to save a new port.
        registry.addListener(
                new WorkloadListener() {
                    @Override
                    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
                        ports.changed();
                    }
                });
        ports.discover(registry::scanPorts);
    }

    /** A step of the start is not repeated, and its failure does not stop the next. */
    private static void guarded(Runnable work) {
        try {
            work.run();
        } catch (AttachException | LinuxException refused) {
            boolean isEnding = Thread.currentThread().isInterrupted();
            LOG.log(isEnding ? Level.DEBUG : Level.WARNING, refused.getMessage());
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "cannot take over the host's state", bug);
        }
    }

    /** Puts saved addresses back on the bridge, once it is sure that no other host has them. */
    private void reexpose() {
        exposures.reexpose();
        if (exposures.hasWithheld()) {
            reexposer.retryLater();
        }
    }

    @Override
    public void addNumbers(Routes routes) {
        List<MetricGroup> traffic = List.of(new ContainerMetrics(interfaces::containers));
        routes.add(
                "GET",
                ContainerMetrics.PATH,
                _ -> AttachRoutes.answer(() -> MetricsRoutes.page(traffic), ""));
    }

    @Override
    public void addRoutes(Routes routes) {
        AttachRoutes.addTo(routes, attacher, interfaces, exposures, resolver);
    }

    /** Who attaches containers. */
    public Attacher attacher() {
        return attacher;
    }

    /** The host's own addresses. */
    public Exposures exposures() {
        return exposures;
    }

    /** Whether somebody attached here, or the host itself, is called so or has such an address. */
    public boolean isHere(String place) {
        return interfaces.isHere(place);
    }

    @Override
    public Report addTo(Report report) {
        return report.with(
                new HostReport(
                        bridge,
                        type.text(),
                        tracker.present(),
                        exposures.list().stream().map(AttachService::report).toList(),
                        firewall.description()));
    }

    private static HostReport.Exposed report(Exposed one) {
        return new HostReport.Exposed(one.cidr().toString(), one.masqueraded(), one.names());
    }

    /** What cuts containers off. */
    @Override
    public Optional<String> trouble() {
        return bridgeWatch.flatMap(BridgeWatch::trouble);
    }

    @Override
    public List<Finding> findings() {
        Stream<Finding> ofHost = Stream.concat(missingRules().stream(), forwardingOff().stream());
        return Stream.concat(withheld().stream(), ofHost).toList();
    }

    private Optional<Finding> forwardingOff() {
        return firewall.forwardingTrouble()
                .map(why ->
                        Finding.warn(
                                Reasons.IPV6_FORWARDING_OFF,
                                "sysctl",
                                "containers cannot reach other IPv6 networks: " + why,
                                "set accept_ra=2 on uplinks that learn routes from a router, then"
                                        + " net.ipv6.conf.all.forwarding=1"));
    }

    private Optional<Finding> missingRules() {
        String remedy = "install or repair iptables or nft; the daemon retries every 5 s";
        return firewall.trouble()
                .map(why ->
                        Finding.warn(
                                Reasons.FIREWALL_RULES_MISSING,
                                "iptables",
                                "cannot install the rules for containers' external traffic: " + why,
                                remedy));
    }

    private List<Finding> withheld() {
        return exposures.refusals().entrySet().stream()
                .map(one ->
                        Finding.fail(
                                Reasons.EXPOSE_WITHHELD,
                                one.getKey().addressText(),
                                one.getKey() + " is not put back on the bridge: " + one.getValue(),
                                "release it there, or weave hide "
                                        + one.getKey()
                                        + " and expose another"))
                .toList();
    }

    /** Leaves everything as it is. */
    @Override
    public void close() {
        adoption.close();
        reexposer.close();
        ports.close();
        firewall.close();
    }
}
