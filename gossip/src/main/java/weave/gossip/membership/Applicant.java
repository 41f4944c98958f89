package weave.gossip.membership;

import java.util.Optional;
import weave.core.peer.PeerName;

/**
 * A host that asks for a certificate.
 *
 * @param knowsDocuments whether its version follows {@link SignedDocument}s
 * @param departure of the key that it had before a reset; unverified
 */
public record Applicant(
        MemberKey key,
        PeerName name,
        String nickName,
        boolean knowsDocuments,
        Optional<SignedDocument> departure) {}
