package weave.gossip.mesh;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import weave.gossip.crypto.Keyring;
import weave.gossip.crypto.Password;
import weave.gossip.crypto.SessionKeys;
import weave.gossip.wire.ProtocolMessage;
import weave.gossip.wire.WireException;

/**
 * The passwords that the other end of an encrypted connection knows. At first that is the one of
 * the handshake. Peers with {@link #FEATURE} then send a proof of each of theirs, and again after
 * every change, so that a connection outlives the password that it began with.
 */
final class PasswordProofs {
    /** Announced by a host that has passwords and sends proofs of them. */
    static final String FEATURE = "WeavedKeyring";

    private final Password ofHandshake;
    private final boolean outbound;

    /** {@code null} if the other end neither sends nor takes proofs. */
    private final byte[] key;

    /** The latest list; {@code null} until the first one arrives. */
    private List<byte[]> received;

    PasswordProofs(Password ofHandshake, byte[] sessionKey, boolean outbound, boolean exchanged) {
        this.ofHandshake = ofHandshake;
        this.outbound = outbound;
        this.key = exchanged ? SessionKeys.proofKey(sessionKey) : null;
    }

    /** Whether the other end takes part. */
    boolean areExchanged() {
        return key != null;
    }

    ProtocolMessage message(Keyring keyring) {
        ByteBuffer proofs = ByteBuffer.allocate(keyring.passwords().size() * SessionKeys.LENGTH);
        for (Password password : keyring.passwords()) {
            proofs.put(SessionKeys.proof(key, outbound, password.bytes()));
        }
        return new ProtocolMessage(ProtocolMessage.KEYRING, proofs.array());
    }

    /** Replaces the other end's list. */
    void receive(byte[] payload) throws WireException {
        int length = SessionKeys.LENGTH;
        if (payload.length % length != 0 || payload.length > Keyring.PASSWORDS_MAX * length) {
            throw new WireException("invalid keyring message of " + payload.length + " bytes");
        }
        received = new ArrayList<>();
        for (int at = 0; at < payload.length; at += length) {
            received.add(Arrays.copyOfRange(payload, at, at + length));
        }
    }

    /** Those of our passwords that the other end knows. */
    List<Password> shared(Keyring keyring) {
        return keyring.passwords().stream().filter(this::isKnown).toList();
    }

    private boolean isKnown(Password password) {
        if (received == null) {
            return password.matches(ofHandshake);
        }
        byte[] expected = SessionKeys.proof(key, !outbound, password.bytes());
        return received.stream().anyMatch(proof -> MessageDigest.isEqual(proof, expected));
    }
}
