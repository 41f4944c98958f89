package weave.tools.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import weave.core.conductor.FastDatapath;
import weave.core.fastdp.KernelDatapath;
import weave.core.fastdp.LostPeer;
import weave.core.fastdp.LostPeer.State;
import weave.core.peer.PeerName;
import weave.gossip.crypto.Password;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.store.StateStore;
import weave.tools.daemon.Revocations;

/**
 * Decides which unattended peers this host keeps forwarding to: members, and those that still share
 * a password with it. A suspended peer is probed, and resumed, only while it also owns address
 * ranges. Used on the control loop.
 */
public final class UnattendedAdmission {
    /** By then the kernel has dropped every peer that a removed password had admitted. */
    private static final long SETTLE_NANOS =
            TimeUnit.SECONDS.toNanos(3L * KernelDatapath.GRACE_SECONDS);

    private static final Logger LOG = System.getLogger("weaved");

    private final MeshRouter mesh;
    private final ControlLoop loop;
    private final PasswordHistory history;
    private final FastDatapath datapath;

    /** The lost peers that owned ranges at the last report. */
    private Set<PeerName> owners = Set.of();

    /** The addresses of the direct peers then. The mesh knows their names only once connected. */
    private Map<String, InetAddress> given = Map.of();

    private Set<PeerName> suspended = Set.of();
    private Cancellable settling = () -> {};

    /** Joins a mesh that is about to start. */
    public UnattendedAdmission(
            MeshRouter mesh,
            ControlLoop loop,
            StateStore store,
            PasswordService passwords,
            FastDatapath datapath) {
        this.datapath = datapath;
        this.mesh = mesh;
        this.loop = loop;
        this.history = new PasswordHistory(store);
        mesh.unattended().expectProbeResults();
        loop.execute(() -> passwords.follow(this::passwordsChanged));
        Revocations.follow(mesh.membership(), datapath::dropUnnamed);
        datapath.onLostPeers(peers -> loop.execute(() -> decide(peers)));
    }

    private void passwordsChanged(List<Password> passwords) {
        history.use(passwords);
        settling.cancel();
        settling = loop.schedule(SETTLE_NANOS, history::settle);
    }

    private void decide(List<LostPeer> peers) {
        Set<InetAddress> forgotten = peers.isEmpty() ? Set.of() : newlyForgotten();
        if (peers.isEmpty()) {
            given = Map.of();
        }
        Set<PeerName> unattended = new HashSet<>();
        Set<PeerName> nextOwners = new HashSet<>();
        Set<PeerName> nextSuspended = new HashSet<>();
        for (LostPeer peer : peers) {
            PeerName name = new PeerName(peer.name());
            boolean isOwner = mesh.unattended().isOwner(name);
            if (peer.state() != State.SILENT && !isAdmitted(name)) {
                cutOff(name, "a password was removed");
            } else if (!isOwner && owners.contains(name)) {
                cutOff(name, "another peer has taken over its ranges");
            } else if (forgotten.contains(peer.ip())) {
                cutOff(name, "it was forgotten");
            } else if (!isOwner && !peer.isForwarded()) {
                // The ring is read before the mesh begins.
                if (mesh.hasBegun()) {
                    datapath.drop(peer.name());
                }
            } else {
                if (isOwner) {
                    nextOwners.add(name);
                }
                switch (peer.state()) {
                    case UNATTENDED -> unattended.add(name);
                    case SUSPENDED -> nextSuspended.add(name);
                    case RETURNED -> resume(name);
                    case SILENT -> {}
                }
            }
        }
        nextSuspended.stream()
                .filter(peer -> !suspended.contains(peer))
                .forEach(peer ->
                        LOG.log(
                                Level.INFO,
                                "suspending forwarding to peer "
                                        + peer
                                        + ": no response to probes"));
        suspended = nextSuspended;
        owners = nextOwners;
        mesh.unattended().awaited(owners);
        mesh.unattended().probed(unattended);
    }

    /** A name that merely resolves to another address is not forgotten. */
    private Set<InetAddress> newlyForgotten() {
        Map<String, InetAddress> before = new HashMap<>(given);
        given = mesh.givenAddresses();
        before.keySet().removeAll(given.keySet());
        Set<InetAddress> forgotten = new HashSet<>(before.values());
        forgotten.removeAll(new HashSet<>(given.values()));
        // An unresolved name has no address, and neither has a peer behind a connected relay.
        forgotten.remove(null);
        return forgotten;
    }

    private void resume(PeerName peer) {
        LOG.log(Level.INFO, "resuming forwarding to peer " + peer);
        datapath.resume(peer.value());
    }

    private void cutOff(PeerName peer, String reason) {
        LOG.log(Level.INFO, "cutting off peer " + peer + ": " + reason);
        mesh.unattended().cutOff(peer);
    }

    /** Which passwords a peer has is known only if it was connected to this process. */
    private boolean isAdmitted(PeerName peer) {
        return mesh.wasNeighbour(peer)
                ? mesh.sharesPassword(peer)
                : !history.isAnyRemoved() || isMember(peer);
    }

    private boolean isMember(PeerName peer) {
        return mesh.membership().current().flatMap(own -> own.roster().holderOf(peer)).isPresent();
    }
}
