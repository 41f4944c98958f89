package weave.gossip.crypto;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * An AEAD cipher under the key of one epoch and direction. The nonce is a secret start value with
 * the sequence field XORed into its last 8 bytes, so different fields give different nonces.
 * Buffers are off-heap and hold datagrams as {@link weave.core.overlay.FrameSealer} describes. Used
 * by one thread.
 */
sealed interface AeadKey permits AegisKey, GcmKey {
    /**
     * Encrypts a text, the first {@code headLength} bytes of it at {@code offset} and the others
     * elsewhere, to {@code offset}, and puts the tag before it.
     *
     * @param tail where the others are, {@code tailLength} of them at {@code tailOffset}
     * @param field never used twice with this key
     */
    void seal(
            MutableDirectBuffer buffer,
            int offset,
            int headLength,
            DirectBuffer tail,
            int tailOffset,
            int tailLength,
            long field);

    /**
     * Verifies and decrypts a text that lies behind its tag at {@code offset}, in place.
     *
     * @param length of tag and text together; so many bytes are there, and the header before them
     * @return whether it was genuine; if not, the bytes are undefined
     */
    boolean open(MutableDirectBuffer buffer, int offset, int length, long field);

    /** Wipes the key, which must not be used afterwards. */
    void wipe();
}
