package weave.tools.policy;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload;
import weave.gossip.containers.ContainerDirectory;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.NettyControlLoop;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.policy.PolicyEnforcer;
import weave.kernel.policy.PortGuards;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.report.Report;
import weave.tools.datapath.NodeBypass;
import weave.tools.docker.DockerClient;
import weave.tools.host.HostException;
import weave.tools.host.SwitchPorts;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.workload.ContainerListener;
import weave.tools.workload.PluggedIn;

/**
 * Network policy. Every port gets its guard before it joins the switch, and is told who is behind
 * it before whoever plugged it in is answered. Until the service has begun, no port may join.
 */
public final class PolicyService implements Service {
    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final double NANOS = 1e9;
    private static final Duration FIRST_POLICIES_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final String bridge;
    private final Duration firstPoliciesTimeout;
    private final PolicyEnforcer enforcer;
    private final PolicyControl control;
    private final DropWatch drops;
    private volatile Optional<PortWatch> ports = Optional.empty();
    private volatile boolean isClosed;
    private boolean isEnforcing;
    private Set<Integer> initialPorts = Set.of();

    /** Container events from before {@link #isEnforcing}; guarded by itself. */
    private final Queue<Runnable> deferred = new ArrayDeque<>();

    private boolean isDeferring = true;

    private PolicyService(NodeConfig node, NodeBypass bypass, List<PolicySource> sources) {
        bridge = node.bridge();
        firstPoliciesTimeout = FIRST_POLICIES_TIMEOUT.dividedBy(node.timeScale());
        try {
            enforcer = PolicyEnforcer.open(bridge);
        } catch (LinuxException refused) {
            throw new HostException(
                    "--policy: this kernel cannot enforce policies: " + refused.getMessage(),
                    refused);
        }
        bypass.guardBy(enforcer.pastPort());
        control = new PolicyControl(enforcer, sources);
        drops = new DropWatch(enforcer::drops, control::state);
    }

    /**
     * Makes it.
     *
     * @param cluster creates the source of the cluster's policies; called only if they are enforced
     * @param directory the containers of all hosts
     * @return empty if no policies are enforced; those of an earlier run are then not either
     * @throws HostException if the file with policies is broken, or the kernel too old
     */
    public static Optional<PolicyService> of(
            PolicySettings settings,
            NodeConfig node,
            NodeBypass bypass,
            Supplier<PolicySource> cluster,
            Optional<ContainerDirectory> directory,
            NettyControlLoop loop,
            Optional<DockerClient> docker) {
        if (!settings.isOn()) {
            release(node.bridge());
            return Optional.empty();
        }
        List<PolicySource> all = new ArrayList<>();
        try {
            settings.file().map(FileSource::new).ifPresent(all::add);
        } catch (PolicyException broken) {
            throw new HostException("--policy: " + broken.getMessage(), broken);
        }
        if (settings.ofCluster()) {
            all.add(cluster.get());
        }
        directory.map(mesh -> new MeshSource(mesh, loop)).ifPresent(all::add);
        all.add(new HostSource(docker, settings.ofCluster()));
        return Optional.of(new PolicyService(node, bypass, all));
    }

    private static void release(String bridge) {
        try {
            int count = PolicyEnforcer.removeAll(bridge);
            if (count > 0) {
                LOG.log(Level.INFO, "network policy is off: " + count + " ports are open again");
            }
        } catch (LinuxException refused) {
            LOG.log(Level.DEBUG, "cannot look for policies: " + refused.getMessage());
        }
    }

