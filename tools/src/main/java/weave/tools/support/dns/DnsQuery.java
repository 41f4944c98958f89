package weave.tools.support.dns;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordEncoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One query to one nameserver: over UDP, and over TCP if the response is truncated. */
public final class DnsQuery {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int TCP_TIMEOUT_MILLIS = 20_000;
    private static final int LENGTH_MAX = 65_535;
    private static final int HEADER_BYTES = 12;
    private static final int FLAGS_OFFSET = 2;
    private static final int QUESTION_COUNT_OFFSET = 4;
    private static final int ANSWER_COUNT_OFFSET = 6;
    private static final int RESPONSE = 0x8000;
    private static final int TRUNCATED = 0x0200;
    private static final int RECURSION_DESIRED = 0x0100;
    private static final int RESPONSE_CODE = 0x000F;
    private static final SecureRandom IDS = new SecureRandom();

    /**
     * @param answers their content is a window on the whole response, so that names can be decoded
     */
    public record Response(DnsResponseCode code, List<DnsRawRecord> answers) {}

    private DnsQuery() {}

    /**
     * @param tries how many datagrams are sent before the query times out
     * @throws IOException if there is no valid response; the message is one line
     */
    public static Response ask(InetSocketAddress server, String name, DnsRecordType type, int tries)
            throws IOException {
        try {
            byte[] query = encode(IDS.nextInt(), name, type);
            ByteBuf response = overUdp(server, query, tries);
            boolean isTruncated = (response.getUnsignedShort(FLAGS_OFFSET) & TRUNCATED) != 0;
            return decode(isTruncated ? overTcp(server, query) : response);
        } catch (PortUnreachableException e) {
            throw new IOException("port unreachable", e);
        } catch (EOFException e) {
            throw new IOException("connection closed", e);
        } catch (IOException e) {
            throw e;
        } catch (Exception e) {
            // The codec declares no narrower exception.
            throw new IOException("malformed response", e);
        }
    }

    /** A recursive query with one question. */
    public static byte[] encode(int id, String name, DnsRecordType type) {
        ByteBuf out = Unpooled.buffer();
        out.writeShort(id).writeShort(RECURSION_DESIRED);
        out.writeShort(1).writeShort(0).writeInt(0);
        try {
            DnsRecordEncoder.DEFAULT.encodeQuestion(new DefaultDnsQuestion(name, type), out);
        } catch (Exception e) {
            throw new IllegalArgumentException("not a DNS name: " + name, e);
        }
        return ByteBufUtil.getBytes(out);
    }

    private static ByteBuf overUdp(InetSocketAddress server, byte[] query, int tries)
            throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(server);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            for (int i = 0; i < tries; i++) {
                socket.send(new DatagramPacket(query, query.length));
                try {
                    return receive(socket, query);
                } catch (SocketTimeoutException _) {
                    // The query or the response was lost.
                }
            }
        }
        throw new IOException("timed out");
    }

    /** Skips datagrams that do not match the query, but not beyond the timeout. */
    private static ByteBuf receive(DatagramSocket socket, byte[] query) throws IOException {
        long begin = System.nanoTime();
        DatagramPacket packet = new DatagramPacket(new byte[LENGTH_MAX], LENGTH_MAX);
        do {
            socket.receive(packet);
            ByteBuf response = Unpooled.wrappedBuffer(packet.getData(), 0, packet.getLength());
            if (matches(response, Unpooled.wrappedBuffer(query))) {
                return response;
            }
        } while (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin) < TIMEOUT_MILLIS);
        throw new SocketTimeoutException();
    }

    private static ByteBuf overTcp(InetSocketAddress server, byte[] query) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(server, TCP_TIMEOUT_MILLIS);
            socket.setSoTimeout(TCP_TIMEOUT_MILLIS);
            ByteBuf framed = Unpooled.buffer().writeShort(query.length).writeBytes(query);
            socket.getOutputStream().write(ByteBufUtil.getBytes(framed));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] bytes = new byte[in.readUnsignedShort()];
            in.readFully(bytes);
            ByteBuf response = Unpooled.wrappedBuffer(bytes);
            if (!matches(response, Unpooled.wrappedBuffer(query))) {
                throw new IOException("the response does not match the query");
            }
            return response;
        }
    }

    private static boolean matches(ByteBuf response, ByteBuf query) {
        if (response.readableBytes() < HEADER_BYTES || response.getShort(0) != query.getShort(0)) {
            return false;
        }
        int flags = response.getUnsignedShort(FLAGS_OFFSET);
        if ((flags & RESPONSE) == 0) {
            return false;
        }
        // An error need not repeat the question.
        if (response.getShort(QUESTION_COUNT_OFFSET) == 0) {
            return (flags & RESPONSE_CODE) != 0;
        }
        int length = query.readableBytes() - HEADER_BYTES;
        return response.readableBytes() >= query.readableBytes()
                && response.toString(HEADER_BYTES, length, ISO_8859_1)
                        .equalsIgnoreCase(query.toString(HEADER_BYTES, length, ISO_8859_1));
    }

    private static Response decode(ByteBuf response) throws Exception {
        response.readerIndex(HEADER_BYTES);
        for (int left = response.getUnsignedShort(QUESTION_COUNT_OFFSET); left > 0; left--) {
            DnsRecordDecoder.DEFAULT.decodeQuestion(response);
        }
        List<DnsRawRecord> answers = new ArrayList<>();
        for (int left = response.getUnsignedShort(ANSWER_COUNT_OFFSET); left > 0; left--) {
            DnsRecord answer = DnsRecordDecoder.DEFAULT.decodeRecord(response);
            if (answer == null) {
                throw new IOException("malformed response");
            }
            if (answer instanceof DnsRawRecord raw) {
                answers.add(raw);
            }
        }
        int code = response.getUnsignedShort(FLAGS_OFFSET) & RESPONSE_CODE;
        return new Response(DnsResponseCode.valueOf(code), answers);
    }
}
