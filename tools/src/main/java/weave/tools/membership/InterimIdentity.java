package weave.tools.membership;

import java.security.SecureRandom;
import java.time.Instant;
import weave.core.peer.PeerName;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.Membership;

/**
 * Lets a host that has lost its key start encrypted, until {@code weave join} has finished. It is
 * the founding certificate of a network of its own, marked by an empty nickname.
 */
public final class InterimIdentity {
    private InterimIdentity() {}

    public static HostIdentity create(PeerName name) {
        return HostIdentity.found(name, "", Instant.now(), new SecureRandom());
    }

    static boolean isInUse(Membership own) {
        return own.identity().credential().path().isEmpty()
                && own.identity().certificate().nickName().isEmpty()
                && own.roster().records().size() == 1;
    }
}
