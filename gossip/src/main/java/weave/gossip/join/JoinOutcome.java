package weave.gossip.join;

import java.util.Map;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.Refusal;

/** The end of one {@link JoinHandshake}. */
public sealed interface JoinOutcome {
    /**
     * The token's issuer has proved that it belongs to the token's network, and accepts the
     * request.
     *
     * @param identity empty for a preview
     * @param facts what the issuer says about the network
     */
    record Accepted(PeerName issuer, Optional<HostIdentity> identity, Map<String, String> facts)
            implements JoinOutcome {}

    /** A host that knows the network's fingerprint has refused the request. */
    record Refused(Refusal reason) implements JoinOutcome {}

    /** The address leads to no member of the token's network, or the connection has failed. */
    record Failed(String reason) implements JoinOutcome {}
}
