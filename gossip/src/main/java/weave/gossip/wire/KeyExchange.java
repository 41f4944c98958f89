package weave.gossip.wire;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.gossip.crypto.KeyPair;
import weave.gossip.crypto.MlKem;
import weave.gossip.crypto.SessionKeys;
import weave.gossip.handshake.Transcript;

/**
 * The keys of one encrypted introduction. The features are sealed under the classical key, of
 * curve25519 and a password. If both ends' features carry ML-KEM, all later traffic uses a hybrid
 * key.
 */
final class KeyExchange {
    /** The dialler's ML-KEM key or the acceptor's ciphertext, in Base64. */
    static final String KEM_FEATURE = "WeavedMlKem768";

    private final KeyPair keys;
    private final boolean dialler;
    private final KeyExchangeOptions options;
    private final List<byte[]> passwords = new ArrayList<>();
    private byte[] remotePublicKey;
    private byte[] shared;
    private int passwordIndex;
    private byte[] classicalKey;
    private byte[] hybridKey;
    private MlKem offered;
    private Transcript transcript;

    KeyExchange(IntroductionTerms terms, KeyExchangeOptions options) {
        this.keys = terms.keyPairs().get();
        this.dialler = terms.dialler();
        this.options = options;
        passwords.add(terms.password());
        passwords.addAll(options.otherPasswords());
    }

    byte[] publicKey() {
        return keys.publicKey();
    }

    /** Computes the curve25519 secret, and wipes the private key. */
    void agree(byte[] remoteKey) {
        remotePublicKey = remoteKey;
        shared = keys.shared(remoteKey);
        keys.wipe();
    }

    /** Derives the classical key from the first password. */
    void useFirstPassword() {
        classicalKey = SessionKeys.derive(shared, passwords.getFirst());
        wipe(shared);
    }

    /**
     * Derives the classical key from the password under which the dialler has sealed its features.
     *
     * @return false if it is none of ours
     */
    boolean findPassword(byte[] sealedFeatures) {
        for (int i = 0; i < passwords.size() && classicalKey == null; i++) {
            byte[] key = SessionKeys.derive(shared, passwords.get(i));
            if (MessageCipher.of(key, true).opens(sealedFeatures)) {
                classicalKey = key;
                passwordIndex = i;
            } else {
                wipe(key);
            }
        }
        wipe(shared);
        return classicalKey != null;
    }

    /** The features that a dialler adds to its own. */
    Map<String, String> offer() {
        if (!options.hybrid()) {
            return Map.of();
        }
        offered = MlKem.generate(options.random());
        return feature(offered.publicKey());
    }

    /** The hash of what a dialler has sent and received; empty unless it has offered ML-KEM. */
    Optional<byte[]> offerTranscript() {
        return Optional.ofNullable(offered)
                .map(kem -> Transcript.ofOffer(publicKey(), remotePublicKey, kem.publicKey()));
    }

    /** Empty unless both ends use ML-KEM. */
    Optional<Transcript> transcript() {
        return Optional.ofNullable(transcript);
    }

    /** Takes the dialler's features; returns those that the acceptor adds to its own. */
    Map<String, String> respond(Map<String, String> remote) throws WireException {
        if (!options.hybrid() || !remote.containsKey(KEM_FEATURE)) {
            return Map.of();
        }
        try {
            byte[] kemKey = Base64.getDecoder().decode(remote.get(KEM_FEATURE));
            MlKem.Encapsulation result = MlKem.encapsulate(kemKey, options.random());
            mix(result.secret(), kemKey, result.ciphertext());
            return feature(result.ciphertext());
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new WireException("field " + KEM_FEATURE + ": invalid key", e);
        }
    }

    /** Takes the acceptor's features. */
    void finish(Map<String, String> remote) throws WireException {
        MlKem own = offered;
        offered = null;
        if (own == null || !remote.containsKey(KEM_FEATURE)) {
            return;
        }
        try {
            byte[] ciphertext = Base64.getDecoder().decode(remote.get(KEM_FEATURE));
            mix(own.decapsulate(ciphertext), own.publicKey(), ciphertext);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new WireException("field " + KEM_FEATURE + ": invalid ciphertext", e);
        }
    }

    /** Random bytes that a dialler cannot tell from features sealed under another password. */
    byte[] decoy(int length) {
        byte[] bytes = new byte[length];
        options.random().nextBytes(bytes);
        return bytes;
    }

    int passwordIndex() {
        return passwordIndex;
    }

    byte[] classicalKey() {
        return classicalKey;
    }

    boolean isHybrid() {
        return hybridKey != null;
    }

    /** The key of everything after the features. */
    byte[] sessionKey() {
        return isHybrid() ? hybridKey : classicalKey;
    }

    private void mix(byte[] secret, byte[] kemKey, byte[] ciphertext) {
        byte[] ofDialler = dialler ? publicKey() : remotePublicKey;
        byte[] ofAcceptor = dialler ? remotePublicKey : publicKey();
        hybridKey =
                SessionKeys.hybrid(classicalKey, secret, ofDialler, ofAcceptor, kemKey, ciphertext);
        transcript = Transcript.of(ofDialler, ofAcceptor, kemKey, ciphertext);
        wipe(secret);
    }

    private static Map<String, String> feature(byte[] value) {
        return Map.of(KEM_FEATURE, Base64.getEncoder().encodeToString(value));
    }

    private static void wipe(byte[] secret) {
        Arrays.fill(secret, (byte) 0);
    }
}
