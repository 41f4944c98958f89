package weave.tools.node;

import java.security.SecureRandom;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import weave.core.peer.PeerName;
import weave.gossip.ipam.FileIpamStore;
import weave.gossip.ipam.Ipam;
import weave.gossip.ipam.IpamConfig;
import weave.gossip.ipam.IpamMesh;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.topology.Peer;
import weave.tools.api.IpamRoutes;
import weave.tools.attach.AddressPool;
import weave.tools.http.Routes;
import weave.tools.kube.AllocatorHeritage;
import weave.tools.kube.Heritage;
import weave.tools.metrics.IpamMetrics;
import weave.tools.metrics.MetricGroup;
import weave.tools.report.IpamReport;
import weave.tools.report.Report;

/** The addresses of a node. */
final class NodeAddresses implements Service {
    private final NodeParts parts;
    private final IpamConfig config;
    private final Ipam ipam;
    private final UnaryOperator<String> names;

    private NodeAddresses(
            NodeParts parts, IpamConfig config, Ipam ipam, UnaryOperator<String> names) {
        this.parts = parts;
        this.config = config;
        this.ipam = ipam;
        this.names = names;
    }

    /**
     * Joins the addresses of a mesh that is about to start. Not on the loop: it waits.
     *
     * @param names puts what people call containers into texts
     * @return empty if none are handed out
     */
    static Optional<NodeAddresses> join(
            NodeParts parts, NodeIdentity identity, UnaryOperator<String> names) {
        return parts.config()
                .ipam()
                .map(settings ->
                        join(
                                parts,
                                settings.config(parts.name(), parts.config().nickname()),
                                names));
    }

    private static NodeAddresses join(
            NodeParts parts, IpamConfig config, UnaryOperator<String> names) {
        NettyControlLoop loop = parts.loop();
        MeshRouter mesh = parts.mesh();
        Ipam ipam =
                CompletableFuture.supplyAsync(
                                () ->
                                        Ipam.start(
                                                config,
                                                loop,
                                                new Reach(
                                                        mesh,
                                                        () -> isClusterKnown(parts),
                                                        ClusterPeers.areThere(parts.store())),
                                                new FileIpamStore(parts.store(), loop),
                                                mesh::registerChannel,
                                                new SecureRandom(),
                                                Clock.systemUTC()),
                                loop)
                        .join();
        return new NodeAddresses(parts, config, ipam, names);
    }

    @Override
    public String name() {
        return "ipam";
    }

    /** Hands out addresses to threads that may wait. */
    AddressPool pool() {
        return new AllocatorPool(parts.loop(), ipam.allocator(), config.defaultSubnet(), names);
    }

    /** Takes over addresses from peers that are gone. */
    Heritage heritage() {
        MeshRouter mesh = parts.mesh();
        return new AllocatorHeritage(
                parts.loop(),
                parts.loop()::nanoTime,
                ipam.allocator(),
                () -> mesh.peers().all().size() <= 1 && mesh.expectedPeerCount() > 0);
    }

    /** How they are shared. On the control loop. */
    IpamStatus status() {
        return ipam.allocator().status();
    }

    @Override
    public void addRoutes(Routes routes) {
        IpamRoutes.addTo(
                routes, ipam.allocator(), config.defaultSubnet(), parts.liveness(), parts.loop());
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(new IpamMetrics(parts.name(), ipam.allocator()::status));
    }

    @Override
    public Report addTo(Report report) {
        return report.withIpam(IpamReport.of(ipam.allocator().status(), names));
    }

    @Override
    public void close() {
        parts.loop().execute(ipam::stop);
    }

    /**
     * Whether all peers are given that are to come. A node that did not know the others yet would
     * divide the addresses with nobody, as would each of them.
     */
    private static boolean isClusterKnown(NodeParts parts) {
        return parts.config().kubernetes().isEmpty() || ClusterPeers.areKnown(parts.store());
    }

    /** The mesh as those who agree on addresses see it. */
    private record Reach(MeshRouter mesh, BooleanSupplier isComplete, boolean inherits)
            implements IpamMesh {
        @Override
        public boolean isReachable(PeerName peer) {
            return mesh.peers().find(peer).isPresent();
        }

        @Override
        public boolean isNeighbour(PeerName peer) {
            return mesh.isNeighbour(peer);
        }

        @Override
        public Collection<PeerName> peers() {
            return mesh.peers().all().stream().map(Peer::name).toList();
        }

        @Override
        public int voters() {
            return isComplete.getAsBoolean() ? mesh.expectedPeerCount() + 1 : 0;
        }
    }
}
