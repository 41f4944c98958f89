package weave.gossip.wire;

import java.security.SecureRandom;
import java.util.List;

/**
 * The extensions of protocol version 2 that an {@link Introduction} uses.
 *
 * @param otherPasswords those that an acceptor tries after the one in its terms
 * @param followsUnencrypted whether an acceptor with a password admits a dialler without one
 * @param hybrid whether ML-KEM is offered and accepted
 * @param random the source of ML-KEM's randomness
 */
public record KeyExchangeOptions(
        List<byte[]> otherPasswords,
        boolean followsUnencrypted,
        boolean hybrid,
        SecureRandom random) {
    /** Weave Net's key exchange. */
    static final KeyExchangeOptions NONE =
            new KeyExchangeOptions(List.of(), false, false, new SecureRandom());

    public KeyExchangeOptions {
        otherPasswords = List.copyOf(otherPasswords);
    }

    /** Leaves the passwords out, so that they never reach a log. */
    @Override
    public String toString() {
        return "KeyExchangeOptions[" + otherPasswords.size() + " other passwords]";
    }
}
