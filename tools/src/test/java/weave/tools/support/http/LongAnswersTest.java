package weave.tools.support.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.testkit.Await;
import weave.tools.support.log.CapturedLog;

/** Answers that are made while they are taken. */
class LongAnswersTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** More than the sockets' buffers hold. */
    private static final long MUCH = 64L << 20;

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final byte[] noise = new byte[300_000];
    private final AtomicLong written = new AtomicLong();
    private final AtomicInteger ended = new AtomicInteger();
    private final CountDownLatch wanted = new CountDownLatch(1);
    private HttpServer server;
    private Routes routes;

    @BeforeEach
    void serve() throws IOException {
        new Random(1).nextBytes(noise);
        routes =
                new Routes()
                        .add("GET", "/plain", _ -> answered(Response.text(200, "fine")))
                        .add("GET", "/open", _ -> answered(written(-1, noise.length)))
                        .add("GET", "/measured", _ -> answered(written(noise.length, noise.length)))
                        .add("GET", "/short", _ -> answered(written(10, 9)))
                        .add("GET", "/excess", _ -> answered(written(10, 11)))
                        .add("GET", "/endless", _ -> answered(Response.written("a/b", this::much)))
                        .add("GET", "/slow", _ -> answered(Response.written("a/b", this::slow)));
        server = HttpServer.listen(loop, HttpAddress.parse("127.0.0.1:0"), routes);
    }

    private void serveTheImpatient() throws IOException {
        server.close();
        server = HttpServer.listen(loop, HttpAddress.parse("127.0.0.1:0"), routes, SHORT_NANOS);
    }

    @AfterEach
    void stop() {
        server.close();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void shouldArriveWhole() throws IOException {
        BareHttp http = new BareHttp(server.address(), SOON);
        for (String path : new String[] {"/open", "/measured"}) {
            try (LongReply reply = http.open("GET", path, "", new byte[0])) {
                assertEquals(200, reply.status());
                assertArrayEquals(noise, reply.readAllBytes());
            }
        }
    }

    @Test
    void shouldKeepTheConnection() throws IOException {
        try (RawClient client = new RawClient(server)) {
            String head = client.get("/open").until("\r\n\r\n");
            assertTrue(head.contains("transfer-encoding: chunked\r\n"), head);
            client.until("\r\n0\r\n\r\n");
            head = client.get("/measured").until("\r\n\r\n");
            assertTrue(head.contains("content-length: 300000\r\n"), head);
            assertArrayEquals(noise, client.in().readNBytes(noise.length));
            assertEquals("200 fine", client.get("/plain").answer());
        }
    }

    @Test
    void shouldEndWithTheConnectionForOldClients() throws IOException {
        try (RawClient client = new RawClient(server)) {
            String keep = "HTTP/1.0\r\nConnection: keep-alive\r\n\r\n";
            String head = client.send("GET /measured " + keep).until("\r\n\r\n");
            assertTrue(head.contains("connection: keep-alive"), head);
            client.in().readNBytes(noise.length);
            head = client.send("GET /open " + keep).until("\r\n\r\n");
            assertTrue(!head.contains("chunked") && head.contains("connection: close"), head);
            assertArrayEquals(noise, client.in().readAllBytes());
        }
    }

    @Test
    void shouldMakeNothingWhenAskedForTheHeadOnly() throws IOException {
        try (RawClient client = new RawClient(server)) {
            for (String path : new String[] {"/open", "/measured"}) {
                client.send("HEAD " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
                assertTrue(client.until("\r\n\r\n").startsWith("HTTP/1.1 200 OK\r\n"));
            }
            assertEquals("200 fine", client.get("/plain").answer());
        }
        assertEquals(0, written.get());
    }

    @Test
    void shouldMakeNoMoreThanIsTaken() throws IOException {
        serveTheImpatient();
        try (RawClient client = new RawClient(server)) {
            client.get("/endless").until("\r\n\r\n");
            // Nothing is read any more: the deadline ends it.
            Await.until("given up", SOON, () -> ended.get() == 1);
            assertTrue(written.get() < MUCH, () -> written + " bytes made");
        }
    }

    @Test
    void shouldTakeItsTimeAndSendWhatThereIs() throws IOException {
        serveTheImpatient();
        try (RawClient client = new RawClient(server)) {
            client.get("/slow").until("first\n");
            // Longer than a client may take.
            loop.schedule(wanted::countDown, 2 * SHORT_NANOS, TimeUnit.NANOSECONDS);
            client.until("second\n");
            client.until("0\r\n\r\n");
            assertEquals("200 fine", client.get("/plain").answer());
        }
    }

    @Test
    void shouldStopWhenTheClientHangsUp() throws IOException {
        try (CapturedLog log = new CapturedLog()) {
            try (RawClient client = new RawClient(server)) {
                client.get("/slow").until("first\n");
            }
            Await.until("interrupted", SOON, () -> ended.get() == 1);
            assertEquals("", log.text());
        }
    }

    @Test
    void shouldBreakOffWhatIsNotAsAnnounced() throws IOException {
        BareHttp http = new BareHttp(server.address(), SOON);
        try (CapturedLog log = new CapturedLog()) {
            for (String path : new String[] {"/short", "/excess"}) {
                try (LongReply reply = http.open("GET", path, "", new byte[0])) {
                    assertThrows(IOException.class, reply::readAllBytes);
                }
                assertTrue(log.text().contains("GET " + path + " failed half-way"), log.text());
            }
        }
    }

    private Response written(long length, int real) {
        return Response.written(
                "application/octet-stream",
                length,
                out -> {
                    written.addAndGet(real);
                    out.write(noise, 0, real);
                });
    }

    private void much(OutputStream out) throws IOException {
        try {
            while (true) {
                out.write(noise);
                written.addAndGet(noise.length);
            }
        } finally {
            ended.incrementAndGet();
        }
    }

    private void slow(OutputStream out) throws IOException, InterruptedException {
        try {
            out.write("first\n".getBytes(US_ASCII));
            out.flush();
            wanted.await();
            out.write("second\n".getBytes(US_ASCII));
        } finally {
            ended.incrementAndGet();
        }
    }

    private static CompletableFuture<Response> answered(Response response) {
        return CompletableFuture.completedFuture(response);
    }
}
