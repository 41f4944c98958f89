package weave.gossip.join;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.crypto.KeyPair;
import weave.gossip.handshake.Authenticator;
import weave.gossip.handshake.Transcript;
import weave.gossip.membership.Digest;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.SignedDocument;
import weave.gossip.membership.SigningKey;
import weave.gossip.wire.Features;
import weave.gossip.wire.Introduction;
import weave.gossip.wire.IntroductionResult;
import weave.gossip.wire.IntroductionTerms;
import weave.gossip.wire.KeyExchangeOptions;
import weave.gossip.wire.ProtocolMessage;
import weave.gossip.wire.WireException;

/**
 * The new host's side of one TCP connection to a token's issuer. Send the bytes of {@link #start},
 * pass what arrives to {@link #receive} and send its answers, until there is an {@link #outcome}.
 * Then close the connection. The caller sets the timeouts.
 */
public final class JoinHandshake {
    /** Far more than an answer needs. */
    private static final int LENGTH_MAX = 1 << 20;

    private static final String STRANGER = "the host there is no member of the token's network";

    private final JoinToken token;
    private final SigningKey key;
    private final boolean isPreview;
    private final PeerName name;
    private final Introduction introduction;
    private Optional<Transcript> transcript = Optional.empty();
    private Optional<JoinOutcome> outcome = Optional.empty();
    private Optional<SignedDocument> departure = Optional.empty();
    private String offer = "";
    private long length;

    /**
     * @param key a new key. After a lost answer, the same key is accepted again with a used token
     * @param isPreview whether only to ask if the host would be admitted, and for the facts
     */
    public JoinHandshake(
            JoinToken token,
            SigningKey key,
            PeerName name,
            String nickName,
            boolean isPreview,
            SecureRandom random) {
        this.token = token;
        this.key = key;
        this.name = name;
        this.isPreview = isPreview;
        this.introduction =
                new Introduction(
                        new IntroductionTerms(
                                minimalFeatures(name, nickName),
                                IntroductionTerms.VERSION_MAX,
                                IntroductionTerms.VERSION_MAX,
                                JoinToken.joinKey(token.network()),
                                true,
                                () -> KeyPair.generate(random)),
                        new KeyExchangeOptions(List.of(), false, true, random),
                        new Requester());
    }

    /** The features that every introduction needs, and no others. */
    public static Map<String, String> minimalFeatures(PeerName name, String nickName) {
        return new Features(name, nickName, 0, 0, false, 0, false, false, List.of(), Map.of())
                .toMap();
    }

    /** Presents the departure of the key that this host had before a reset. */
    public JoinHandshake after(Optional<SignedDocument> signed) {
        departure = signed;
        return this;
    }

    /** Sends a {@link JoinOffer}, given in Base64url, with the request. */
    public JoinHandshake offering(String ring) {
        offer = ring;
        return this;
    }

    public byte[] start() {
        return introduction.start();
    }

    /** Returns the bytes to send now, which may be none. */
    public byte[] receive(ByteBuffer chunk) {
        byte[] answer = new byte[0];
        length += chunk.remaining();
        if (outcome.isPresent()) {
            return answer;
        }
        if (introduction.result() instanceof IntroductionResult.Done done) {
            done.decoder().feed(chunk);
        } else {
            answer = introduction.receive(chunk);
        }
        outcome = outcome.or(this::evaluate);
        if (outcome.isEmpty() && length > LENGTH_MAX) {
            outcome = Optional.of(new JoinOutcome.Failed("the answer is too long"));
        }
        return answer;
    }

    /** The other end has closed or reset the connection. */
    public void endOfStream() {
        String reason = introduction.comparesPasswords() ? STRANGER : "the connection was closed";
        outcome = outcome.or(() -> Optional.of(new JoinOutcome.Failed(reason)));
    }

    public Optional<JoinOutcome> outcome() {
        return outcome;
    }

    private Optional<JoinOutcome> evaluate() {
        try {
            return switch (introduction.result()) {
                case IntroductionResult.Pending _ -> Optional.empty();
                case IntroductionResult.Failed it ->
                        Optional.of(
                                new JoinOutcome.Failed(
                                        it.passwordMismatch() ? STRANGER : it.reason()));
                case IntroductionResult.Done it -> answerOf(it);
            };
        } catch (WireException | MembershipException e) {
            return Optional.of(new JoinOutcome.Failed("invalid answer: " + e.getMessage()));
        }
    }

    private Optional<JoinOutcome> answerOf(IntroductionResult.Done done)
            throws WireException, MembershipException {
        ProtocolMessage message = done.decoder().next();
        if (message == null) {
            return Optional.empty();
        }
        if (message.tag() != ProtocolMessage.MEMBERSHIP) {
            throw new MembershipException("unexpected tag " + message.tag());
        }
        return Optional.of(
                switch (MembershipMessage.decode(message.payload())) {
                    case MembershipMessage.Refused it -> new JoinOutcome.Refused(it.reason());
                    case MembershipMessage.Welcome it -> accept(it);
                    default -> throw new MembershipException("unexpected message");
                });
    }

    private JoinOutcome accept(MembershipMessage.Welcome welcome) throws MembershipException {
        MemberProof proof = welcome.proof();
        boolean isGenuine =
                welcome.founding().id().equals(token.network())
                        && proof.network().equals(token.network())
                        && proof.credential()
                                .certifies(welcome.founding(), proof.key(), welcome.issuer())
                        && transcript
                                .filter(it -> proof.isSigned(welcome.issuer(), false, it))
                                .isPresent();
        if (!isGenuine) {
            return new JoinOutcome.Failed(STRANGER);
        }
        Optional<HostIdentity> identity = Optional.empty();
        if (!isPreview) {
            identity = Optional.of(HostIdentity.of(key, welcome.founding(), welcome.credential()));
            if (!identity.get().certificate().name().equals(name)) {
                throw new MembershipException("the certificate is for another peer name");
            }
        }
        return new JoinOutcome.Accepted(welcome.issuer(), identity, welcome.facts());
    }

    private final class Requester implements Authenticator {
        @Override
        public Map<String, String> offer(byte[] hash) {
            JoinRequest request = JoinRequest.of(token, key, name, isPreview, hash);
            Map<String, String> features = DocumentFeatures.ofApplicant(departure);
            features.putAll(JoinOffer.featuresOf(offer));
            features.put(JoinRequest.FEATURE, request.toFeature());
            return features;
        }

        @Override
        public void examine(Map<String, String> remote, int index, Optional<Transcript> hashes) {
            transcript = hashes;
            if (MemberProof.refusalIn(remote).isPresent()) {
                // Any host with the fingerprint can say this, so no other reason is believed.
                outcome = Optional.of(new JoinOutcome.Refused(Refusal.TOKEN_UNKNOWN));
            } else if (hashes.filter(it -> isIssuer(remote, it)).isEmpty()) {
                outcome = Optional.of(new JoinOutcome.Failed(STRANGER));
            }
        }

        /** A certificate alone would not do: this host does not know yet who is revoked. */
        private boolean isIssuer(Map<String, String> remote, Transcript hashes) {
            try {
                String value = remote.getOrDefault(JoinRequest.FEATURE, "");
                byte[] proof = Base64Feature.reader(value).bytes(Digest.LENGTH);
                return token.isIssuer(hashes.ofAcceptor(), proof);
            } catch (MembershipException _) {
                return false;
            }
        }
    }
}
