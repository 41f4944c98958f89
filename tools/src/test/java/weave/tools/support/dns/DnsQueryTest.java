package weave.tools.support.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.testkit.Seed;

class DnsQueryTest {
    private static final int HEADER_BYTES = 12;

    /** An A record whose name points to the question's. */
    private static final byte[] ANSWER =
            HexFormat.of().parseHex("c00c000100010000003c0004c0000201");

    private DatagramSocket server;

    @BeforeEach
    void listen() throws IOException {
        server = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void shouldSkipDatagramsWhenTheyDoNotMatchTheQuery() throws Exception {
        DnsQuery.Response response =
                ask(query -> {
                    byte[] otherId = response(query, 0);
                    otherId[0]++;
                    byte[] otherName = response(query, 0);
                    otherName[HEADER_BYTES + 1]++;
                    return List.of(new byte[3], query, otherId, otherName, response(query, 1));
                });

        assertEquals(1, response.answers().size());
    }

    @Test
    void shouldReturnTheCodeWhenAnErrorOmitsTheQuestion() throws Exception {
        DnsQuery.Response response =
                ask(query -> {
                    byte[] refusal = Arrays.copyOf(response(query, 0), HEADER_BYTES);
                    refusal[3] = (byte) DnsResponseCode.REFUSED.intValue();
                    refusal[5] = 0;
                    return List.of(refusal);
                });

        assertEquals(DnsResponseCode.REFUSED, response.code());
    }

    @Test
    void shouldDecodeOrSayMalformedWhenAnswersAreDamaged() throws Exception {
        Random random = new Random(Seed.next(DnsQueryTest.class));
        for (int round = 0; round < 500; round++) {
            try {
                ask(query -> List.of(damaged(response(query, 3), query.length, random)));
            } catch (ExecutionException e) {
                assertEquals("malformed response", e.getCause().getMessage());
            }
        }
    }

    private static byte[] damaged(byte[] response, int from, Random random) {
        for (int i = 0; i < 3; i++) {
            response[random.nextInt(from, response.length)] = (byte) random.nextInt();
        }
        int cut = random.nextBoolean() ? response.length : random.nextInt(from, response.length);
        return Arrays.copyOf(response, cut);
    }

    private static byte[] response(byte[] query, int answers) {
        ByteBuffer response = ByteBuffer.allocate(query.length + answers * ANSWER.length);
        response.put(query).put(2, (byte) 0x81).put(7, (byte) answers);
        for (int i = 0; i < answers; i++) {
            response.put(ANSWER);
        }
        return response.array();
    }

    /** Sends a query to a server that replies with these datagrams. */
    private DnsQuery.Response ask(Function<byte[], List<byte[]>> replies) throws Exception {
        InetSocketAddress address = (InetSocketAddress) server.getLocalSocketAddress();
        FutureTask<DnsQuery.Response> client =
                new FutureTask<>(() -> DnsQuery.ask(address, "a.test", DnsRecordType.A, 1));
        Thread.ofPlatform().start(client);
        DatagramPacket query = new DatagramPacket(new byte[512], 512);
        server.receive(query);
        for (byte[] reply : replies.apply(Arrays.copyOf(query.getData(), query.getLength()))) {
            server.send(new DatagramPacket(reply, reply.length, query.getSocketAddress()));
        }
        return client.get();
    }
}
