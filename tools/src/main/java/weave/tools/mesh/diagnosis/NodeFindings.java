package weave.tools.mesh.diagnosis;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.membership.MeshMembership;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.MeshStatus;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.topology.Peer;
import weave.tools.daemon.Services;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/**
 * The daemon's list of findings. It is built when a reader requests it, so it costs nothing while
 * there is none. Used on the control loop.
 */
public final class NodeFindings {
    private final MeshRouter mesh;
    private final Executor loop;
    private final PeerName self;
    private final Services services;
    private final BooleanSupplier isReady;
    private final NeighbourAddresses neighbours;
    private final NeighbourMtus mtus;
    private final AbsentHosts absent;
    private final DepartureChannel departures;

    /**
     * Joins a mesh that is about to start.
     *
     * @param addresses empty if address allocation is off
     */
    public NodeFindings(
            MeshRouter mesh,
            NettyControlLoop loop,
            Services services,
            BooleanSupplier isReady,
            NeighbourAddresses neighbours,
            NeighbourMtus mtus,
            Optional<Supplier<IpamStatus>> addresses) {
        this.mesh = mesh;
        this.loop = loop;
        this.self = mesh.name();
        this.services = services;
        this.isReady = isReady;
        this.neighbours = neighbours;
        this.mtus = mtus;
        this.absent =
                new AbsentHosts(
                        peer -> mesh.peers().find(peer).isPresent(),
                        mesh.membership()::isRevoked,
                        () -> addresses.map(ipam -> ipam.get().entries()).orElse(List.of()),
                        loop::nanoTime);
        this.departures = new DepartureChannel(this::left);
        departures.join(mesh::registerChannel);
        mesh.onPeersRemoved(absent::lost);
        mesh.peers().onRestart(absent::restarted);
    }

    public List<FindingReport> list() {
        MeshStatus status = mesh.ownStatus();
        List<FindingReport> own = new ArrayList<>(services.findings());
        own.addAll(mtus.mismatches(nicknames(status)));
        return FindingList.of(
                isReady.getAsBoolean(),
                own,
                status,
                mtus.own(),
                isExpelled() ? List.of() : absent.list(),
                mesh.unattended().all(),
                neighbours::peerAt);
    }

    /** Such a host cannot tell whether the others run, and must not advise removing them. */
    private boolean isExpelled() {
        MeshMembership members = mesh.membership();
        boolean isRefused =
                members.rejection().isPresent()
                        && members.neighbours().stream().allMatch(it -> it.key().isEmpty());
        return isRefused
                || members.current()
                        .flatMap(own -> own.roster().member(own.identity().key().publicKey()))
                        .filter(member -> !member.isLive())
                        .isPresent();
    }

    /** Those of the connected peers. */
    private Map<PeerName, String> nicknames(MeshStatus status) {
        Map<PeerName, String> nicknames = new TreeMap<>();
        status.connections().stream()
                .filter(connection -> connection.overlay() != null)
                .flatMap(connection -> mesh.peers().find(connection.remote()).stream())
                .forEach(peer -> nicknames.put(peer.name(), peer.nickName()));
        return nicknames;
    }

    public AbsentHosts absentHosts() {
        return absent;
    }

    /** Notifies the other peers that this host leaves for good. */
    public void announceReset() {
        announce(self);
    }

    /** The same routes, in which a successful {@code weave rmpeer} clears the host's finding. */
    public Routes observing(Routes routes) {
        return new Routes(routes).add("DELETE", "/peer/{id}", request -> remove(routes, request));
    }

    private CompletionStage<Response> remove(Routes routes, Request request) {
        // Looked up first: afterwards the ring no longer names the host.
        Optional<PeerName> host = absent.find(request.part("id"));
        return routes.answer(request)
                .thenApply(response -> {
                    if (response.status() == Response.OK) {
                        loop.execute(() -> host.ifPresent(this::removed));
                    }
                    return response;
                });
    }

    private void removed(PeerName host) {
        left(host, self);
        announce(host);
    }

    /** The host's addresses will be allocated again, so its kernel must not stay in the network. */
    private void left(PeerName host, PeerName source) {
        absent.left(host, source);
        if (mesh.peers().find(host).isEmpty()) {
            mesh.unattended().cutOff(host);
        }
    }

    private void announce(PeerName host) {
        departures.announce(
                host,
                mesh.peers().all().stream()
                        .map(Peer::name)
                        .filter(peer -> !peer.equals(self))
                        .toList());
    }
}
