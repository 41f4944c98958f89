package weave.gossip.crypto;

import java.lang.ref.Reference;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import weave.core.overlay.SharedSealer;
import weave.core.peer.PeerName;

/**
 * Seals with an {@link Aead}, under a new key when it is asked to and after 2^32 datagrams. The
 * key's epoch is in the sequence field, and numbers go on over epochs:
 *
 * <pre>
 *   | DF (1) | epoch (15) | number (48) |
 * </pre>
 */
final class EpochSealer implements SharedSealer {
    static final int NUMBER_BITS = 48;
    static final long NUMBER_MASK = (1L << NUMBER_BITS) - 1;
    static final long DATAGRAMS_PER_KEY_MAX = 1L << 32;

    /**
     * The connection is given up when only so many keys are left, which is enough for an hour of
     * any traffic.
     */
    private static final int EPOCHS_RESERVED = 64;

    private static final int PATHS = 2;
    private static final int NONE = -1;

    private final Aead aead;
    private final EpochKeys keys;
    private final long datagramsPerKey;
    private final long[] lastNumber = new long[PATHS];
    private long datagrams;

    EpochSealer(
            Aead aead,
            int threads,
            byte[] sessionKey,
            PeerName sender,
            PeerName receiver,
            long datagramsPerKey) {
        this.aead = aead;
        this.datagramsPerKey = datagramsPerKey;
        keys = new EpochKeys(aead, true, threads, sessionKey, sender, receiver);
        keys.wipeAfter(this);
        Arrays.fill(lastNumber, NONE);
    }

    /**
     * Refuses a sequence field that is not new. The same nonce twice would give the key away, so it
     * is better to send nothing any more.
     */
    @Override
    public void claim(long sequenceField) {
        int path = (int) (sequenceField >>> Long.SIZE - 1);
        long number = sequenceField & NUMBER_MASK;
        boolean rightEpoch = (sequenceField & Long.MAX_VALUE ^ number) == epochField();
        if (!rightEpoch || number <= lastNumber[path] || datagrams >= datagramsPerKey) {
            throw new IllegalStateException("no nonce is left, or one would be used twice");
        }
        lastNumber[path] = number;
        if (++datagrams == datagramsPerKey) {
            // The present key stays at hand for what is claimed and not sealed yet.
            advance();
        }
    }

    @Override
    public void seal(
            int thread,
            MutableDirectBuffer buffer,
            int offset,
            int headLength,
            DirectBuffer tail,
            int tailOffset,
            int tailLength,
            long sequenceField) {
        try {
            int epoch = (int) ((sequenceField & Long.MAX_VALUE) >>> NUMBER_BITS);
            EpochKey key = epoch == keys.current().epoch() ? keys.current() : keys.previous();
            key.of(thread)
                    .seal(buffer, offset, headLength, tail, tailOffset, tailLength, sequenceField);
        } finally {
            // Otherwise the cleaner might wipe the keys during the last call.
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public boolean sealsOutOfPlace() {
        return aead.sealsOutOfPlace();
    }

    @Override
    public int tagLength() {
        return aead.tagLength;
    }

    @Override
    public long epochField() {
        return (long) keys.current().epoch() << NUMBER_BITS;
    }

    /** Changes the key, unless it has sealed nothing: then it is as good as new. */
    @Override
    public boolean renewKey() {
        if (datagrams > 0) {
            advance();
        }
        keys.forgetPrevious();
        return keys.current().epoch() < EpochKeys.EPOCH_MAX - EPOCHS_RESERVED;
    }

    private void advance() {
        if (keys.next() != null) {
            keys.advance();
            datagrams = 0;
        }
    }
}
