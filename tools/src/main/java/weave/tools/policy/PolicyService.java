package weave.tools.policy;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.gossip.mesh.ControlLoop;
import weave.kernel.endpoint.PolicyEnforcer;
import weave.kernel.endpoint.PortGuards;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.daemon.report.Report;
import weave.tools.datapath.EndpointService;
import weave.tools.host.SwitchPorts;
import weave.tools.mesh.hosts.KnownHosts;
import weave.tools.policy.report.LearnedNames;
import weave.tools.policy.report.PolicyReport;
import weave.tools.policy.report.PolicyRoutes;
import weave.tools.policy.report.PolicyState;
import weave.tools.policy.report.PolicyStatus;
import weave.tools.policy.report.Shortfalls;
import weave.tools.policy.source.HostGroups;
import weave.tools.policy.source.HostSource;
import weave.tools.policy.source.InheritedPods;
import weave.tools.policy.source.InheritedTables;
import weave.tools.policy.source.LocalEndpoint;
import weave.tools.policy.source.MeshSource;
import weave.tools.policy.source.PolicySource;
import weave.tools.policy.source.SavedWorkloads;
import weave.tools.support.HostException;
import weave.tools.support.Plural;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.registry.RemoteHosts;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadListener;
import weave.tools.workload.registry.WorkloadRegistry;
import weave.tools.workload.registry.WorkloadRegistry.Predecessor;

/**
 * Network policy. Each port gets the policy programs before it joins the switch, and its workload's
 * policies are enforced before the attach request returns. No port may join until the service has
 * begun.
 */
public final class PolicyService implements Service, WorkloadListener {
    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final double NANOS = 1e9;
    private static final Duration FIRST_POLICIES_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final String bridge;
    private final Duration firstPoliciesTimeout;
    private final PolicyEnforcer enforcer;
    private final PolicyControl control;
    private final DropWatch drops;
    private final DomainWatch domains;
    private final BypassWatch bypasses;
    private final EndpointService endpoints;
    private final WorkloadRegistry registry;
    private final Optional<PolicySource> cluster;
    private final Optional<InheritedPods> inherited;
    private final List<PolicySource> sources;
    private volatile boolean hasBegun;
    private boolean isEnforcing;

    private PolicyService(
            NodeConfig node,
            EndpointService endpoints,
            WorkloadRegistry registry,
            Optional<PolicySource> cluster,
            Optional<InheritedPods> inherited,
            SourceRules rules,
            List<PolicySource> sources) {
        this.inherited = inherited;
        this.sources = List.copyOf(sources);
        this.registry = registry;
        this.cluster = cluster;
        bridge = node.bridge();
        firstPoliciesTimeout = FIRST_POLICIES_TIMEOUT.dividedBy(node.timeScale());
        try {
            enforcer = endpoints.openWithPolicy(this::hasAppliedPolicies, rules::exemptsPort);
        } catch (LinuxException refused) {
            throw new HostException(
                    "--policy: this kernel cannot enforce policies: " + refused.getMessage(),
                    refused);
        }
        control =
                new PolicyControl(
                        enforcer,
                        sources,
                        this::localEndpoints,
                        SourceOwners.table(rules, registry::snapshot));
        control.beforeTakeover(endpoints::takeOverBridge);
        this.endpoints = endpoints;
        drops =
                new DropWatch(
                        enforcer::drops,
                        () -> enforcer.pressure().blocked(),
                        control::state,
                        index -> registry.host().snapshot().link(index).map(Link::name));
        domains = new DomainWatch(enforcer::domainStatus, System::nanoTime);
        bypasses = new BypassWatch(registry.host(), bridge);
        control.afterApply((state, resolvers) -> {
            domains.follow(state, resolvers);
            bypasses.follow(state);
        });
    }

    private List<LocalEndpoint> localEndpoints() {
        List<LocalEndpoint> all = LocalEndpoint.of(registry.snapshot().local());
        return inherited.map(pods -> all.stream().map(pods::mark).toList()).orElse(all);
    }

