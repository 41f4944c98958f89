package weave.tools.daemon;

import java.util.Optional;
import java.util.Set;
import weave.core.peer.PeerName;
import weave.gossip.membership.MeshMembership;

/** Notices the revocations that this daemon has not started with. Used on the control loop. */
public final class Revocations {
    private final MeshMembership members;
    private final Runnable listener;

    /** Empty until the host is a member. */
    private Optional<Set<PeerName>> known;

    private Revocations(MeshMembership members, Runnable listener) {
        this.members = members;
        this.listener = listener;
        this.known = current();
    }

    /** Runs a listener whenever further hosts are revoked. */
    public static void follow(MeshMembership members, Runnable listener) {
        members.onChange(new Revocations(members, listener)::changed);
    }

    private void changed() {
        Optional<Set<PeerName>> before = known;
        known = current();
        if (before.isPresent() && !before.get().containsAll(known.orElseThrow())) {
            listener.run();
        }
    }

    private Optional<Set<PeerName>> current() {
        return members.current().map(membership -> membership.roster().revokedNames());
    }
}
