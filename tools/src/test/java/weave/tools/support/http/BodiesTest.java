package weave.tools.support.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.tools.support.log.CapturedLog;

/** JSON and bytes, and what is not let in. */
class BodiesTest {
    private static final int JSON_MAX = 100_000;
    private static final int BYTES_MAX = 10;
    private static final Response TEXT = Response.text(200, "fine");

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private HttpServer server;

    @BeforeEach
    void serve() throws IOException {
        Routes routes =
                new Routes()
                        .add("POST", "/json", Body.bytes(JSON_MAX), BodiesTest::json)
                        .add("POST", "/bytes", Body.bytes(BYTES_MAX), BodiesTest::length)
                        .add("GET", "/page", BodiesTest::page)
                        .add("GET", "/null", _ -> null)
                        .add("GET", "/nothing", _ -> CompletableFuture.completedFuture(null))
                        .add("GET", "/lines", _ -> answered(TEXT.with("a", "b\r\nc: d")))
                        .add("POST", "/form", request -> answered(request.all("a").toString()));
        server = HttpServer.listen(loop, HttpAddress.parse("127.0.0.1:0"), routes);
    }

    @AfterEach
    void stop() {
        server.close();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void shouldReadJsonAsItWasWritten() throws IOException {
        String text = "{\"a\":[1,2.50,1e400,12345678901234567890,null],\"ü\":{\"x\":true}}";
        for (String type :
                new String[] {
                    "",
                    "application/json",
                    "Application/JSON; charset=utf-8",
                    "application/vnd.docker.plugins.v1.2+json"
                }) {
            assertEquals(
                    "200 " + latin(text.replace("1e400", "1E+400")), post("/json", type, text));
        }
        assertEquals("200 ", post("/json", "", ""));
    }

    @Test
    void shouldRefuseOtherKinds() throws IOException {
        assertEquals(
                "415 the body is application/json: want application/x-www-form-urlencoded\n",
                post("/form", "application/json", "{}"));
        assertEquals("200 2", post("/bytes", "image/png", "{}"));
    }

    @Test
    void shouldSayWhereJsonIsMalformed() throws IOException {
        String[][] reasons = {
            {
                "{\"a\":\n }",
                "line 2, column 2: Unexpected character ('}' (code 125)): expected a value"
            },
            {
                "{\"a\":1",
                "line 1, column 7: Unexpected end-of-input: expected close marker for Object"
            },
            {"[1] [2]", "line 1, column 5: more than one value"},
            {"[1e99999999999]", "line 1, column 2: a number out of all bounds"},
            {
                "[".repeat(101),
                "line 1, column 102: Document nesting depth (101) exceeds the maximum allowed (100)"
            },
            {
                "[" + "9".repeat(1_001) + "]",
                "line 1, column 1003: Number value length (1001) exceeds the maximum allowed (1000)"
            }
        };
        for (String[] reason : reasons) {
            assertEquals("400 malformed JSON at " + reason[1] + "\n", post("/json", "", reason[0]));
        }
    }

    @Test
    void shouldRefuseBrokenUtf8() throws IOException {
        for (int broken : new int[] {0x80, 0xc3, 0xff}) {
            byte[] text = {'[', '"', (byte) broken, '"', ']'};
            try (RawClient client = new RawClient(server)) {
                String refusal = client.post("/json", "", text).answer();
                assertTrue(refusal.startsWith("400 malformed JSON at line 1, column "), refusal);
                assertTrue(refusal.contains("Invalid UTF-8"), refusal);
            }
        }
    }

    @Test
    void shouldLetEachRouteHaveItsLength() throws IOException {
        String long1 = "[\"" + "x".repeat(JSON_MAX - 4) + "\"]";
        try (RawClient client = new RawClient(server)) {
            // One connection, limits that change.
            assertEquals("200 " + long1, client.post("/json", "", long1.getBytes(UTF_8)).answer());
            assertEquals("200 10", client.post("/bytes", "", new byte[BYTES_MAX]).answer());
            assertEquals("200 [b]", client.post("/form", "", "a=b".getBytes(UTF_8)).answer());
            assertEquals(
                    "413 the body is longer than 10 bytes\n",
                    client.post("/bytes", "", new byte[BYTES_MAX + 1]).answer());
            assertEquals("200 [b]", client.post("/form", "", "a=b".getBytes(UTF_8)).answer());
        }
        assertEquals("413 the body is longer than 100000 bytes\n", post("/json", "", long1 + " "));
        assertEquals(
                "413 the body is longer than 65536 bytes\n", post("/form", "", "a".repeat(65_537)));
        try (RawClient client = new RawClient(server)) {
            client.send("POST /bytes HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n");
            client.send("6\r\nabcdef\r\n6\r\nabcdef\r\n0\r\n\r\n");
            assertEquals("413 the body is longer than 10 bytes\n", client.answer());
        }
        try (RawClient client = new RawClient(server)) {
            client.send("POST /json HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 70000\r\n");
            assertEquals("HTTP/1.1 100 Continue\r\n\r\n", client.send("\r\n").until("\r\n\r\n"));
        }
    }

    @Test
    void shouldPassHeadersOn() throws IOException {
        try (RawClient client = new RawClient(server)) {
            String head = client.get("/page").until("\r\n\r\n");
            assertTrue(head.contains("ETag: \"1\"\r\n"), head);
            assertArrayEquals(new byte[] {0, -1}, client.in().readNBytes(2));
            client.send("GET /page HTTP/1.1\r\nHost: localhost\r\nIf-None-Match: \"1\"\r\n\r\n");
            head = client.until("\r\n\r\n");
            assertTrue(head.startsWith("HTTP/1.1 304 ") && !head.contains("length"), head);
            assertEquals("200 [b]", client.post("/form", "", "a=b".getBytes(UTF_8)).answer());
        }
    }

    @Test
    void shouldServeOnWhateverAHandlerReturns() throws IOException {
        try (CapturedLog log = new CapturedLog();
                RawClient client = new RawClient(server)) {
            for (String path : new String[] {"/null", "/nothing"}) {
                assertEquals("500 internal error; see the log\n", client.get(path).answer());
                assertTrue(log.text().contains("GET " + path + " failed"), log.text());
            }
            assertEquals("", client.get("/lines").rest());
            assertTrue(log.text().contains("GET /lines cannot be answered"), log.text());
        }
        assertEquals("200 [b]", post("/form", "", "a=b"));
    }

    private static CompletableFuture<Response> page(Request request) {
        boolean isKnown = request.header("If-None-Match").equals(Optional.of("\"1\""));
        return answered(
                isKnown
                        ? Response.text(Response.NOT_MODIFIED, "")
                        : new Response(200, "a/b", new byte[] {0, -1}).with("ETag", "\"1\""));
    }

    /** Read on another thread, as what is long should be. */
    private static CompletableFuture<Response> json(Request request) {
        return CompletableFuture.supplyAsync(() -> Response.json(request.json().toString()));
    }

    private static CompletableFuture<Response> length(Request request) {
        return answered(String.valueOf(request.body().length));
    }

    private static CompletableFuture<Response> answered(String body) {
        return answered(Response.text(Response.OK, body));
    }

    private static CompletableFuture<Response> answered(Response response) {
        return CompletableFuture.completedFuture(response);
    }

    private String post(String path, String type, String body) throws IOException {
        try (RawClient client = new RawClient(server)) {
            return client.post(path, type, body.getBytes(UTF_8)).answer();
        }
    }

    private static String latin(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }
}
