package weave.gossip.wire;

import java.util.ArrayList;
import java.util.List;
import weave.core.peer.PeerName;

/**
 * A message by which peers detect two running hosts with one peer name (docs/protocol/mesh.md). A
 * response repeats the candidate's UID, which is drawn at its start. That proves that the responder
 * ran at the same time as the candidate.
 */
public sealed interface IdentityMessage {
    /** The most peers in the path of a challenge. */
    int PATH_MAX = 255;

    /** The sender accepts the receiver as a neighbour. */
    record Admit() implements IdentityMessage {}

    /** The sender is challenging an earlier incarnation of the receiver's name. */
    record Verifying() implements IdentityMessage {}

    /**
     * Asks whichever other incarnation has {@code name} to respond or to yield.
     *
     * @param id identifies the message while it is gossiped
     * @param address the candidate's IP address; empty if unknown
     * @param path the peers that have sent it, the verifier first; empty in gossip
     */
    record Challenge(
            long id, PeerName name, Incarnation candidate, String address, List<PeerName> path)
            implements IdentityMessage {
        public Challenge {
            path = List.copyOf(path);
        }

        public Challenge via(PeerName hop) {
            List<PeerName> longer = new ArrayList<>(path);
            longer.add(hop);
            return new Challenge(id, name, candidate, address, longer);
        }

        public Challenge at(String candidateAddress) {
            return new Challenge(id, name, candidate, candidateAddress, path);
        }
    }

    /**
     * The incumbent is running and keeps the name.
     *
     * @param id identifies the message while it is gossiped
     * @param candidate as in the challenge
     * @param address the incumbent's IP address; empty if unknown
     */
    record Alive(
            long id, PeerName name, Incarnation candidate, Incarnation incumbent, String address)
            implements IdentityMessage {
        public Alive at(String incumbentAddress) {
            return new Alive(id, name, candidate, incumbent, incumbentAddress);
        }
    }

    /** The route of a challenge leads to no other incarnation that could respond. */
    record Absent(PeerName name, long candidateUid) implements IdentityMessage {}

    /** The incumbent's kernel acknowledges data, so its process still exists. */
    record Delivered(PeerName name, long candidateUid) implements IdentityMessage {}

    default byte[] encode() {
        return IdentityCodec.encode(this);
    }

    /**
     * Decodes untrusted bytes. Bytes after the last field are ignored.
     *
     * @throws WireException if they are malformed
     */
    static IdentityMessage decode(byte[] bytes) throws WireException {
        return IdentityCodec.decode(bytes);
    }
}
