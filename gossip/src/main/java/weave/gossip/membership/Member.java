package weave.gossip.membership;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import weave.core.peer.PeerName;

/**
 * A key that has or had a certificate.
 *
 * @param certificate its first valid one, or else its first
 * @param invitedBy the issuer of that certificate; the founder's own key for the founder
 * @param revokedBy present once the log has a revocation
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
        DISPLACED,

        /** The host has signed its departure. */
        LEFT,

        /** An ephemeral host was absent for too long. */
        EXPIRED
    }

    /** Whether the host is admitted. */
    public boolean isLive() {
        return status == Status.ADMINISTRATOR || status == Status.MEMBER;
    }

    public List<String> groups() {
        return grant().groups();
    }

    public boolean isEphemeral() {
        return grant().isEphemeral();
    }

    /** The absence after which an ephemeral host's membership ends. */
    public Optional<Duration> absence() {
        return grant().absence();
    }

    Grant grant() {
        return certificate.certificate().grant();
    }

    /** The same member under the nickname that it has now. */
    public Member renamed(String current) {
        return new Member(key, name, current, status, certificate, invitedBy, revokedBy);
    }

    /** Such as {@code 7a:2f:9e:01:02:03(host2)}. */
    public String label() {
        return name + "(" + nickName + ")";
    }
}
