package weave.gossip.crypto;

import weave.linux.openssl.AesGcm;
import weave.linux.openssl.LibCrypto;

/** The libraries that can do the work. Keys of both encrypt to the same bytes. */
enum GcmKeys {
    OPENSSL {
        @Override
        String library() {
            return "OpenSSL " + LibCrypto.version();
        }

        @Override
        GcmKey forSealing(byte[] material) {
            return new OpensslGcmKey(true, material);
        }

        @Override
        GcmKey forOpening(byte[] material) {
            return new OpensslGcmKey(false, material);
        }
    },
    JDK {
        @Override
        String library() {
            return "the JDK";
        }

        @Override
        GcmKey forSealing(byte[] material) {
            return new JdkGcmKey(material);
        }

        @Override
        GcmKey forOpening(byte[] material) {
            return new JdkGcmKey(material);
        }
    };

    /** The fastest library on this host. */
    static GcmKeys suited() {
        return AesGcm.isPresent() ? OPENSSL : JDK;
    }

    abstract String library();

    /**
     * @param material of {@link GcmKey#MATERIAL_LENGTH} bytes; wiped
     */
    abstract GcmKey forSealing(byte[] material);

    /**
     * @param material of {@link GcmKey#MATERIAL_LENGTH} bytes; wiped
     */
    abstract GcmKey forOpening(byte[] material);
}
