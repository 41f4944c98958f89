package weave.tools.weaved;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.core.policy.Workload;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.store.StateStore;
import weave.tools.ipam.IpamOptions;
import weave.tools.kubernetes.cluster.ClusterNodes;
import weave.tools.kubernetes.cluster.ClusterPolicies;
import weave.tools.kubernetes.cluster.ClusterWatches;
import weave.tools.kubernetes.cluster.NodePods;
import weave.tools.kubernetes.setup.KubernetesOptions;
import weave.tools.mesh.hosts.HostService;
import weave.tools.policy.NodeEgressOptions;
import weave.tools.policy.PolicyOptions;
import weave.tools.policy.PolicyService;
import weave.tools.policy.PolicySettings;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.network.EnforcedFile;
import weave.tools.policy.network.NetworkSource;
import weave.tools.policy.source.FileSource;
import weave.tools.policy.source.HostBehaviour;
import weave.tools.policy.source.NodePeers;
import weave.tools.policy.source.NodeSource;
import weave.tools.policy.source.PodAddresses;
import weave.tools.policy.source.PolicySource;
import weave.tools.policy.source.RangeSource;
import weave.tools.policy.source.ResolverSource;
import weave.tools.policy.source.Takeover;
import weave.tools.support.HostException;
import weave.tools.workload.addressing.DnsListeners;
import weave.tools.workload.registry.WorkloadRegistry;

/** Creates the sources of network policy that describe the cluster and the hosts. */
final class PolicySources {
    private final DaemonConfig config;
    private final StateStore store;
    private final HostService hosts;
    private final Optional<ClusterWatches> watches;

    /** Set by {@link #cluster}. */
    private Optional<ClusterPolicies> clusterPolicies = Optional.empty();

    /** Set by {@link #nodes}, before any source begins. */
    private Optional<ClusterNodes> clusterNodes = Optional.empty();

    PolicySources(
            DaemonConfig config,
            StateStore store,
            HostService hosts,
            Optional<ClusterWatches> watches) {
        this.watches = watches;
        this.config = config;
        this.store = store;
        this.hosts = hosts;
    }

    /**
     * The source of the {@code --policy} file or of the network's policy.
     *
     * @param mesh has not started yet
     * @throws HostException if the file is invalid
     */
    Optional<PolicySource> own(MeshRouter mesh, ControlLoop loop) {
        PolicySettings settings = config.of(PolicyOptions.class);
        EnforcedFile enforced = new EnforcedFile(config.node().databasePrefix());
        if (settings.ofNetwork()) {
            return Optional.of(NetworkSource.of(mesh, enforced, loop));
        }
        try {
            return settings.file().map(FileSource::new);
        } catch (PolicyException broken) {
            throw new HostException("--policy: " + broken.getMessage(), broken);
        }
    }

    PolicySource cluster(WorkloadRegistry workloads) {
        ClusterWatches shared = watches.orElseThrow();
        ClusterPolicies policies =
                new ClusterPolicies(shared.api(), shared.services(), shared.pods());
        clusterPolicies = Optional.of(policies);
        PodAddresses addresses =
                new PodAddresses(workloads, pod -> policies.nodeOf(pod).flatMap(this::peerOn));
        return policies.savingTiersIn(store).joinedBy(addresses::join);
    }

    /** Has the cluster's policies get an event if they are not enforced as written. */
    void warnAbout(PolicyService service) {
        clusterPolicies.ifPresent(
                all -> watches.orElseThrow().warnBy(() -> all.warnings(service.shortfalls())));
    }

    List<Workload> nodePods() throws IOException {
        Optional<String> node = config.of(KubernetesOptions.class).orElseThrow().node();
        return new NodePods(watches.orElseThrow().api(), node).list();
    }

    private Optional<PeerName> peerOn(String node) {
        return clusterNodes.flatMap(
                all -> NodePeers.find(node, all.snapshot().nodes(), hosts.peers()));
    }

    /** The sources of the overlay's ranges and of the trusted resolvers. */
    List<PolicySource> addresses(WorkloadRegistry workloads, Optional<DnsListeners> dns) {
        PolicySettings settings = config.of(PolicyOptions.class);
        List<Cidr> ranges = new ArrayList<>();
        config.of(IpamOptions.class)
                .ifPresent(ipam -> {
                    ranges.add(ipam.range());
                    ipam.ipv6().mapping(ipam.range()).ifPresent(ipv6 -> ranges.add(ipv6.prefix()));
                });
        return List.of(
                new RangeSource(ranges, workloads::snapshot, config.node().isKubernetesNode()),
                new ResolverSource(settings.resolvers(), workloads.host(), dns));
    }

    /** The cluster's nodes come first, so that their names are kept. */
    List<PolicySource> nodes(boolean keepsClientAddresses) {
        Takeover takeover = new Takeover(store);
        PolicySource peers =
                new NodeSource(
                        hosts,
                        new HostBehaviour(
                                config.of(NodeEgressOptions.class),
                                takeover,
                                keepsClientAddresses,
                                config.of(PolicyOptions.class).selectsPodsOnly(),
                                config.of(PolicyOptions.class).ofCluster()));
        clusterNodes =
                watches.filter(_ -> config.of(PolicyOptions.class).ofCluster())
                        .map(shared -> new ClusterNodes(shared, takeover));
        return clusterNodes.map(nodes -> List.of(nodes, peers)).orElse(List.of(peers));
    }
}
