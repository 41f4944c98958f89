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
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.store.StateStore;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.report.Report;
import weave.tools.host.HostException;
import weave.tools.ipam.AddressReclaim;
import weave.tools.mesh.ClusterPeers;
import weave.tools.support.metrics.MetricGroup;

/**
 * The Kubernetes cluster whose node this host is. Its nodes are the daemon's peers. All of it is
 * done on threads of its own, and goes on with what is known while the API server is away.
 */
public final class KubernetesService implements Service {
    private final KubernetesSettings settings;
    private final ClusterPeers peers;
    private final ApiClient api;
    private final Optional<ClusterSafeguards> safeguards;
    private final ClusterDuties duties;
    private final ClusterEvents events;
    private volatile Map<String, ClusterNode> nodes = Map.of();
    private volatile Optional<ClusterNode> own = Optional.empty();
    private NodeWatch watch;

    /**
     * @param range the allocation range; empty without IPAM
     * @param reclaim takes over the addresses of deleted nodes; empty without IPAM
     * @param enforcesPolicy whether the cluster's network policies are enforced
     * @param findings the daemon's list; called on the control loop
     * @throws HostException if the API server's address is unknown
     */
    public KubernetesService(
            KubernetesSettings settings,
            NodeConfig node,
            MeshRouter mesh,
            NettyControlLoop loop,
            StateStore store,
            Optional<Cidr> range,
            Optional<AddressReclaim> reclaim,
            boolean enforcesPolicy,
            Supplier<List<FindingReport>> findings) {
        this.settings = settings;
        this.peers = new ClusterPeers(store, mesh, loop);
        this.api = client(settings);
        this.safeguards = ClusterSafeguards.of(settings, node);
        String self = mesh.name().toString();
        NodeVoice voice = new NodeVoice(api, Clock.systemUTC());
        this.events = new ClusterEvents(voice, findings, loop);
        this.duties =
                new ClusterDuties(
                        voice,
                        reclaim.map(addresses ->
                                new Reclaimer(api, self, addresses, settings.reclaimAfter())),
                        () -> checkSettings(range, enforcesPolicy));
    }

    /** Compares the daemon's settings with the cluster's. */
    private List<Finding> checkSettings(Optional<Cidr> range, boolean enforcesPolicy)
            throws IOException {
        // Before the reclaimer, which would recreate a deleted ConfigMap without the record.
        safeguards.ifPresent(ClusterSafeguards::refresh);
        return range.isEmpty()
                ? List.of()
                : new ClusterCheckup(api, range.get(), enforcesPolicy).look();
    }

    /**
     * Who asks the API server.
     *
     * @throws HostException if nobody says where it is
     */
    public static ApiClient client(KubernetesSettings settings) {
        try {
            return new ApiClient(access(settings));
        } catch (IOException e) {
            throw new HostException("--kubernetes: " + e.getMessage(), e);
        }
    }

    private static ClusterAccess access(KubernetesSettings settings) throws IOException {
        return settings.kubeconfig().isPresent()
                ? ClusterAccess.ofFile(settings.kubeconfig().get())
                : ClusterAccess.ofPod(System.getenv());
    }

    @Override
    public String name() {
        return "kubernetes";
    }

    @Override
    public void begin() {
        peers.resume();
        watch = NodeWatch.start(api, this::changed);
        duties.start();
        events.start();
    }

    private void changed(Map<String, ClusterNode> all) {
        Set<String> addresses = OwnNode.addresses();
        Optional<ClusterNode> found = OwnNode.in(all, settings.node(), addresses);
        nodes = all;
        own = found;
        peers.follow(OwnNode.others(all, found, addresses));
        duties.changed(all, found);
        events.changed(all.size(), found);
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(
                new ClusterMetrics(
                        () -> new ClusterMetrics.Numbers(nodes.size(), watch.trouble().isEmpty())));
    }

    @Override
    public Report addTo(Report report) {
        return report.with(
                new ClusterReport(
                        own.map(ClusterNode::name).orElse(""),
                        nodes.size(),
                        findings().stream().map(Finding::message).toList()));
    }

    @Override
    public List<Finding> findings() {
        List<Finding> all = new ArrayList<>(duties.findings());
        safeguards.ifPresent(record -> all.addAll(record.findings()));
        return all;
    }

    @Override
    public Optional<String> trouble() {
        return watch.trouble().or(duties::trouble).or(events::trouble).or(this::missing);
    }

    private Optional<String> missing() {
        return own.isPresent()
                ? Optional.empty()
                : Optional.of(
                        "this host is none of the nodes: set NODE_NAME to the name of its node");
    }

    /** Leaves the report as it is: pods go on talking while no daemon runs. */
    @Override
    public void close() {
        events.close();
        duties.close();
        if (watch != null) {
            watch.close();
        }
    }
}
