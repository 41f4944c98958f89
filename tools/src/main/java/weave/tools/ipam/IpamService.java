package weave.tools.ipam;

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
import weave.gossip.ipam.HostInventory;
import weave.gossip.ipam.Ipam;
import weave.gossip.ipam.IpamConfig;
import weave.gossip.ipam.IpamMesh;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.topology.Peer;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.report.Report;
import weave.tools.mesh.ClusterPeers;
import weave.tools.mesh.IdentityService;
import weave.tools.mesh.StartPeers;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.weaved.NodeParts;
import weave.tools.workload.AddressPool;
import weave.tools.workload.BridgeInventory;
import weave.tools.workload.Identity;

/** The addresses of a node. */
public final class IpamService implements Service {
    private final NodeParts parts;
    private final IdentityService identity;
    private final Ipam ipam;
    private final InventoryWatch watch;
    private final UnaryOperator<String> names;

    private IpamService(
            NodeParts parts,
            IpamSettings settings,
            IdentityService identity,
            UnaryOperator<String> names) {
        this.parts = parts;
        this.identity = identity;
        this.names = names;
        IpamConfig config = settings.config(parts.name(), parts.config().nickname());
        BridgeInventory found =
                parts.host().datapath().isPresent()
                        ? BridgeInventory.read(parts.config().bridge())
                        : BridgeInventory.EMPTY;
        HostInventory inventory = new HostInventory(found.addresses(), isStateLost(parts));
        this.ipam =
                CompletableFuture.supplyAsync(() -> start(config, inventory), parts.loop()).join();
        this.watch = new InventoryWatch(found, ipam.allocator(), parts.loop());
    }

    /**
     * Joins the addresses of a mesh that is about to start. Not on the loop: it waits.
     *
     * @param names puts what people call containers into texts
     * @return empty if none are handed out
     */
    public static Optional<IpamService> join(
            NodeParts parts, IdentityService identity, UnaryOperator<String> names) {
        return parts.config()
                .ipam()
                .map(settings -> new IpamService(parts, settings, identity, names));
    }

    private Ipam start(IpamConfig config, HostInventory inventory) {
        Ipam started =
                Ipam.start(
                        config,
                        inventory,
                        parts.loop(),
                        new Reach(
                                parts.mesh(),
                                () -> isClusterKnown(parts),
                                ClusterPeers.areThere(parts.store()),
                                identity),
                        new FileIpamStore(parts.store(), parts.loop()),
                        parts.mesh()::registerChannel,
                        new SecureRandom(),
                        Clock.systemUTC());
        started.allocator().nameHolders(ident -> names.apply(Identity.shown(ident)));
        return started;
    }

    /**
     * Whether a router has run here whose state this one does not have. Every run writes its peers
     * down, after this is asked.
     */
    private static boolean isStateLost(NodeParts parts) {
        return parts.store().damage().isPresent()
                || parts.host().hasAdoptedBridge() && !StartPeers.hasRun(parts.store());
    }

    @Override
    public String name() {
        return "ipam";
    }

    @Override
    public void begin() {
        watch.start();
    }

    /** Hands out addresses to threads that may wait. */
    public AddressPool pool() {
        return new AllocatorPool(parts.loop(), ipam.allocator(), identity::allocationHold, names);
    }

    /** Takes over addresses from peers that are gone. */
    public AddressReclaim heritage() {
        MeshRouter mesh = parts.mesh();
        return new AllocatorReclaim(
                parts.loop(),
                parts.loop()::nanoTime,
                ipam.allocator(),
                () -> mesh.peers().all().size() <= 1 && mesh.expectedPeerCount() > 0);
    }

    /** How they are shared. On the control loop. */
    public IpamStatus status() {
        return ipam.allocator().status();
    }

    @Override
    public void addRoutes(Routes routes) {
        IpamRoutes.addTo(routes, ipam.allocator(), parts.liveness(), parts.loop());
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
    public List<Finding> findings() {
        return ipam.allocator().problems().stream()
                .map(problem ->
                        new Finding(
                                problem.reason(),
                                problem.isFailure() ? Finding.Severity.FAIL : Finding.Severity.WARN,
                                problem.subject(),
                                problem.message(),
                                problem.remedy()))
                .toList();
    }

    @Override
    public void close() {
        watch.close();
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
    private record Reach(
            MeshRouter mesh, BooleanSupplier isComplete, boolean inherits, IdentityService identity)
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
            return arePeersKnown() ? mesh.expectedPeerCount() + 1 : 0;
        }

        @Override
        public boolean arePeersKnown() {
            return mesh.hasBegun() && isComplete.getAsBoolean();
        }

        @Override
        public List<String> missingPeers() {
            return mesh.missingPeers();
        }

        @Override
        public Optional<String> hold() {
            return identity.allocationHold();
        }

        @Override
        public Optional<String> exclusion() {
            return identity.exclusion();
        }
    }
}