    /**
     * Creates the service if policy is on; otherwise {@code endpoints} lifts the previous run's.
     *
     * @param own the source of the file or of the network's policy, if either is enforced
     * @param clusterSource creates the source of the cluster's policies; called only if they are
     *     enforced
     * @param nodePods called only while pods that Weave Net attached are unidentified
     * @param nodeSources creates the sources of the hosts' addresses
     * @param addressSources supply the address ranges and the trusted resolvers
     * @param askPeers asks the other hosts for their workloads
     * @return empty if policy is off
     * @throws HostException if the kernel is too old
     */
    public static Optional<PolicyService> of(
            PolicySettings settings,
            NodeConfig node,
            EndpointService endpoints,
            Optional<PolicySource> own,
            Supplier<PolicySource> clusterSource,
            InheritedPods.Lister nodePods,
            Supplier<List<PolicySource>> nodeSources,
            List<PolicySource> addressSources,
            Supplier<RemoteHosts> askPeers,
            Supplier<HostGroups> groups,
            WorkloadRegistry registry,
            ControlLoop loop) {
        if (!settings.isOn()) {
            return Optional.empty();
        }
        List<PolicySource> all = new ArrayList<>();
        own.ifPresent(all::add);
        Optional<PolicySource> cluster =
                settings.ofCluster() ? Optional.of(clusterSource.get()) : Optional.empty();
        cluster.ifPresent(all::add);
        Optional<InheritedPods> inherited =
                cluster.map(pods -> new InheritedPods(node.bridge(), registry, pods, nodePods));
        inherited.ifPresent(all::add);
        RemoteHosts peers = askPeers.get();
        // A cluster's pods come from the API server, which the first tables wait for anyway.
        if (cluster.isEmpty()
                && registry.predecessor() == Predecessor.WITHOUT_SAVED_WORKLOADS
                && PortGuards.unguarded(node.bridge()).isEmpty()) {
            all.add(new InheritedTables(registry, loop, peers, all.getFirst()));
        }
        List<PolicySource> hosts = nodeSources.get();
        all.addAll(hosts);
        all.addAll(addressSources);
        all.add(
                new MeshSource(
                        registry,
                        loop,
                        cluster,
                        groups.get(),
                        memory(node, registry, peers, hosts)));
        all.add(new HostSource(registry, cluster.isPresent()));
        PolicyService service =
                new PolicyService(
                        node, endpoints, registry, cluster, inherited, settings.sources(), all);
        registry.addListener(service);
        return Optional.of(service);
    }

    private static MeshSource.Memory memory(
            NodeConfig node,
            WorkloadRegistry registry,
            RemoteHosts peers,
            List<PolicySource> hosts) {
        SavedWorkloads file = SavedWorkloads.at(node.databasePrefix());
        return new MeshSource.Memory(
                file,
                registry.predecessor() == Predecessor.WITH_SAVED_WORKLOADS
                        ? file.read()
                        : List.of(),
                peers,
                () -> hosts.stream().flatMap(one -> one.snapshot().nodes().stream()).toList());
    }

    /** Wraps the switch so that each port gets the policy programs before it joins. */
    public SwitchPorts guarding(SwitchPorts ports) {
        return new SwitchPorts() {
            @Override
            public void add(Links links, Link port, Link to, boolean hairpin, String who) {
                if (!hasBegun) {
                    throw new LinuxException(
                            "network policy has not started, see weave status", Errno.EAGAIN);
                }
                Optional<String> obstacle = attachObstacle();
                if (obstacle.isPresent()) {
                    throw new LinuxException("attach", Errno.EAGAIN, obstacle.get());
                }
                enforcer.guard(port);
                ports.add(links, port, to, hairpin, who);
            }

            @Override
            public boolean isReady(Link port) {
                return ports.isReady(port);
            }
        };
    }

    private Optional<String> attachObstacle() {
        return sources.stream().flatMap(one -> one.attachObstacle().stream()).findFirst();
    }

    @Override
    public String name() {
        return "policy";
    }

    @Override
    public boolean canRetryBegin() {
        return true;
    }

    @Override
    public void begin(Scheduler scheduler) {
        try {
            if (!isEnforcing) {
                inherited.ifPresent(InheritedPods::findPorts);
                registry.scanPorts();
                control.begin(scheduler, this::sourceChanged);
                isEnforcing = true;
                drops.begin(scheduler);
                domains.begin(scheduler);
                bypasses.begin(scheduler);
            }
            awaitPoliciesOrBlock();
            endpoints.reconcile();
            hasBegun = true;
        } catch (RuntimeException | Error failure) {
            blockUnguarded();
            throw failure;
        }
        LOG.log(
                Level.INFO,
                "Network policy is on; policies: " + control.state().policies().count());
    }

