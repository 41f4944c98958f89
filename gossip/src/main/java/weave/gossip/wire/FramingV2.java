package weave.gossip.wire;

import java.nio.ByteBuffer;
import java.util.Map;
import weave.gossip.gob.GobException;
import weave.gossip.gob.GobReader;
import weave.gossip.gob.GobWriter;

/**
 * Protocol version 2. The features are the first message, encrypted like all others.
 *
 * <pre>
 *   0              4
 *   +--------------+---------------+
 *   | length (4)   | message ...   |
 *   +--------------+---------------+
 * </pre>
 */
final class FramingV2 implements Framing {
    private static final int PREFIX_LENGTH = Integer.BYTES;

    @Override
    public byte[] frame(byte[] message) {
        return ByteBuffer.allocate(PREFIX_LENGTH + message.length)
                .putInt(message.length)
                .put(message)
                .array();
    }

    @Override
    public byte[] next(ByteQueue queue) throws WireException {
        int length = completeLength(queue);
        if (length < 0) {
            return null;
        }
        queue.take(PREFIX_LENGTH);
        return queue.take(length);
    }

    /** The next message, which stays in the queue; {@code null} while it is incomplete. */
    static byte[] peek(ByteQueue queue) throws WireException {
        int length = completeLength(queue);
        return length < 0 ? null : queue.peek(PREFIX_LENGTH, length);
    }

    /** The length of the next message; -1 while it is incomplete. */
    private static int completeLength(ByteQueue queue) throws WireException {
        if (queue.length() < PREFIX_LENGTH) {
            return -1;
        }
        long claimed = 0;
        for (int i = 0; i < PREFIX_LENGTH; i++) {
            claimed = claimed << 8 | queue.at(i);
        }
        int length = Framing.checkedLength(claimed);
        return queue.length() - PREFIX_LENGTH < length ? -1 : length;
    }

    @Override
    public byte[] frameFeatures(Map<String, String> features, MessageCipher cipher) {
        return frame(cipher.seal(new GobWriter().write(FEATURES, features).drain()));
    }

    @Override
    public Map<String, String> nextFeatures(ByteQueue queue, MessageCipher cipher)
            throws WireException {
        byte[] message = next(queue);
        if (message == null) {
            return null;
        }
        try {
            return new GobReader(cipher.open(message)).next(FEATURES);
        } catch (GobException e) {
            throw new WireException("gob: " + e.getMessage(), e);
        }
    }
}
