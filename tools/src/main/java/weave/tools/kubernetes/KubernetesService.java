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
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.report.Report;
import weave.tools.host.HostException;
import weave.tools.ipam.AddressReclaim;
import weave.tools.mesh.ClusterPeers;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.weaved.NodeParts;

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

    private KubernetesService(
            NodeParts parts,
            KubernetesSettings settings,
            ApiClient api,
            Optional<AddressReclaim> heritage,
            Supplier<List<FindingReport>> findings) {
        this.settings = settings;
        this.peers = new ClusterPeers(parts.store(), parts.mesh(), parts.loop());
        this.api = api;
        this.safeguards = ClusterSafeguards.of(parts.config());
        String self = parts.name().toString();
        NodeVoice voice = new NodeVoice(api, Clock.systemUTC());
        this.events = new ClusterEvents(voice, findings, parts.loop());
        this.duties =
                new ClusterDuties(
                        voice,
                        heritage.map(addresses ->
                                new Reclaimer(api, self, addresses, settings.reclaimAfter())),
                        () -> look(parts));
    }

    /** Compares the daemon's settings with the cluster's. */
    private List<Finding> look(NodeParts parts) throws IOException {
        // Before the reclaimer, which would recreate a deleted ConfigMap without the record.
        safeguards.ifPresent(ClusterSafeguards::refresh);
        if (parts.config().ipam().isEmpty()) {
            return List.of();
        }
        Cidr range = parts.config().ipam().get().range();
        return new ClusterCheckup(api, range, parts.config().policy().ofCluster()).look();
    }

    /**
     * Makes it.
     *
     * @param heritage the addresses of nodes that are gone; empty if none are handed out
     * @param findings the daemon's list; called on the control loop
     * @return empty if no cluster is served
     * @throws HostException if nobody says where the API server is
     */
    public static Optional<KubernetesService> of(
            NodeParts parts,
            Optional<AddressReclaim> heritage,
            Supplier<List<FindingReport>> findings) {
        return parts.config()
                .kubernetes()
                .map(settings ->
                        new KubernetesService(
                                parts, settings, client(settings), heritage, findings));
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
        return report.withKubernetes(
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