    /** The same ports, each guarded before it becomes one. */
    public SwitchPorts guarding(SwitchPorts ports) {
        return new SwitchPorts() {
            @Override
            public void add(Links links, Link port, Link to, boolean hairpin, String who) {
                if (!hasBegun()) {
                    throw new LinuxException(
                            "network policy has not started, see weave status", Errno.EAGAIN);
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

    @Override
    public String name() {
        return "policy";
    }

    private boolean hasBegun() {
        return ports.isPresent();
    }

    @Override
    public boolean canRetryBegin() {
        return true;
    }

    @Override
    public void begin() {
        try {
            if (!isEnforcing) {
                List<PluggedIn> present = PluggedIn.all(bridge);
                control.begin(present.stream().map(PolicyService::tenant).toList());
                initialPorts = present.stream().map(PluggedIn::port).collect(Collectors.toSet());
                isEnforcing = true;
                drops.begin();
            }
            awaitPoliciesOrBlock();
            replayDeferred();
            PortWatch watch = new PortWatch(bridge, initialPorts, new PortListener());
            watch.look();
            watch.begin();
            ports = Optional.of(watch);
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
        while (!isClosed && !hasAppliedPolicies() && !PortGuards.unguarded(bridge).isEmpty()) {
            if (System.nanoTime() - deadline > 0) {
                LOG.log(Level.WARNING, "containers are blocked until the policies are known");
                PortGuards.unguarded(bridge).forEach(enforcer::guard);
                return;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** Only a state that was compiled and written has taken time. */
    private boolean hasAppliedPolicies() {
        return control.state().applyNanos() > 0;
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

    private final class PortListener implements PortWatch.Listener {
        @Override
        public void bridge(Link link) {
            enforcer.guardHost(link);
        }

        @Override
        public void found(PluggedIn one) {
            control.discovered(tenant(one));
            // The control tries only once to attach the programs; the watch retries if this throws.
            PortGuards.unguarded(bridge).stream()
                    .filter(port -> port.index() == one.port())
                    .forEach(enforcer::guard);
        }

        @Override
        public void left(Set<Integer> remaining) {
            control.retainPorts(remaining);
        }
    }

    /** The control's thread runs only once it has begun; an arrival would wait for it in vain. */
    private void whenEnforcing(Runnable event) {
        synchronized (deferred) {
            if (isDeferring) {
                deferred.add(event);
                return;
            }
        }
        event.run();
    }

    private void replayDeferred() {
        while (true) {
            Runnable event;
            synchronized (deferred) {
                event = deferred.poll();
                isDeferring = event != null;
            }
            if (event == null) {
                return;
            }
            event.run();
        }
    }

    private static Tenant tenant(PluggedIn one) {
        return new Tenant(one.port(), one.ident(), one.who(), prefixes(one.addresses()));
    }

    private static List<AddressPrefix> prefixes(Collection<Cidr> addresses) {
        return addresses.stream()
                .flatMap(one -> AddressPrefix.of(one.address().getAddress()).stream())
                .toList();
    }

    /** All of whom policies speak, wherever they run. */
    public Collection<Workload> everybody() {
        return control.state().workloads();
    }

    @Override
    public Optional<ContainerListener> containers() {
        return Optional.of(
                new ContainerListener() {
                    @Override
                    public void attached(Arrival arrival) {
                        whenEnforcing(() -> arrive(arrival));
                    }

                    @Override
                    public void detached(String ident, List<Cidr> addresses) {
                        whenEnforcing(() -> control.addressesRemoved(ident, prefixes(addresses)));
                    }

                    @Override
                    public void ended(String ident) {
                        whenEnforcing(() -> control.removed(ident));
                    }
                });
    }

    private void arrive(ContainerListener.Arrival arrival) {
        try {
            control.attached(
                    new Tenant(
                            arrival.port(),
                            arrival.ident(),
                            arrival.who(),
                            prefixes(arrival.addresses()),
                            arrival.docker()));
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void addRoutes(Routes routes) {
        PolicyRoutes.addTo(
                routes,
                control::state,
                () -> PolicyStatus.of(control.state(), control.trouble()) + dropped(),
                drops.stream());
    }

    private String dropped() {
        return drops.byPolicy().entrySet().stream()
                .sorted((one, other) -> Long.compare(other.getValue(), one.getValue()))
                .map(one -> "  " + one.getValue() + " packets blocked by " + one.getKey() + "\n")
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
                            drops.byPort());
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
        return control.findings();
    }

    /** Leaves everything in force. */
    @Override
    public void close() {
        isClosed = true;
        ports.ifPresent(PortWatch::close);
        drops.close();
        control.close();
        enforcer.close();
    }
}
