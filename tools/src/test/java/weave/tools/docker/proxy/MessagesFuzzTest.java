package weave.tools.docker.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Messages in any pieces, and pieces that are no messages. */
class MessagesFuzzTest {
    private static final int ROUNDS = 20_000;

    private final Random random = new Random(7);

    @Test
    void shouldFindTheEndOfChunksHoweverTheyArrive() throws Exception {
        for (int round = 0; round < ROUNDS / 10; round++) {
            ByteArrayOutputStream message = new ByteArrayOutputStream();
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            for (int chunk = random.nextInt(5); chunk > 0; chunk--) {
                byte[] bytes = new byte[1 + random.nextInt(300)];
                random.nextBytes(bytes);
                String size = Integer.toHexString(bytes.length);
                String extension = random.nextBoolean() ? ";a=\"b\"" : "";
                message.writeBytes(("0".repeat(random.nextInt(3)) + size).getBytes(ISO_8859_1));
                message.writeBytes((extension + "\r\n").getBytes(ISO_8859_1));
                message.writeBytes(bytes);
                message.writeBytes("\r\n".getBytes(ISO_8859_1));
                content.writeBytes(bytes);
            }
            String trailer = random.nextBoolean() ? "A: b\r\nC: d\r\n" : "";
            message.writeBytes(("0\r\n" + trailer + "\r\n").getBytes(ISO_8859_1));
            byte[] whole = message.toByteArray();
            message.writeBytes("GET ".getBytes(ISO_8859_1));

            ByteArrayOutputStream found = new ByteArrayOutputStream();
            Body body = Body.inChunks();
            body.collect(found);
            Incoming incoming = new Incoming(new Pieces(message.toByteArray()));
            assertArrayEquals(whole, incoming.take(body, Integer.MAX_VALUE));
            assertArrayEquals(content.toByteArray(), found.toByteArray());
            assertTrue(incoming.awaitMore());
        }
    }

    /** What is damaged is refused, or means something; nothing else comes of it. */
    @Test
    void shouldRefuseInWordsWhatIsDamaged() throws Exception {
        String[] messages = {
            "POST /v1.44/containers/create?name=a HTTP/1.1\r\n"
                    + "Host: a\r\n"
                    + "Content-Length: 2\r\n\r\n"
                    + "{}",
            "POST /build HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n0\r\n\r\n",
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2;x\r\nab\r\n0\r\nA: b\r\n\r\n"
        };
        int understood = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] message = messages[round % messages.length].getBytes(ISO_8859_1);
            for (int damage = random.nextInt(4); damage > 0; damage--) {
                message[random.nextInt(message.length)] =
                        (byte)
                                (random.nextBoolean()
                                        ? random.nextInt(256)
                                        : "\r\n: 0;".charAt(random.nextInt(6)));
            }
            Incoming incoming = new Incoming(new Pieces(message));
            try {
                incoming.awaitMore();
                Head head = incoming.head();
                Body body =
                        round % messages.length == 2
                                ? head.responseBody("GET")
                                : head.requestBody();
                if (round % messages.length != 2) {
                    Call.of(head.method(), head.target());
                }
                incoming.take(body, 10_000);
                understood++;
            } catch (MessageException e) {
                assertEquals(1, e.getMessage().lines().count());
                assertTrue(e.status() >= 400);
            } catch (EOFException _) {
                // It seemed longer than it was.
            }
        }
        assertTrue(understood > ROUNDS / 4 && understood < ROUNDS, "understood: " + understood);
    }

    /** Gives a few bytes at a time. */
    private final class Pieces implements Wire {
        private final byte[] all;
        private int at;

        Pieces(byte[] all) {
            this.all = all;
        }

        @Override
        public int read(byte[] into) {
            if (at == all.length) {
                return -1;
            }
            int length = Math.min(1 + random.nextInt(40), all.length - at);
            System.arraycopy(all, at, into, 0, length);
            at += length;
            return length;
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            throw new IOException("only read");
        }

        @Override
        public void end() {}

        @Override
        public void close() {}
    }
}
