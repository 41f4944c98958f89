package weave.gossip.crypto;

import java.util.Optional;
import weave.core.overlay.SharedOpener;
import weave.core.overlay.SharedSealer;
import weave.core.peer.PeerName;
import weave.linux.sodium.Aegis128L;
import weave.linux.sodium.Sodium;

/**
 * Encrypts datagrams with libsodium's AEGIS-128L, for peers that announce it; see
 * docs/protocol/crypto.md. A key change allocates; a datagram does not.
 */
public final class AegisFrameCiphers {
    /** The name that neighbours know this cipher by. */
    public static final String NAME = "aegis-128l";

    private AegisFrameCiphers() {}

    /** The cipher, unless there is a {@link #whyUnavailable reason} not to use it on this host. */
    public static Optional<AegisFrameCiphers> ifAvailable() {
        return whyUnavailable().isEmpty() ? Optional.of(new AegisFrameCiphers()) : Optional.empty();
    }

    /** Why this host cannot run the cipher at full speed; empty if it can. */
    public static Optional<String> whyUnavailable() {
        if (!Aegis128L.isPresent()) {
            String found = Sodium.isPresent() ? Sodium.version() : "none";
            return Optional.of(
                    "it needs libsodium 1.0.19 or later, found "
                            + found
                            + "; install one, or build weaved online to bundle it");
        }
        return Aegis128L.isAccelerated()
                ? Optional.empty()
                : Optional.of("the CPU lacks AES-NI with AVX, or the Arm AES instructions");
    }

    /** The library that does the work, for logs. */
    public String library() {
        return Aead.AEGIS.library();
    }

    /**
     * @param sessionKey 32 bytes; not kept
     * @param threads how many are to seal at the same time
     */
    public SharedSealer sealer(byte[] sessionKey, PeerName sender, PeerName receiver, int threads) {
        return new EpochSealer(
                Aead.AEGIS,
                threads,
                sessionKey,
                sender,
                receiver,
                EpochSealer.DATAGRAMS_PER_KEY_MAX);
    }

    /**
     * @param sessionKey 32 bytes; not kept
     * @param threads how many are to open at the same time
     */
    public SharedOpener opener(byte[] sessionKey, PeerName sender, PeerName receiver, int threads) {
        return new EpochOpener(Aead.AEGIS, threads, sessionKey, sender, receiver);
    }
}
