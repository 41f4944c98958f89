package weave.gossip.crypto;

import java.lang.ref.Reference;
import org.agrona.MutableDirectBuffer;
import weave.core.overlay.FrameSealer;
import weave.core.overlay.SharedOpener;
import weave.core.peer.PeerName;

/**
 * Opens what {@link EpochSealer} sealed. Three keys are at hand: the current one, the one before it
 * for stragglers, and the one after it, which becomes current with the first genuine datagram. So a
 * forged one costs one attempt at most, whatever epoch it claims.
 */
final class EpochOpener implements SharedOpener {
    private static final int HEADER_LENGTH = FrameSealer.HEADER_LENGTH;

    private final int tagLength;
    private final EpochKeys keys;

    EpochOpener(Aead aead, int threads, byte[] sessionKey, PeerName sender, PeerName receiver) {
        tagLength = aead.tagLength;
        keys = new EpochKeys(aead, false, threads, sessionKey, sender, receiver);
        keys.wipeAfter(this);
    }

    @Override
    public boolean open(
            int thread, MutableDirectBuffer buffer, int offset, int length, long sequenceField) {
        if (length < tagLength || offset < HEADER_LENGTH || length > buffer.capacity() - offset) {
            return false;
        }
        try {
            EpochKey key = key(epoch(sequenceField));
            return key != null && key.of(thread).open(buffer, offset, length, sequenceField);
        } finally {
            // Otherwise the cleaner might wipe the keys during the last call.
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public int expectedTagLength() {
        return tagLength;
    }

    @Override
    public void opened(long sequenceField) {
        if (epoch(sequenceField) == keys.current().epoch() + 1) {
            keys.advance();
        }
    }

    private static int epoch(long sequenceField) {
        return (int) ((sequenceField & Long.MAX_VALUE) >>> EpochSealer.NUMBER_BITS);
    }

    @Override
    public long number(long sequenceField) {
        return sequenceField & EpochSealer.NUMBER_MASK;
    }

    private EpochKey key(int epoch) {
        return switch (epoch - keys.current().epoch()) {
            case -1 -> keys.previous();
            case 0 -> keys.current();
            case 1 -> keys.next();
            default -> null;
        };
    }
}
