package weave.tools.domains;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/** Writes and reads DNS messages with A and AAAA records, without the product's code. */
public final class DnsMessages {
    public static final int PORT = 53;
    public static final int A = 1;
    public static final int AAAA = 28;

    private static final int CNAME = 5;
    private static final int HEADER = 12;

    private DnsMessages() {}

    public static byte[] query(int id, String name, int type) {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER + name.length() + 6);
        bytes.putShort((short) id).putShort((short) 0x0100).putShort((short) 1).position(HEADER);
        for (String label : name.split("\\.", -1)) {
            bytes.put((byte) label.length()).put(label.getBytes(US_ASCII));
        }
        return bytes.put((byte) 0).putShort((short) type).putShort((short) 1).array();
    }

    /** A NOERROR response with these addresses, whatever the question's type. */
    public static byte[] answer(byte[] query, List<InetAddress> addresses, int ttl) {
        return answer(query, List.of(), addresses, ttl);
    }

    /** The same after a chain of CNAME records with these targets. */
    static byte[] answer(byte[] query, List<String> targets, List<InetAddress> addresses, int ttl) {
        int end = afterName(query, HEADER) + 4;
        ByteBuffer bytes =
                ByteBuffer.allocate(end + 268 * targets.size() + 28 * addresses.size())
                        .put(query, 0, end);
        bytes.putShort(2, (short) 0x8180)
                .putShort(6, (short) (targets.size() + addresses.size()))
                .putInt(8, 0);
        int owner = HEADER;
        for (String target : targets) {
            bytes.putShort((short) (0xC000 | owner)).putShort((short) CNAME).putShort((short) 1);
            bytes.putInt(ttl).putShort((short) (target.length() + 2));
            owner = bytes.position();
            bytes.put(query(0, target, A), HEADER, target.length() + 2);
        }
        for (InetAddress address : addresses) {
            byte[] data = address.getAddress();
            bytes.putShort((short) (0xC000 | owner)).putShort((short) typeOf(address));
            bytes.putShort((short) 1).putInt(ttl).putShort((short) data.length).put(data);
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    public static int typeOf(InetAddress address) {
        return address instanceof Inet4Address ? A : AAAA;
    }

    /** The question's name, in lower case. */
    static String name(byte[] message) {
        StringJoiner name = new StringJoiner(".");
        for (int at = HEADER; message[at] != 0; at += message[at] + 1) {
            name.add(new String(message, at + 1, message[at], US_ASCII));
        }
        return name.toString().toLowerCase(Locale.ROOT);
    }

    /** The question's type. */
    static int type(byte[] message) {
        return ByteBuffer.wrap(message).getChar(afterName(message, HEADER));
    }

    /** The addresses in the answer section. */
    public static List<InetAddress> addresses(byte[] message) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(message);
        List<InetAddress> addresses = new ArrayList<>();
        int at = bytes.getChar(4) == 0 ? HEADER : afterName(message, HEADER) + 4;
        for (int left = bytes.getChar(6); left > 0; left--) {
            int record = afterName(message, at);
            at = record + 10 + bytes.getChar(record + 8);
            if (bytes.getChar(record) == A || bytes.getChar(record) == AAAA) {
                addresses.add(
                        InetAddress.getByAddress(Arrays.copyOfRange(message, record + 10, at)));
            }
        }
        return addresses;
    }

    private static int afterName(byte[] message, int start) {
        int at = start;
        while (message[at] > 0) {
            at += message[at] + 1;
        }
        return at + (message[at] == 0 ? 1 : 2);
    }

    static void write(Socket socket, byte[] message) throws IOException {
        ByteBuffer framed = ByteBuffer.allocate(2 + message.length);
        socket.getOutputStream().write(framed.putChar((char) message.length).put(message).array());
    }

    static byte[] read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return in.readNBytes(in.readUnsignedShort());
    }
}
