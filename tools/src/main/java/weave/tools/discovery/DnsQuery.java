package weave.tools.discovery;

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
import java.util.Arrays;
import java.util.List;

/** One query to one nameserver: over UDP, and over TCP if the response is truncated. */
final class DnsQuery {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int LENGTH_MAX = 65_535;
    private static final int HEADER_BYTES = 12;
    private static final int FLAGS_OFFSET = 2;
    private static final int ANSWER_COUNT_OFFSET = 6;
    private static final int RESPONSE = 0x8000;
    private static final int TRUNCATED = 0x0200;
    private static final int RECURSION_DESIRED = 0x0100;
    private static final int RESPONSE_CODE = 0x000F;
    private static final SecureRandom IDS = new SecureRandom();

    private DnsQuery() {}

    /** Returns the data of each answer of this type, as a window on the whole response. */
    static List<ByteBuf> ask(InetSocketAddress server, String name, DnsRecordType type)
            throws IOException {
        try {
            byte[] query = query(name, type);
            ByteBuf response = checked(overUdp(server, query), query);
            if ((response.getUnsignedShort(FLAGS_OFFSET) & TRUNCATED) != 0) {
                response = checked(overTcp(server, query), query);
            }
            return answers(response.readerIndex(query.length), type);
        } catch (SocketTimeoutException | PortUnreachableException | EOFException e) {
            throw new IOException("no response", e);
        } catch (IOException e) {
            throw e;
        } catch (Exception e) {
            // The codec declares no narrower exception.
            throw new IOException("malformed response", e);
        }
    }

    private static byte[] query(String name, DnsRecordType type) throws Exception {
        ByteBuf out = Unpooled.buffer();
        out.writeShort(IDS.nextInt()).writeShort(RECURSION_DESIRED);
        out.writeShort(1).writeShort(0).writeInt(0);
        DnsRecordEncoder.DEFAULT.encodeQuestion(new DefaultDnsQuestion(name, type), out);
        return ByteBufUtil.getBytes(out);
    }

    private static byte[] overUdp(InetSocketAddress server, byte[] query) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(server);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.send(new DatagramPacket(query, query.length));
            DatagramPacket response = new DatagramPacket(new byte[LENGTH_MAX], LENGTH_MAX);
            socket.receive(response);
            return Arrays.copyOf(response.getData(), response.getLength());
        }
    }

    private static byte[] overTcp(InetSocketAddress server, byte[] query) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(server, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            ByteBuf framed = Unpooled.buffer().writeShort(query.length).writeBytes(query);
            socket.getOutputStream().write(ByteBufUtil.getBytes(framed));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] response = new byte[in.readUnsignedShort()];
            in.readFully(response);
            return response;
        }
    }

    private static ByteBuf checked(byte[] bytes, byte[] query) throws IOException {
        ByteBuf response = Unpooled.wrappedBuffer(bytes);
        int flags = response.getUnsignedShort(FLAGS_OFFSET);
        if (!Arrays.equals(bytes, 0, FLAGS_OFFSET, query, 0, FLAGS_OFFSET)
                || (flags & RESPONSE) == 0) {
            throw new IOException("the response does not match the query");
        }
        if ((flags & RESPONSE_CODE) != 0) {
            throw new IOException("error " + DnsResponseCode.valueOf(flags & RESPONSE_CODE));
        }
        if (!Arrays.equals(bytes, HEADER_BYTES, query.length, query, HEADER_BYTES, query.length)) {
            throw new IOException("the response does not match the query");
        }
        return response;
    }

    private static List<ByteBuf> answers(ByteBuf response, DnsRecordType type) throws Exception {
        List<ByteBuf> answers = new ArrayList<>();
        for (int left = response.getUnsignedShort(ANSWER_COUNT_OFFSET); left > 0; left--) {
            DnsRecord answer = DnsRecordDecoder.DEFAULT.decodeRecord(response);
            if (answer == null) {
                throw new IOException("malformed response");
            }
            if (answer instanceof DnsRawRecord raw && raw.type().equals(type)) {
                answers.add(raw.content());
            }
        }
        return answers;
    }
}
