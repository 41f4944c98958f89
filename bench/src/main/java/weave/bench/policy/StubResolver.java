package weave.bench.policy;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import weave.bench.carrier.Ends;
import weave.bench.dns.Names;
import weave.bench.lab.BenchException;

/** Lets the left container resolve every name of {@link ManyTiers} at the right one. */
final class StubResolver {
    private static final int PORT = 53;
    private static final int MESSAGE_BYTES = 512;
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int TTL_SECONDS = 86_400;
    private static final int FLAGS_OFFSET = 2;
    private static final int ANSWER_COUNT_OFFSET = 6;
    private static final short RESPONSE = (short) 0x8180;
    private static final short QUESTION_POINTER = (short) 0xC00C;
    private static final int TYPE_A_CLASS_INTERNET = 0x0001_0001;
    private static final int PER_SUBNET = 250;

    private StubResolver() {}

    /** A name's address, from the range for benchmarks (RFC 2544). */
    static InetAddress address(int index) {
        return InetAddress.ofLiteral(
                "198.18." + index / PER_SUBNET + "." + (1 + index % PER_SUBNET));
    }

    static void resolveAll(Ends ends) {
        var resolver = new InetSocketAddress(InetAddress.ofLiteral(ends.rightIp()), PORT);
        try (DatagramSocket server = ends.right().call(() -> new DatagramSocket(resolver));
                DatagramSocket client = ends.left().call(DatagramSocket::new)) {
            server.setSoTimeout(TIMEOUT_MILLIS);
            client.setSoTimeout(TIMEOUT_MILLIS);
            for (int i = 0; i < ManyTiers.NAMES; i++) {
                byte[] query = Names.query(ManyTiers.name(i));
                ByteBuffer.wrap(query).putShort((short) i);
                client.send(new DatagramPacket(query, query.length, resolver));
                DatagramPacket received = receive(server);
                received.setData(answer(query, address(i)));
                server.send(received);
                receive(client);
            }
        } catch (IOException e) {
            throw new BenchException("cannot resolve the names: " + e.getMessage());
        }
    }

    private static DatagramPacket receive(DatagramSocket socket) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[MESSAGE_BYTES], MESSAGE_BYTES);
        socket.receive(packet);
        return packet;
    }

    private static byte[] answer(byte[] query, InetAddress address) {
        ByteBuffer message = ByteBuffer.allocate(MESSAGE_BYTES).put(query);
        message.putShort(FLAGS_OFFSET, RESPONSE).putShort(ANSWER_COUNT_OFFSET, (short) 1);
        message.putShort(QUESTION_POINTER).putInt(TYPE_A_CLASS_INTERNET).putInt(TTL_SECONDS);
        message.putShort((short) Integer.BYTES).put(address.getAddress());
        return Arrays.copyOf(message.array(), message.position());
    }
}
