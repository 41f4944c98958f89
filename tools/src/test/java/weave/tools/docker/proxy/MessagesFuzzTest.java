package weave.tools.docker.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.InputStream;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import weave.testkit.Seed;
import weave.tools.support.http.BodyFraming;
import weave.tools.support.http.InvalidMessageException;
import weave.tools.support.http.LongReply;
import weave.tools.support.http.MessageHead;
import weave.tools.support.http.MessageReader;
import weave.tools.support.http.RequestLine;

/** Fuzzes the HTTP parser with fragmented and damaged messages. */
class MessagesFuzzTest {
    private static final int ROUNDS = 20_000;

    private final Random random = new Random(Seed.next(MessagesFuzzTest.class));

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

            MessageReader reader = chunkedRequest(message.toByteArray());
            MessageReader.BufferedBody body =
                    reader.readBody(reader.readRequestHead().requestBody(), whole.length);
            assertArrayEquals(whole, body.raw());
            assertArrayEquals(content.toByteArray(), body.content());
            assertTrue(reader.awaitMore());

            ByteArrayOutputStream forwarded = new ByteArrayOutputStream();
            reader = chunkedRequest(message.toByteArray());
            reader.forward(reader.readRequestHead().requestBody(), forwarded::write);
            assertArrayEquals(whole, forwarded.toByteArray());

            try (LongReply reply = new LongReply(chunked("HTTP/1.1 200 OK", whole))) {
                assertArrayEquals(content.toByteArray(), reply.readAllBytes());
            }
        }
    }

    private MessageReader chunkedRequest(byte[] body) {
        return new MessageReader(chunked("POST / HTTP/1.1", body)::read);
    }

    private Pieces chunked(String startLine, byte[] body) {
        String head = startLine + "\r\nTransfer-Encoding: chunked\r\n\r\n";
        return new Pieces((head + new String(body, ISO_8859_1)).getBytes(ISO_8859_1));
    }

    @Test
    void shouldRejectWhenAnotherParserCouldFrameTheRequestDifferently() {
        String post = "POST / HTTP/1.1\r\n";
        String chunked = "Transfer-Encoding: chunked\r\n";
        for (String request :
                List.of(
                        post + chunked + "Content-Length: 5\r\n\r\n0\r\n\r\n",
                        post + chunked + chunked + "\r\n0\r\n\r\n",
                        post + "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
                        post + "Transfer-Encoding : chunked\r\n\r\n0\r\n\r\n",
                        "POST / HTTP/1.0\r\n" + chunked + "\r\n0\r\n\r\n",
                        post + "Content-Length: +1\r\n\r\na",
                        post + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nab",
                        post + "\r\r\n",
                        post + chunked + "\r\n1\na\r\n0\r\n\r\n",
                        post + chunked + "\r\n1;\ra\r\na\r\n0\r\n\r\n",
                        post + chunked + "\r\n1\r\nab\r\n0\r\n\r\n",
                        post + chunked + "\r\n10000000000000001\r\na\r\n0\r\n\r\n")) {
            MessageReader reader =
                    new MessageReader(new Pieces(request.getBytes(ISO_8859_1))::read);
            assertThrows(
                    InvalidMessageException.class,
                    () -> reader.readBody(reader.readRequestHead().requestBody(), 100),
                    request);
        }
    }

    /** A damaged message is either parsed or rejected; no other exception escapes. */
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
            MessageReader incoming = new MessageReader(new Pieces(message)::read);
            try {
                boolean isResponse = round % messages.length == 2;
                MessageHead head =
                        isResponse ? incoming.readResponseHead() : incoming.readRequestHead();
                if (!isResponse) {
                    RequestLine line = head.requestLine();
                    ApiCall.of(line.method(), line.target());
                }
                BodyFraming body = isResponse ? head.responseBody("GET") : head.requestBody();
                incoming.readBody(body, 10_000);
                understood++;
            } catch (InvalidMessageException e) {
                assertEquals(1, e.getMessage().lines().count());
                assertTrue(e.status() >= 400);
            } catch (EOFException _) {
                // It seemed longer than it was.
            }
        }
        assertTrue(understood > ROUNDS / 4 && understood < ROUNDS, "understood: " + understood);
    }

    /** Gives a few bytes at a time. */
    private final class Pieces extends InputStream {
        private final byte[] all;
        private int at;

        Pieces(byte[] all) {
            this.all = all;
        }

        @Override
        public int read(byte[] into, int from, int room) {
            if (at == all.length) {
                return -1;
            }
            int length = Math.min(1 + random.nextInt(Math.min(room, 40)), all.length - at);
            System.arraycopy(all, at, into, from, length);
            at += length;
            return length;
        }

        @Override
        public int read() {
            return at == all.length ? -1 : all[at++] & 0xff;
        }
    }
}
