package weave.gossip.crypto;

/**
 * An AES-256-GCM key.
 *
 * <pre>
 *   material:  | key (32) | start value (12) |
 * </pre>
 */
sealed interface GcmKey extends AeadKey permits JdkGcmKey, OpensslGcmKey {
    int TAG_LENGTH = 16;
    int MATERIAL_LENGTH = 44;
    int KEY_LENGTH = 32;
    int NONCE_LENGTH = MATERIAL_LENGTH - KEY_LENGTH;

    /** Where in the nonce the 8 bytes begin that differ from datagram to datagram. */
    int NONCE_FIELD_OFFSET = NONCE_LENGTH - Long.BYTES;
}
