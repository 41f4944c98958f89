package weave.tools.ipam;

import java.util.Optional;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Ipam;
import weave.gossip.ipam.IpamException;
import weave.gossip.membership.Membership;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Response;

/**
 * Membership's rules for {@code weave rmpeer}. They do not apply on a host that is no member. Used
 * on the control loop.
 *
 * @param isRestricted whether an ordinary member needs {@code --force}
 */
record RemovalRules(Ipam ipam, Supplier<Optional<Membership>> membership, boolean isRestricted) {
    /**
     * Turns a current nickname into a peer name; empty if no peer has it.
     *
     * @throws RefusalException if it is ambiguous
     */
    Optional<String> resolve(String text) {
        if (membership.get().isEmpty() || text.contains(":")) {
            return Optional.of(text);
        }
        try {
            return ipam.findPeer(text).map(PeerName::toString);
        } catch (IpamException e) {
            throw new RefusalException(Response.CONFLICT, e.getMessage());
        }
    }

    /** The refusal of a host that {@link #needsForce}. */
    static String needsForceFor(String peer) {
        return "this host is no administrator, and "
                + peer
                + " may only be stopped or cut off; run the command on an administrator, or add"
                + " --force if that host and its containers are gone for good";
    }

    boolean needsForce() {
        return isRestricted
                && membership
                        .get()
                        .filter(it -> !it.administration().isAdministrator())
                        .isPresent();
    }
}
