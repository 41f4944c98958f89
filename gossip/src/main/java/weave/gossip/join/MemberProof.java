package weave.gossip.join;

import java.util.Map;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.handshake.Transcript;
import weave.gossip.membership.Credential;
import weave.gossip.membership.Digest;
import weave.gossip.membership.FieldReader;
import weave.gossip.membership.FieldWriter;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Refusal;

/**
 * Shows that one end of a connection holds a key, and says which certificate the key has. Sealed
 * under the connection's key, it is the signature and MAC of the SIGMA key exchange.
 */
public record MemberProof(Digest network, MemberKey key, byte[] signature, Credential credential) {
    /** The feature that holds a proof in Base64, or nothing on a host that is no member yet. */
    public static final String FEATURE = "WeavedMember";

    private static final String REFUSAL_FEATURE = "WeavedRefusal";

    /** The features of an acceptor that refuses a caller's proof: only the reason. */
    public static Map<String, String> refusal(Refusal reason) {
        return Map.of(REFUSAL_FEATURE, reason.code());
    }

    public static Optional<Refusal> refusalIn(Map<String, String> features) {
        return Optional.ofNullable(features.get(REFUSAL_FEATURE)).map(Refusal::ofCode);
    }

    /**
     * @param transcript the hash of the key exchange for this end's role
     */
    public static MemberProof of(Membership membership, boolean dialler, byte[] transcript) {
        HostIdentity own = membership.identity();
        byte[] signed = signed(own.network(), own.certificate().name(), transcript);
        return new MemberProof(
                own.network(),
                own.key().publicKey(),
                own.key().sign(context(dialler), signed),
                membership.credential());
    }

    public static MemberProof read(FieldReader in) throws MembershipException {
        return new MemberProof(
                Digest.read(in),
                MemberKey.read(in),
                in.bytes(MemberKey.SIGNATURE_LENGTH),
                Credential.read(in));
    }

    public static MemberProof ofFeature(String value) throws MembershipException {
        return read(Base64Feature.reader(value));
    }

    public FieldWriter write(FieldWriter out) {
        credential.write(out.bytes(network.bytes()).bytes(key.bytes()).bytes(signature));
        return out;
    }

    public String toFeature() {
        return Base64Feature.of(write(new FieldWriter()));
    }

    /** Whether the key has signed this connection's key exchange, under the name that it gave. */
    public boolean isSigned(PeerName name, boolean dialler, Transcript transcript) {
        byte[] signed = signed(network, name, transcript.signedBy(dialler));
        return key.hasSigned(context(dialler), signed, signature);
    }

    private static String context(boolean dialler) {
        return dialler ? "weaved dialler" : "weaved acceptor";
    }

    private static byte[] signed(Digest network, PeerName name, byte[] transcript) {
        return new FieldWriter()
                .bytes(network.bytes())
                .bytes(name.toBytes())
                .bytes(transcript)
                .toBytes();
    }
}
