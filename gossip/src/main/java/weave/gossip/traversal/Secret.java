package weave.gossip.traversal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import weave.core.peer.PeerName;
import weave.gossip.hash.Sha256;

/** The one-time secret of an attempt. It travels through the mesh, and only proofs leave it. */
final class Secret {
    static final int LENGTH = 32;

    private final byte[] bytes;

    Secret(byte[] bytes) {
        this.bytes = bytes.clone();
    }

    static Secret generate(SecureRandom random) {
        byte[] bytes = new byte[LENGTH];
        random.nextBytes(bytes);
        return new Secret(bytes);
    }

    byte[] bytes() {
        return bytes.clone();
    }

    /** The number by which later messages refer to the attempt. */
    long id() {
        return ByteBuffer.wrap(proof("id", PeerName.NONE)).getLong();
    }

    /** What {@code speaker} sends to show that it knows the secret. */
    byte[] proof(String label, PeerName speaker) {
        return Sha256.hmac(bytes, speaker.toBytes(), label.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public String toString() {
        return "Secret";
    }
}
