package weave.gossip.handshake;

import weave.gossip.membership.Digest;

/**
 * Hashes of the public values of one hybrid key exchange. Two ends have the same only if no third
 * party has replaced a value.
 *
 * @param ofDialler of both X25519 keys and the ML-KEM key: all that exists when the dialler signs
 * @param ofAcceptor of those and the ML-KEM ciphertext
 */
public record Transcript(byte[] ofDialler, byte[] ofAcceptor) {
    public static Transcript of(byte[] dialler, byte[] acceptor, byte[] kemKey, byte[] ciphertext) {
        return new Transcript(
                ofOffer(dialler, acceptor, kemKey),
                Digest.of(dialler, acceptor, kemKey, ciphertext).bytes());
    }

    /** Computes {@link #ofDialler} from both X25519 keys and the ML-KEM key. */
    public static byte[] ofOffer(byte[] dialler, byte[] acceptor, byte[] kemKey) {
        return Digest.of(dialler, acceptor, kemKey).bytes();
    }

    /** The hash that one end signs. */
    public byte[] signedBy(boolean dialler) {
        return dialler ? ofDialler : ofAcceptor;
    }
}
