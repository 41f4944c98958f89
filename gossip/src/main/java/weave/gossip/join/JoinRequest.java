package weave.gossip.join;

import weave.core.peer.PeerName;
import weave.gossip.handshake.Transcript;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Digest;
import weave.gossip.membership.FieldReader;
import weave.gossip.membership.FieldWriter;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SigningKey;

/**
 * A new host's request for a certificate, with proofs of its token and of its key. Both are bound
 * to the key exchange, so they are of no use on another connection.
 *
 * @param isPreview whether the host only asks if it would be admitted, which leaves the token
 *     unused
 */
public record JoinRequest(
        long token,
        MemberKey key,
        PeerName name,
        boolean isPreview,
        byte[] proof,
        byte[] signature) {
    /** The feature that holds a request, or the issuer's proof of the token, in Base64. */
    public static final String FEATURE = "WeavedJoin";

    private static final String CONTEXT = "weaved join";

    static JoinRequest of(
            JoinToken token, SigningKey key, PeerName name, boolean isPreview, byte[] transcript) {
        MemberKey own = key.publicKey();
        byte[] message = fields(token.id(), own, name, isPreview).bytes(transcript).toBytes();
        return new JoinRequest(
                token.id(), own, name, isPreview, token.prove(message), key.sign(CONTEXT, message));
    }

    public static JoinRequest ofFeature(String value) throws MembershipException {
        FieldReader in = Base64Feature.reader(value);
        return new JoinRequest(
                in.i64(),
                MemberKey.read(in),
                PeerName.fromBytes(in.bytes(PeerName.LENGTH)),
                in.u8() != 0,
                in.bytes(Digest.LENGTH),
                in.bytes(MemberKey.SIGNATURE_LENGTH));
    }

    String toFeature() {
        return Base64Feature.of(fields(token, key, name, isPreview).bytes(proof).bytes(signature));
    }

    /** Whether the sender has a token of this issuer, and the key. */
    public boolean isProved(Administration issuer, Transcript transcript) {
        byte[] message =
                fields(token, key, name, isPreview).bytes(transcript.ofDialler()).toBytes();
        return !name.equals(PeerName.NONE)
                && issuer.isProved(token, message, proof)
                && key.hasSigned(CONTEXT, message, signature);
    }

    /** The issuer's value of {@link #FEATURE}, in answer to a proved request. */
    public String answer(Administration issuer, Transcript transcript) {
        byte[] ofIssuer = issuer.proveIssuer(token, transcript.ofAcceptor());
        return Base64Feature.of(new FieldWriter().bytes(ofIssuer));
    }

    private static FieldWriter fields(long token, MemberKey key, PeerName name, boolean isPreview) {
        return new FieldWriter()
                .i64(token)
                .bytes(key.bytes())
                .bytes(name.toBytes())
                .u8(isPreview ? 1 : 0);
    }
}
