package weave.gossip.crypto;

import java.util.Arrays;
import java.util.function.Function;

/**
 * The key of one epoch and direction. Each thread that may use it has a cipher of its own, as a
 * cipher works on one datagram at a time.
 */
final class EpochKey {
    private final int epoch;
    private final AeadKey[] ofThreads;

    /**
     * @param maker makes a cipher from key material
     * @param material wiped
     */
    EpochKey(Function<byte[], AeadKey> maker, int threads, int epoch, byte[] material) {
        this.epoch = epoch;
        ofThreads = new AeadKey[threads];
        for (int i = 0; i < threads; i++) {
            ofThreads[i] = maker.apply(material.clone());
        }
        Arrays.fill(material, (byte) 0);
    }

    int epoch() {
        return epoch;
    }

    AeadKey of(int thread) {
        return ofThreads[thread];
    }

    /** No thread must use it afterwards. */
    void wipe() {
        for (AeadKey key : ofThreads) {
            key.wipe();
        }
    }
}
