package weave.gossip.crypto;

import java.util.function.Supplier;
import weave.core.overlay.SharedOpener;
import weave.core.overlay.SharedSealer;
import weave.core.peer.PeerName;

/**
 * Encrypts datagrams with AES-256-GCM, as only peers that announce it can open them; see
 * docs/protocol/crypto.md. A change of keys allocates; datagrams do only where there is no OpenSSL,
 * see {@link JdkGcmKey}.
 */
public final class AesGcmFrameCiphers {
    /** The name that neighbours know this cipher by. */
    public static final String NAME = "aes-256-gcm";

    private final Supplier<Aead> library;

    private AesGcmFrameCiphers(Supplier<Aead> library) {
        this.library = library;
    }

    /** Makes ciphers of the fastest library on this host, which is loaded on first use. */
    public static AesGcmFrameCiphers suited() {
        return new AesGcmFrameCiphers(Aead::fastestGcm);
    }

    /** Makes ciphers of the JDK alone. */
    public static AesGcmFrameCiphers ofJdk() {
        return new AesGcmFrameCiphers(() -> Aead.GCM_JDK);
    }

    /** The library that does the work, for logs. */
    public String library() {
        return library.get().library();
    }

    /**
     * @param sessionKey 32 bytes; not kept
     * @param threads how many are to seal at the same time
     */
    public SharedSealer sealer(byte[] sessionKey, PeerName sender, PeerName receiver, int threads) {
        return new EpochSealer(
                library.get(),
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
        return new EpochOpener(library.get(), threads, sessionKey, sender, receiver);
    }
}