    /**
     * Ports without our programs may rely on the rules of weave-npc, which the start is about to
     * remove. So it waits for the cluster's policies, and blocks those ports if none arrive.
     */
    private void awaitPoliciesOrBlock() {
        long deadline = System.nanoTime() + firstPoliciesTimeout.toNanos();
        while (!Thread.currentThread().isInterrupted()
                && !hasAppliedPolicies()
                && !PortGuards.unguarded(bridge).isEmpty()) {
            if (System.nanoTime() - deadline > 0 || isWaitingForOperator()) {
                LOG.log(Level.WARNING, "containers are blocked until the policies are known");
                PortGuards.unguarded(bridge).forEach(enforcer::guard);
                return;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** The network's policy may arrive only after a command that needs the running daemon. */
    private boolean isWaitingForOperator() {
        return sources.stream().anyMatch(one -> !one.isReady() && one.attachObstacle().isPresent());
    }

    /** Only a state that was compiled and written has a duration. */
    private boolean hasAppliedPolicies() {
        return control.state().applyNanos() > 0;
    }

    /** The source of the file or of the network's policy, if either is enforced. */
    public Optional<PolicySource> ownSource() {
        return Optional.of(sources.getFirst()).filter(first -> !cluster.equals(Optional.of(first)));
    }

    /** What is enforced now. Does not block. */
    public PolicyState state() {
        return control.state();
    }

    /** Why this host cannot enforce some policies as written, by their names. Does not block. */
    public Map<String, Finding> shortfalls() {
        return Shortfalls.of(control.state(), domains.findings());
    }

    /** The domain names that local containers have resolved. */
    public LearnedNames learnedNames() {
        return new LearnedNames(
                control::learnedNames,
                enforcer::latestName,
                () -> enforcer.domainStatus().unsupported(),
                this::egressFindings);
    }

    /** Ports with a predecessor's programs keep its policies; the others must not stay open. */
    private void blockUnguarded() {
        try {
            PortGuards.unguarded(bridge).forEach(enforcer::guard);
        } catch (LinuxException refused) {
            // The next failed attempt tries again; its own reason is in the log and in status.
            LOG.log(Level.DEBUG, "cannot block ports without policy: " + refused.getMessage());
        }
    }

    /** Shares the cluster's pods with the registry's other readers. */
    private void sourceChanged(PolicySource source) {
        if (cluster.equals(Optional.of(source))) {
            registry.setPods(source.snapshot().workloads());
        }
    }

    @Override
    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
        Set<Integer> ports =
                Stream.concat(before.stream(), after.stream())
                        .flatMap(workload -> workload.interfaces().stream())
                        .map(Workload.Interface::port)
                        .collect(Collectors.toSet());
        control.refresh(ports);
    }

    @Override
    public void addRoutes(Routes routes) {
        KnownHosts.addRoute(routes, () -> KnownHosts.of(control.state().enforced().network()));
        PolicyRoutes.addTo(
                routes,
                control::state,
                learnedNames(),
                () ->
                        PolicyStatus.of(control.state(), attachObstacle().or(control::trouble))
                                + displaced()
                                + dropped(),
                drops.stream());
    }

    @Override
    public void addPages(Routes routes) {
        PolicyRoutes.addExplain(routes, control::state, learnedNames());
    }

    private String displaced() {
        return endpoints.findings().stream()
                .filter(one -> one.reason().equals(Reasons.PROGRAM_DISPLACED))
                .filter(one -> one.severity() == Finding.Severity.FAIL)
                .map(one -> "  " + one.message() + "\n")
                .collect(Collectors.joining());
    }

    private String dropped() {
        return drops.byPolicy().entrySet().stream()
                .sorted((one, other) -> Long.compare(other.getValue(), one.getValue()))
                .map(one ->
                        "  %s blocked by %s\n"
                                .formatted(Plural.count(one.getValue(), "packet"), one.getKey()))
                .collect(Collectors.joining());
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(
                new PolicyMetrics(() -> {
                    PolicyState now = control.state();
                    return new PolicyMetrics.Snapshot(
                            now.policies().count(),
                            control.trouble().isPresent(),
                            now.applyNanos() / NANOS,
                            drops.byPort(),
                            drops.spoofed().total(),
                            domains.totals());
                }));
    }

    @Override
    public Report addTo(Report report) {
        PolicyState now = control.state();
        return report.with(
                new PolicyReport(now.policies().count(), now.containers(), drops.byPolicy()));
    }

    @Override
    public Optional<String> trouble() {
        return control.trouble();
    }

    @Override
    public List<Finding> findings() {
        return Stream.of(control.findings(), drops.spoofed().findings(), egressFindings())
                .flatMap(List::stream)
                .toList();
    }

    private List<Finding> egressFindings() {
        return Stream.concat(domains.findings().stream(), bypasses.findings().stream()).toList();
    }

    /** The kernel keeps enforcing the current policies. */
    @Override
    public void close() {
        drops.close();
        domains.close();
        bypasses.close();
        control.close();
    }
}
