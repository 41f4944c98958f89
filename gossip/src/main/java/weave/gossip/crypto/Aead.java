package weave.gossip.crypto;

import weave.linux.openssl.AesGcm;
import weave.linux.openssl.LibCrypto;
import weave.linux.sodium.Aegis128L;
import weave.linux.sodium.Sodium;

/**
 * The AEAD ciphers for datagrams, each with the library that implements it. Naming a constant loads
 * no library.
 */
enum Aead {
    GCM_OPENSSL(AesGcmFrameCiphers.NAME, GcmKey.MATERIAL_LENGTH, GcmKey.TAG_LENGTH),
    GCM_JDK(AesGcmFrameCiphers.NAME, GcmKey.MATERIAL_LENGTH, GcmKey.TAG_LENGTH),
    AEGIS(AegisFrameCiphers.NAME, AegisKey.MATERIAL_LENGTH, Aegis128L.TAG_LENGTH);

    /** The cipher's name on the wire, which also separates its keys from those of other ciphers. */
    final String cipher;

    /** Bytes of a key and its nonce's start value. */
    final int materialLength;

    final int tagLength;

    Aead(String cipher, int materialLength, int tagLength) {
        this.cipher = cipher;
        this.materialLength = materialLength;
        this.tagLength = tagLength;
    }

    /** The fastest AES-256-GCM on this host. Loads OpenSSL if it is installed. */
    static Aead fastestGcm() {
        return AesGcm.isPresent() ? GCM_OPENSSL : GCM_JDK;
    }

    /** The library's name and version, for logs. */
    String library() {
        return switch (this) {
            case GCM_OPENSSL -> "OpenSSL " + LibCrypto.version();
            case GCM_JDK -> "the JDK";
            case AEGIS -> "libsodium " + Sodium.version();
        };
    }

    /** Whether the library reads the plaintext where it lies; the JDK needs a copy on the heap. */
    boolean sealsOutOfPlace() {
        return this != GCM_JDK;
    }

    /**
     * @param sealing whether the key is for sealing or for opening
     * @param material of {@link #materialLength} bytes; wiped
     */
    AeadKey key(boolean sealing, byte[] material) {
        return switch (this) {
            case GCM_OPENSSL -> new OpensslGcmKey(sealing, material);
            case GCM_JDK -> new JdkGcmKey(material);
            case AEGIS -> new AegisKey(material);
        };
    }
}
