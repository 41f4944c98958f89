package weave.tools.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import weave.core.fastdp.KernelDatapath;
import weave.core.peer.PeerName;
import weave.gossip.crypto.Password;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.store.StateStore;

/**
 * Decides which unattended peers this host keeps forwarding to: those that still share a password
 * with it. Used on the control loop.
 */
public final class UnattendedAdmission {
    /** By then the kernel has dropped every peer that a removed password had admitted. */
    private static final long SETTLE_NANOS =
            TimeUnit.SECONDS.toNanos(3L * KernelDatapath.GRACE_SECONDS);

    private static final Logger LOG = System.getLogger("weaved");

    private final MeshRouter mesh;
    private final ControlLoop loop;
    private final PasswordHistory history;
    private Cancellable settling = () -> {};

    /** Joins a mesh that is about to start. */
    public UnattendedAdmission(
            MeshRouter mesh, ControlLoop loop, StateStore store, PasswordService passwords) {
        this.mesh = mesh;
        this.loop = loop;
        this.history = new PasswordHistory(store);
        mesh.unattended().expectProbeResults();
        loop.execute(() -> passwords.follow(this::passwordsChanged));
    }

    private void passwordsChanged(List<Password> passwords) {
        history.use(passwords);
        settling.cancel();
        settling = loop.schedule(SETTLE_NANOS, history::settle);
    }

    /** Takes the datapath's report of the peers whose kernels respond without a daemon. */
    public void probed(Set<PeerName> peers) {
        Set<PeerName> admitted = new HashSet<>();
        for (PeerName peer : peers) {
            if (isAdmitted(peer)) {
                admitted.add(peer);
            } else {
                LOG.log(Level.INFO, "cutting off peer " + peer + ": a password was removed");
                mesh.unattended().cutOff(peer);
            }
        }
        mesh.unattended().probed(admitted);
    }

    /** Which passwords a peer has is known only if it was connected to this process. */
    private boolean isAdmitted(PeerName peer) {
        return mesh.wasNeighbour(peer) ? mesh.sharesPassword(peer) : !history.isAnyRemoved();
    }
}
