package weave.tools.ipam;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.FileIpamStore;
import weave.gossip.ipam.HostInventory;
import weave.gossip.ipam.Ipam;
import weave.gossip.ipam.IpamConfig;
import weave.gossip.ipam.IpamMesh;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.ipam.Quarantine;
import weave.gossip.ipam.UnattendedQuarantine;
import weave.gossip.membership.Membership;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.store.StateStore;
import weave.gossip.topology.Peer;
import weave.tools.daemon.BackgroundValue;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.report.Report;
import weave.tools.mesh.ClusterPeers;
import weave.tools.mesh.IdentityService;
import weave.tools.mesh.PeersService;
import weave.tools.mesh.StartPeers;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.workload.BridgeInventory;
import weave.tools.workload.PortReconciler;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.Ipv6Settings;
import weave.tools.workload.addressing.Liveness;
import weave.tools.workload.namespace.Identity;

/** The addresses of a node. */
public final class IpamService implements Service {
    private static final String QUARANTINE_KEY = "quarantined-addresses";
    private static final String INHERITED_KEY = "quarantined-ranges";

    private final MeshRouter mesh;
    private final NettyControlLoop loop;
    private final StateStore store;
    private final IdentityService identity;
    private final Liveness liveness;
    private final UnaryOperator<String> names;
    private final boolean isKubernetesNode;
    private final BooleanSupplier haveSourcesAnswered;
    private final Ipv6Settings ipv6;
    private final Ipam ipam;
    private final RemovalRules removal;
    private final OwnedRanges owned;

    /** Used on the control loop. */
    private Cancellable expiry;

    /**
     * Joins a mesh that is about to start. Blocks, so it must not run on the control loop.
     *
     * @param found the addresses that are on the bridge and behind its ports
     * @param hasAdoptedBridge whether the bridge existed before this start
     * @param names replaces container ids in a text by the containers' names
     * @param haveSourcesAnswered whether the mesh has a list from every peer source
     */
    public IpamService(
            IpamSettings settings,
            NodeConfig node,
            MeshRouter mesh,
            NettyControlLoop loop,
            StateStore store,
            IdentityService identity,
            Liveness liveness,
            BridgeInventory found,
            PortReconciler ports,
            boolean hasAdoptedBridge,
            UnaryOperator<String> names,
            BooleanSupplier haveSourcesAnswered) {
        this.mesh = mesh;
        this.loop = loop;
        this.store = store;
        this.identity = identity;
        this.liveness = liveness;
        this.names = names;
        this.ipv6 = settings.ipv6();
        this.haveSourcesAnswered = haveSourcesAnswered;
        this.isKubernetesNode = node.isKubernetesNode();
        IpamConfig config = settings.config(mesh.name(), node.nickname());
        boolean isLost = isStateLost(hasAdoptedBridge);
        Function<Cidr, HostInventory> inventory =
                range -> new HostInventory(found.inRing(ipv6.twins(range)), isLost);
        this.ipam = CompletableFuture.supplyAsync(() -> start(config, inventory), loop).join();
        this.removal =
                new RemovalRules(ipam, mesh.membership()::current, settings.restrictsRemoval());
        found.watch(
                ports, holder -> loop.execute(() -> ipam.allocator().containerDestroyed(holder)));
        this.owned = new OwnedRanges(ipam.allocator(), () -> identity.allocationHold().isPresent());
    }

    private Ipam start(IpamConfig config, Function<Cidr, HostInventory> inventory) {
        Ipam started =
                Ipam.startWithInventory(
                        config,
                        inventory,
                        loop,
                        new Reach(
                                mesh,
                                this::isClusterKnown,
                                ClusterPeers.areThere(store),
                                rememberedMembers(),
                                identity,
                                quarantine(QUARANTINE_KEY),
                                quarantine(INHERITED_KEY)),
                        new FileIpamStore(store, loop),
                        mesh::registerChannel,
                        new SecureRandom(),
                        Clock.systemUTC());
        started.allocator().nameHolders(ident -> names.apply(Identity.shown(ident)));
        mesh.unattended().ownersBy(started.allocator()::isOwner);
        expiry = Ipam.expireHosts(mesh, loop, Optional.of(started));
        return started;
    }

