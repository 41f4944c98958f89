package weave.gossip.crypto;

import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import weave.core.overlay.FrameOpener;
import weave.core.overlay.FrameSealer;
import weave.core.overlay.SharedOpener;
import weave.core.overlay.SharedSealer;
import weave.linux.sodium.Sodium;

/**
 * Encrypts with XSalsa20-Poly1305 by libsodium, straight on the frames' memory: no copy, no
 * garbage. Usable only where {@link Sodium#isPresent}. The fences keep the cleaner from wiping a
 * key during the last call that uses it.
 */
public final class SodiumFrameCiphers implements SecretBoxes {
    @Override
    public String library() {
        return "libsodium " + Sodium.version();
    }

    @Override
    public FrameSealer sealer(byte[] sessionKey, boolean dialler, int threads) {
        return new Sealer(Keys.ofThreads(threads, sessionKey, dialler));
    }

    @Override
    public FrameOpener opener(byte[] sessionKey, boolean dialler, int threads) {
        return new Opener(Keys.ofThreads(threads, sessionKey, dialler));
    }

    /**
     * The key and the nonce that libsodium reads for one thread, outside the heap.
     *
     * <pre>
     *   | key (32) | origin (1) | zero (15) | number (8) |
     *              |--------------- nonce --------------|
     * </pre>
     */
    private static final class Keys {
        private static final int NONCE_OFFSET = Sodium.KEY_LENGTH;
        private static final int NUMBER_OFFSET = NONCE_OFFSET + Sodium.NONCE_LENGTH - Long.BYTES;
        private static final int LENGTH = Sodium.KEY_LENGTH + Sodium.NONCE_LENGTH;

        private final UnsafeBuffer memory = new UnsafeBuffer(ByteBuffer.allocateDirect(LENGTH));

        Keys(byte[] sessionKey, boolean dialler) {
            if (sessionKey.length != Sodium.KEY_LENGTH) {
                throw new IllegalArgumentException("a key has 32 bytes");
            }
            memory.putBytes(0, sessionKey);
            memory.putByte(NONCE_OFFSET, (byte) (dialler ? SecretBox.ORIGIN_DIALLER : 0));
        }

        static Keys[] ofThreads(int threads, byte[] sessionKey, boolean dialler) {
            Keys[] keys = new Keys[threads];
            Arrays.setAll(keys, _ -> new Keys(sessionKey, dialler));
            return keys;
        }

        static void wipe(Keys[] all) {
            for (Keys keys : all) {
                keys.memory.setMemory(0, LENGTH, (byte) 0);
            }
        }

        void number(long sequenceField) {
            memory.putLong(NUMBER_OFFSET, sequenceField, ByteOrder.BIG_ENDIAN);
        }

        long key() {
            return memory.addressOffset();
        }

        long nonce() {
            return memory.addressOffset() + NONCE_OFFSET;
        }
    }

    private static final class Sealer implements SharedSealer {
        private final Keys[] ofThreads;

        Sealer(Keys[] ofThreads) {
            this.ofThreads = ofThreads;
            Wiping.after(this, () -> Keys.wipe(ofThreads));
        }

        /** The encoder's numbers only ever rise, and the session key serves for all of them. */
        @Override
        public void claim(long sequenceField) {}

        @Override
        public boolean sealsOutOfPlace() {
            return true;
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
            assert buffer.byteArray() == null : "libsodium sees no heap";
            int length = headLength + tailLength;
            buffer.boundsCheck(offset - TAG_LENGTH, TAG_LENGTH + length);
            long encrypted = buffer.addressOffset() + offset;
            long text = encrypted;
            if (headLength == 0 && tail.byteArray() == null) {
                tail.boundsCheck(tailOffset, tailLength);
                text = tail.addressOffset() + tailOffset;
            } else {
                buffer.putBytes(offset + headLength, tail, tailOffset, tailLength);
            }
            Keys keys = ofThreads[thread];
            keys.number(sequenceField);
            try {
                Sodium.seal(
                        encrypted, encrypted - TAG_LENGTH, text, length, keys.nonce(), keys.key());
            } finally {
                Reference.reachabilityFence(this);
            }
        }
    }

    private static final class Opener implements SharedOpener {
        private static final int TAG_LENGTH = FrameSealer.TAG_LENGTH;

        private final Keys[] ofThreads;

        Opener(Keys[] ofThreads) {
            this.ofThreads = ofThreads;
            Wiping.after(this, () -> Keys.wipe(ofThreads));
        }

        @Override
        public boolean open(
                int thread,
                MutableDirectBuffer buffer,
                int offset,
                int length,
                long sequenceField) {
            assert buffer.byteArray() == null : "libsodium sees no heap";
            if (length < TAG_LENGTH || offset < 0 || length > buffer.capacity() - offset) {
                return false;
            }
            Keys keys = ofThreads[thread];
            keys.number(sequenceField);
            long tag = buffer.addressOffset() + offset;
            long text = tag + TAG_LENGTH;
            int textLength = length - TAG_LENGTH;
            try {
                return Sodium.open(text, text, tag, textLength, keys.nonce(), keys.key());
            } finally {
                Reference.reachabilityFence(this);
            }
        }

        /** There is one key only. */
        @Override
        public void opened(long sequenceField) {}
    }
}
