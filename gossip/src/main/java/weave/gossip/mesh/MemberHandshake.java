package weave.gossip.mesh;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.handshake.Authenticator;
import weave.gossip.handshake.Transcript;
import weave.gossip.join.DocumentFeatures;
import weave.gossip.join.JoinHandshake;
import weave.gossip.join.JoinRequest;
import weave.gossip.join.MemberProof;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Refusal;
import weave.gossip.wire.Features;
import weave.gossip.wire.WireException;

/**
 * Membership in one introduction. The dialler signs first, so an acceptor reveals its name only to
 * a caller that has proved a password, a member's key or a valid token.
 */
final class MemberHandshake implements Authenticator {
    private static final PeerName ANONYMOUS = new PeerName(1);

    /** {@code null} on a host that is no member. */
    private final Membership membership;

    private final boolean outbound;
    private final int passwordCount;
    private Transcript transcript;
    private PeerName remoteName = PeerName.NONE;
    private MemberProof proof;
    private JoinRequest request;
    private Refusal refusal;
    private Optional<Refusal> rejection = Optional.empty();

    /**
     * @param passwordCount how many of the handshake's secrets are passwords, which come first
     */
    MemberHandshake(Optional<Membership> membership, boolean outbound, int passwordCount) {
        this.membership = membership.orElse(null);
        this.outbound = outbound;
        this.passwordCount = passwordCount;
    }

    @Override
    public Map<String, String> offer(byte[] hash) {
        return membership == null
                ? Map.of(DocumentFeatures.FEATURE, "")
                : Map.of(
                        MemberProof.FEATURE,
                        MemberProof.of(membership, true, hash).toFeature(),
                        DocumentFeatures.FEATURE,
                        DocumentFeatures.valueOf(membership));
    }

    @Override
    public void examine(Map<String, String> remote, int index, Optional<Transcript> hashes) {
        transcript = hashes.orElse(null);
        rejection = MemberProof.refusalIn(remote).filter(_ -> outbound);
        try {
            remoteName = Features.parse(remote).name();
            String value = remote.getOrDefault(MemberProof.FEATURE, "");
            if (!outbound && membership != null && remote.containsKey(JoinRequest.FEATURE)) {
                examine(JoinRequest.ofFeature(remote.get(JoinRequest.FEATURE)));
                return;
            }
            if (!value.isEmpty()) {
                proof = verified(MemberProof.ofFeature(value));
            }
            refusal = judge(index < passwordCount).orElse(null);
        } catch (WireException | MembershipException _) {
            refusal = Refusal.CERTIFICATE_INVALID;
        }
    }

    @Override
    public Map<String, String> answer(Map<String, String> own) {
        if (refusal != null) {
            return MemberProof.refusal(refusal);
        }
        if (request != null) {
            Map<String, String> few =
                    new LinkedHashMap<>(JoinHandshake.minimalFeatures(ANONYMOUS, ""));
            few.put(JoinRequest.FEATURE, request.answer(membership.administration(), transcript));
            return few;
        }
        Map<String, String> features = new LinkedHashMap<>(own);
        if (membership != null && transcript != null) {
            features.put(MemberProof.FEATURE, prove(membership).toFeature());
            features.put(DocumentFeatures.FEATURE, DocumentFeatures.valueOf(membership));
        } else if (transcript != null) {
            features.put(DocumentFeatures.FEATURE, "");
        }
        return features;
    }

    /** Why the acceptor has refused this dialler. */
    Optional<Refusal> rejection() {
        return rejection;
    }

    /** Why this end refuses the other. */
    Optional<Refusal> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** A request whose token and key are proved. */
    Optional<JoinRequest> request() {
        return Optional.ofNullable(request);
    }

    /** The membership that this end's features have proved. */
    Optional<Membership> announced() {
        return Optional.ofNullable(membership);
    }

    /** The proof in the other end's features, with a verified signature. */
    Optional<MemberProof> proof() {
        return Optional.ofNullable(proof);
    }

    /** Whether the key exchange is one that members sign. */
    boolean isSignable() {
        return transcript != null;
    }

    MemberProof prove(Membership own) {
        return MemberProof.of(own, outbound, transcript.signedBy(outbound));
    }

    /**
     * @throws MembershipException unless the other end has signed this key exchange
     */
    MemberProof verified(MemberProof received) throws MembershipException {
        if (transcript == null || !received.isSigned(remoteName, !outbound, transcript)) {
            throw new MembershipException("the signature of the handshake is invalid");
        }
        return received;
    }

    private void examine(JoinRequest received) {
        if (transcript != null && received.isProved(membership.administration(), transcript)) {
            request = received;
        } else {
            refusal = Refusal.TOKEN_UNKNOWN;
        }
    }

    private Optional<Refusal> judge(boolean hasPassword) {
        if (membership == null) {
            return Optional.empty();
        }
        MemberVerdict verdict =
                MemberVerdict.of(membership, remoteName, Optional.ofNullable(proof));
        return verdict.isMember() || hasPassword
                ? verdict.refusal()
                : verdict.refusal().or(() -> Optional.of(Refusal.CERTIFICATE_INVALID));
    }
}
