package weave.bench.scenario;

import org.agrona.MutableDirectBuffer;
import weave.core.overlay.FrameSealer;

/**
 * Measures {@link FrameSealer}, which seals the same memory over and over. What it has sealed is as
 * random as before, so that makes no difference.
 */
final class SealWork implements Work {
    private final Frames frames;
    private final MutableDirectBuffer buffer;
    private final FrameSealer sealer;
    private long sequence;

    SealWork(int frameLength, Sealing sealing) {
        sealer = sealing.sealer();
        frames = Frames.udp(frameLength);
        buffer = frames.buffer();
    }

    /**
     * Returns where the datagram's header begins. The frame begins where the text does, and the
     * header and the tag are before it.
     */
    int headerOffset(int index) {
        return tagOffset(index) - FrameSealer.HEADER_LENGTH;
    }

    private int tagOffset(int index) {
        return frames.offset(index) - sealer.tagLength();
    }

    MutableDirectBuffer buffer() {
        return buffer;
    }

    int sealedLength() {
        return sealer.tagLength() + frames.length();
    }

    @Override
    public int frames() {
        return frames.count();
    }

    @Override
    public long run() {
        long tags = 0;
        for (int i = 0; i < frames.count(); i++) {
            long field = sequence++ | sealer.epochField();
            sealer.seal(buffer, frames.offset(i), frames.length(), field);
            tags += buffer.getLong(tagOffset(i));
        }
        return tags;
    }

    @Override
    public int hash() {
        ByteHash hash = new ByteHash();
        for (int i = 0; i < frames.count(); i++) {
            hash.add(buffer, tagOffset(i), sealedLength());
        }
        return hash.value();
    }

    @Override
    public void close() {
        frames.close();
    }
}
