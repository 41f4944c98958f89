package weave.gossip.membership;

import java.util.Optional;
import weave.core.peer.PeerName;

/**
 * A key that has or had a certificate.
 *
 * @param certificate its first valid one, or else its first
 * @param invitedBy the issuer of that certificate; the founder's own key for the founder
 * @param revokedBy present for {@link Status#REVOKED}
 */
public record Member(
        MemberKey key,
        PeerName name,
        String nickName,
        Status status,
        LogRecord certificate,
        MemberKey invitedBy,
        Optional<MemberKey> revokedBy) {
    /** What the log says of a key. */
    public enum Status {
        ADMINISTRATOR,
        MEMBER,
        REVOKED,

        /** Its issuer signed the certificate after its own last valid record. */
        VOID,

        /** The peer name belongs to a senior administrator, or else to an earlier certificate. */
        DISPLACED
    }

    /** Whether the host is admitted. */
    public boolean isLive() {
        return status == Status.ADMINISTRATOR || status == Status.MEMBER;
    }

    /** Such as {@code 7a:2f:9e:01:02:03(host2)}. */
    public String label() {
        return name + "(" + nickName + ")";
    }
}
