package weave.gossip.join;

import java.util.List;
import java.util.Map;
import weave.core.peer.PeerName;
import weave.gossip.membership.Credential;
import weave.gossip.membership.Digest;
import weave.gossip.membership.DocumentStamp;
import weave.gossip.membership.FieldReader;
import weave.gossip.membership.Head;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.SignedDocument;
import weave.gossip.wire.ProtocolMessage;

/** A message with the tag {@link ProtocolMessage#MEMBERSHIP}. */
public sealed interface MembershipMessage {
    /** The proof of a host that has become a member since its features. */
    record Proof(MemberProof proof) implements MembershipMessage {}

    /**
     * Says which records the sender has.
     *
     * @param wantsReply whether a receiver that lacks some answers with its own summary
     */
    record Summary(List<Head> heads, boolean wantsReply) implements MembershipMessage {}

    /** Records that a summary lacked, each after those that it refers to. */
    record Records(List<LogRecord> records) implements MembershipMessage {}

    /** The receiver is not admitted, or no longer. */
    record Refused(Refusal reason) implements MembershipMessage {}

    /**
     * The answer to a {@link JoinRequest}.
     *
     * @param credential the new host's; empty for a preview
     * @param facts about the network, for the new host's checks
     */
    record Welcome(
            LogRecord founding,
            PeerName issuer,
            MemberProof proof,
            Credential credential,
            Map<String, String> facts)
            implements MembershipMessage {}

    /** The digest of the sender's documents. A receiver with another one offers all of its own. */
    record Checksum(Digest digest) implements MembershipMessage {}

    /** Documents that the sender has. */
    record Offer(List<DocumentStamp> stamps) implements MembershipMessage {}

    /** Asks for the documents in some slots. */
    record Want(List<Digest> slots) implements MembershipMessage {}

    /** The answer to a {@link Want}, or documents that cannot wait for one. */
    record Delivery(List<SignedDocument> documents) implements MembershipMessage {}

    /** A message of a later version, which is ignored. */
    record Unknown(int type) implements MembershipMessage {}

    default ProtocolMessage encode() {
        return new ProtocolMessage(ProtocolMessage.MEMBERSHIP, MembershipCodec.encode(this));
    }

    static MembershipMessage decode(byte[] payload) throws MembershipException {
        return MembershipCodec.decode(new FieldReader(payload));
    }
}
