package weave.tools.kubernetes;

import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipv6Mapping;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.store.StateStore;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.report.Report;
import weave.tools.ipam.AddressReclaim;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.cluster.ClusterNode;
import weave.tools.kubernetes.cluster.ClusterWatches;
import weave.tools.kubernetes.cluster.LocalNode;
import weave.tools.kubernetes.node.DepartedNodeReclaimer;
import weave.tools.kubernetes.node.FindingPoller;
import weave.tools.kubernetes.node.NodeReconciler;
import weave.tools.kubernetes.node.NodeReporter;
import weave.tools.kubernetes.service.BackendSelector;
import weave.tools.kubernetes.service.ServiceTranslation;
import weave.tools.kubernetes.setup.ClusterConfigCheck;
import weave.tools.kubernetes.setup.ClusterSafeguards;
import weave.tools.kubernetes.setup.KubernetesSettings;
import weave.tools.mesh.ClusterPeers;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.task.Scheduler;

/**
 * Integrates the daemon with its Kubernetes cluster, whose nodes become its peers. All work runs in
 * the background, and continues with cached data while the API server is unreachable.
 */
public final class KubernetesService implements Service {
    private final KubernetesSettings settings;
    private final ClusterPeers peers;
    private final ApiClient api;
    private final Optional<ClusterSafeguards> safeguards;
    private final NodeReconciler reconciler;
    private final FindingPoller events;
    private final ClusterWatches watches;
    private Cancellable subscription = () -> {};
    private final Optional<ServiceTranslation> translation;
    private volatile Map<String, ClusterNode> nodes = Map.of();
    private volatile Optional<ClusterNode> localNode = Optional.empty();

    /**
     * @param range the allocation range; empty without IPAM
     * @param reclaim takes over the addresses of deleted nodes; empty without IPAM
     * @param enforcesPolicy whether the cluster's network policies are enforced
     * @param translation is told which node this is, and is closed with this service
     * @param findings the daemon's list; called on the control loop
     */
    public KubernetesService(
            KubernetesSettings settings,
            ClusterWatches watches,
            NodeConfig node,
            MeshRouter mesh,
            NettyControlLoop loop,
            StateStore store,
            Optional<Cidr> range,
            Optional<Ipv6Mapping> ipv6,
            Optional<AddressReclaim> reclaim,
            boolean enforcesPolicy,
            Optional<ServiceTranslation> translation,
            Supplier<List<FindingReport>> findings) {
        this.translation = translation;
        this.settings = settings;
        this.peers = new ClusterPeers(store, mesh, loop);
        this.watches = watches;
        this.api = watches.api();
        this.safeguards = ClusterSafeguards.of(api, settings, node);
        String self = mesh.name().toString();
        NodeReporter reporter = new NodeReporter(api, Clock.systemUTC());
        this.events = new FindingPoller(reporter, findings, watches::warnings, loop);
        this.reconciler =
                new NodeReconciler(
                        reporter,
                        reclaim.map(addresses ->
                                new DepartedNodeReclaimer(
                                        api, self, addresses, settings.reclaimAfter())),
                        () -> checkSettings(range, ipv6, enforcesPolicy));
    }

    /** Compares the daemon's settings with the cluster's. */
    private List<Finding> checkSettings(
            Optional<Cidr> range, Optional<Ipv6Mapping> ipv6, boolean enforcesPolicy)
            throws IOException {
        // Before the reclaimer, which would recreate a deleted ConfigMap without the record.
        safeguards.ifPresent(ClusterSafeguards::refresh);
        return range.isEmpty()
                ? List.of()
                : new ClusterConfigCheck(api, range.get(), enforcesPolicy, ipv6).run();
    }

    @Override
    public String name() {
        return "kubernetes";
    }

    @Override
    public void begin(Scheduler scheduler) {
        peers.resume();
        subscription = watches.followNodes(this::changed);
        reconciler.start(scheduler);
        events.start(scheduler);
    }

    private void changed(Map<String, ClusterNode> all) {
        Set<String> addresses = LocalNode.addresses();
        Optional<ClusterNode> found = LocalNode.find(all, settings.node(), addresses);
        nodes = all;
        localNode = found;
        translation.ifPresent(service ->
                service.nodeChanged(found.map(own -> new BackendSelector(own.name(), own.zone()))));
        peers.follow(LocalNode.peerAddresses(all, found, addresses));
        reconciler.nodesChanged(all, found);
        events.nodesChanged(all.size(), found);
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(
                new ClusterMetrics(() ->
                        new ClusterMetrics.Snapshot(
                                nodes.size(), watches.nodeTrouble().isEmpty())));
    }

    @Override
    public Report addTo(Report report) {
        return report.with(
                new ClusterReport(
                        localNode.map(ClusterNode::name).orElse(""),
                        nodes.size(),
                        findings().stream().map(Finding::message).toList()));
    }

    @Override
    public List<Finding> findings() {
        List<Finding> all = new ArrayList<>(reconciler.findings());
        safeguards.ifPresent(record -> all.addAll(record.findings()));
        return all;
    }

    @Override
    public Optional<String> trouble() {
        return watches.nodeTrouble()
                .or(reconciler::trouble)
                .or(events::trouble)
                .or(this::unknownNodeError);
    }

    private Optional<String> unknownNodeError() {
        return localNode.isPresent()
                ? Optional.empty()
                : Optional.of(
                        "this host matches no node of the cluster: set NODE_NAME to its node name");
    }

    /** Leaves the node's network condition as it is: pod traffic continues without a daemon. */
    @Override
    public void close() {
        // It begins before the endpoint programs, but has to write to them when it closes.
        translation.ifPresent(ServiceTranslation::close);
        events.close();
        reconciler.close();
        subscription.cancel();
    }
}
