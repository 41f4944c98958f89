package weave.gossip.membership;

import weave.gossip.hash.Sha256;

/** HMAC-SHA256 of a message with a context. */
final class Hmac {
    private Hmac() {}

    static byte[] of(byte[] key, String context, byte[] message) {
        return Sha256.hmac(key, SigningKey.labelled(context, message));
    }
}