    /** The members that this host has been connected to, each as its name and address. */
    private List<String> rememberedMembers() {
        return new String(
                        store.get(PeersService.MEMBERS).orElse(new byte[0]), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.replaceFirst(" (\\S+) .*", " at $1"))
                .toList();
    }

    private Quarantine quarantine(String key) {
        UnattendedQuarantine quarantine =
                new UnattendedQuarantine(
                        mesh.unattended()::mayAnyBeUnattended,
                        loop::nanoTime,
                        store.get(key).orElse(new byte[0]),
                        new BackgroundValue(store, key)::set);
        mesh.unattended().onChange(quarantine::update);
        return quarantine;
    }

    /**
     * Whether a router has run here whose state this one does not have. Every run writes its peers
     * down, after this is asked.
     */
    private boolean isStateLost(boolean hasAdoptedBridge) {
        boolean hasTraces = hasAdoptedBridge || mesh.membership().current().isPresent();
        return store.damage().isPresent() || (hasTraces && !StartPeers.hasRun(store));
    }

    @Override
    public String name() {
        return "ipam";
    }

    /** Hands out addresses to threads that may wait. */
    public AddressPool pool() {
        return new AllocatorPool(loop, ipam.allocator(), identity::allocationHold, names, ipv6);
    }

    /** Takes over addresses from peers that are gone. */
    public AddressReclaim reclaim() {
        return new AllocatorReclaim(
                loop,
                loop::nanoTime,
                ipam.allocator(),
                () -> mesh.peers().all().size() <= 1 && mesh.expectedPeerCount() > 0,
                peer ->
                        mesh.unattended().all().stream()
                                .map(PeerName::toString)
                                .anyMatch(peer::equals));
    }

    /** Creates the service that passes this host's ranges to an operator's command. */
    public RangesService ranges(RangesSettings settings) {
        return new RangesService(settings, owned::current, owned::hasLeft, loop);
    }

    /** For {@code weave join}. Used on the control loop. */
    public Ipam ipam() {
        return ipam;
    }

    /** How they are shared. On the control loop. */
    public IpamStatus status() {
        return ipam.allocator().status();
    }

    @Override
    public void addRoutes(Routes routes) {
        IpamRoutes.addTo(routes, ipam.allocator(), removal, liveness, loop, owned::markLeft);
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(new IpamMetrics(mesh.name(), ipam.allocator()::status));
    }

    @Override
    public Report addTo(Report report) {
        return report.with(IpamReport.of(ipv6, ipam.allocator().status(), names));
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
        loop.execute(() -> {
            expiry.cancel();
            ipam.stop();
        });
    }

    /**
     * Whether all peers are given that are to come. A node that did not know the others yet would
     * divide the addresses with nobody, as would each of them.
     */
    private boolean isClusterKnown() {
        return isKubernetesNode ? ClusterPeers.areKnown(store) : haveSourcesAnswered.getAsBoolean();
    }

    /** The mesh as those who agree on addresses see it. */
    private record Reach(
            MeshRouter mesh,
            BooleanSupplier isComplete,
            boolean inherits,
            List<String> remembered,
            IdentityService identity,
            Quarantine quarantine,
            Quarantine inheritanceQuarantine)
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
        public long incarnation(PeerName peer) {
            return mesh.peers().find(peer).map(Peer::uid).orElse(0L);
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
            // A founder that has lost its log too would take itself for the only member.
            boolean isLogLost =
                    membership().filter(it -> it.roster().records().size() == 1).isPresent();
            return isLogLost && !remembered.isEmpty() ? remembered : mesh.missingPeers();
        }

        @Override
        public Optional<Membership> membership() {
            return mesh.membership().current();
        }

        @Override
        public Optional<String> hold() {
            return identity.allocationHold();
        }

        @Override
        public void onHoldEnded(Runnable listener) {
            mesh.onNameVerified(listener);
        }

        @Override
        public Optional<String> exclusion() {
            return identity.exclusion();
        }
    }
}
