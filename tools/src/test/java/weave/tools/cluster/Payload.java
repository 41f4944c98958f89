package weave.tools.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/**
 * The lengths of a probe's request and response. Both are a header and random bytes that follow
 * from the request's number, so the receiver can check every byte.
 */
record Payload(int requestBytes, int responseBytes) {
    /** A request starts with its number and both lengths, a response with its server's name. */
    static final int HEADER_BYTES = 64;

    /** With any headers, this fits into one packet on every link. */
    static final int ONE_PACKET_MAX = 1200;

    static long numberOf(ByteBuffer request) {
        return request.getLong(0);
    }

    static Payload of(ByteBuffer request) {
        return new Payload(request.getInt(Long.BYTES), request.getInt(Long.BYTES + Integer.BYTES));
    }

    static String serverOf(ByteBuffer response) {
        return US_ASCII.decode(response.slice(0, HEADER_BYTES)).toString().strip();
    }

    ByteBuffer request(long number) {
        return random(number, requestBytes)
                .putLong(number)
                .putInt(requestBytes)
                .putInt(responseBytes)
                .rewind();
    }

    ByteBuffer response(long number, String server) {
        String header = server + " ".repeat(HEADER_BYTES - server.length());
        return random(~number, responseBytes).put(header.getBytes(US_ASCII)).rewind();
    }

    private static ByteBuffer random(long seed, int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    boolean needsSeveralPackets() {
        return Math.max(requestBytes, responseBytes) > RandomPayloads.NODE_MTU;
    }

    @Override
    public String toString() {
        return requestBytes + " bytes for " + responseBytes;
    }
}
