package weave.tools.support.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.testkit.Await;

/** Many who listen to the same, at their own pace. */
class EventStreamTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final String BEGINNING = "event: all\ndata: 0\n\n";

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final EventStream quiet = new EventStream();
    private final EventStream beating = new EventStream(TimeUnit.MILLISECONDS.toNanos(50));
    private final AtomicInteger state = new AtomicInteger();
    private HttpServer server;
    private Routes routes;

    @BeforeEach
    void serve() throws IOException {
        routes =
                new Routes()
                        .add("GET", "/plain", _ -> answered(Response.text(200, "fine")))
                        .add("GET", "/quiet", _ -> answered(quiet.answer("all", this::all)))
                        .add("GET", "/beating", _ -> answered(beating.answer("all", this::all)));
        server = HttpServer.listen(loop, HttpAddress.parse("127.0.0.1:0"), routes);
    }

    @AfterEach
    void stop() {
        server.close();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void shouldTellEverybodyTheStateAndThenWhatHappens() throws IOException {
        try (RawClient one = new RawClient(server);
                RawClient other = new RawClient(server)) {
            String head = one.get("/quiet").until("\r\n\r\n");
            assertTrue(head.contains("content-type: text/event-stream\r\n"), head);
            assertEquals(BEGINNING, one.until("\n\n"));
            state.set(1);
            quiet.offer("change", "two\nlines\r\nor three");
            String change = "event: change\ndata: two\ndata: lines\ndata: or three\n\n";
            assertEquals(change, one.until("\n\n"));
            other.get("/quiet").until("\r\n\r\n");
            assertEquals("event: all\ndata: 1\n\n", other.until("\n\n"));
            quiet.offer("change", "x");
            assertEquals("event: change\ndata: x\n\n", one.until("\n\n"));
            assertEquals("event: change\ndata: x\n\n", other.until("\n\n"));
        }
        Await.until("nobody", SOON, () -> !quiet.isRead());
    }

    @Test
    void shouldLetNobodyMissAnything() throws Exception {
        int last = 20_000;
        Thread busy =
                Thread.startVirtualThread(() -> {
                    for (int i = 1; i <= last; i++) {
                        state.set(i);
                        quiet.offer("change", String.valueOf(i));
                    }
                });
        for (int i = 0; i < 5; i++) {
            try (LongReply reply = open("/quiet")) {
                int known = -1;
                for (String line : (Iterable<String>) reply.lines()::iterator) {
                    if (line.startsWith("data: ")) {
                        int now = Integer.parseInt(line.substring("data: ".length()));
                        // The state may be newer than the first changes behind it.
                        assertTrue(known < 0 || now <= known + 1, known + " then " + now);
                        known = Math.max(known, now);
                    }
                    if (known == last) {
                        break;
                    }
                }
                assertEquals(last, known);
            }
        }
        busy.join();
    }

    @Test
    void shouldShowThatItLives() throws IOException {
        server.close();
        HttpAddress address = HttpAddress.parse("127.0.0.1:0");
        server = HttpServer.listen(loop, address, Access.OWNER, routes, SHORT_NANOS);
        try (RawClient client = new RawClient(server)) {
            client.get("/beating").until(BEGINNING);
            // Longer than a client may take for a request.
            for (int i = 0; i < 20; i++) {
                assertEquals(":\n\n", client.until("\n\n"));
            }
        }
        Await.until("nobody", SOON, () -> !beating.isRead());
    }

    @Test
    void shouldLetGoWhoFallsBehind() throws IOException {
        String event = "e".repeat(50_000);
        try (RawClient deaf = new RawClient(server);
                RawClient keen = new RawClient(server)) {
            deaf.get("/quiet").until(BEGINNING);
            keen.get("/quiet").until(BEGINNING);
            int offered = 0;
            while (offered < 1_000 && quiet.readers() == 2) {
                quiet.offer("change", event);
                offered++;
                keen.until("\n\n");
            }
            assertTrue(offered < 1_000);
            quiet.offer("change", "last");
            assertEquals("event: change\ndata: last\n\n", keen.until("\n\n"));
        }
    }

    @Test
    void shouldLetGoWhoTakesNothingForAHeartbeat() throws IOException {
        try (RawClient deaf = new RawClient(server)) {
            deaf.get("/beating").until(BEGINNING);
            beating.offer("change", "e".repeat(32 << 20));
            Await.until("nobody", SOON, () -> !beating.isRead());
        }
    }

    @Test
    void shouldHavePlacesOfItsOwn() throws IOException {
        List<RawClient> readers = new ArrayList<>();
        try {
            for (int i = 0; i < EventStream.READERS_MAX; i++) {
                RawClient reader = new RawClient(server);
                readers.add(reader);
                reader.get("/quiet").until(BEGINNING);
            }
            try (RawClient late = new RawClient(server)) {
                assertEquals(
                        "503 32 listen already: try again later\n", late.get("/quiet").answer());
                assertEquals("200 fine", late.get("/plain").answer());
                late.get("/beating").until(BEGINNING);
            }
            readers.getFirst().close();
            Await.until("a place", SOON, () -> quiet.readers() < EventStream.READERS_MAX);
            try (RawClient late = new RawClient(server)) {
                late.get("/quiet").until(BEGINNING);
            }
        } finally {
            for (RawClient reader : readers) {
                reader.close();
            }
        }
    }

    @Test
    void shouldEndWithTheServer() throws IOException {
        try (RawClient reader = new RawClient(server)) {
            reader.send("HEAD /quiet HTTP/1.0\r\n\r\n");
            assertTrue(reader.rest().endsWith("\r\n\r\n"));
        }
        assertFalse(quiet.isRead());
        try (RawClient reader = new RawClient(server)) {
            reader.get("/quiet").until(BEGINNING);
            server.close();
            assertEquals("", reader.rest());
        }
        assertThrows(IOException.class, () -> open("/quiet"));
    }

    private String all() {
        return String.valueOf(state.get());
    }

    private LongReply open(String path) throws IOException {
        return new BareHttp(server.address(), SOON).open("GET", path, "", new byte[0]);
    }

    private static CompletableFuture<Response> answered(Response response) {
        return CompletableFuture.completedFuture(response);
    }
}
