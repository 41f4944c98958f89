package weave.gossip.query;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * One unicast of a query. Fields that its type does not use are zero or empty.
 *
 * @param id chosen by the peer that sends the request
 */
record Message(Type type, long id, int offset, int size, byte[] data) {
    private static final byte[] NO_DATA = {};
    private static final int REASON_BYTES_MAX = 300;

    /** The ordinals are the wire values. */
    enum Type {
        /** Of a later version; ignored. */
        UNKNOWN,
        REQUEST,
        ACK,
        CHUNK,
        FETCH,
        FAILURE
    }

    static Message request(long id, int firstChunkBytes, byte[] request) {
        return new Message(Type.REQUEST, id, 0, firstChunkBytes, request);
    }

    static Message ack(long id) {
        return new Message(Type.ACK, id, 0, 0, NO_DATA);
    }

    /** The part of a response that begins at {@code offset}. */
    static Message chunk(long id, byte[] response, int offset, int bytesMax) {
        int end = Math.min(response.length, offset + Math.min(bytesMax, QueryLimits.CHUNK_BYTES));
        return new Message(
                Type.CHUNK, id, offset, response.length, Arrays.copyOfRange(response, offset, end));
    }

    static Message fetch(long id, int offset) {
        return new Message(Type.FETCH, id, offset, 0, NO_DATA);
    }

    static Message failure(long id, String reason) {
        byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        return new Message(
                Type.FAILURE,
                id,
                0,
                0,
                Arrays.copyOf(text, Math.min(text.length, REASON_BYTES_MAX)));
    }

    /** The reason of a failure as one short line, which is never empty. */
    String reason() {
        String text =
                new String(
                        data, 0, Math.min(data.length, REASON_BYTES_MAX), StandardCharsets.UTF_8);
        String line = text.replaceAll("\\p{Cc}+", " ").strip();
        return line.isEmpty() ? "the request failed" : line;
    }
}
