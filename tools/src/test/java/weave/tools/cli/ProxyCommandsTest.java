package weave.tools.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code weave env} and {@code weave config} against another HTTP server. */
class ProxyCommandsTest {
    private static final String PROXY = "unix:///var/run/weave/weave.sock";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private HttpServer daemon;

    @BeforeEach
    void listen() throws IOException {
        daemon = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        daemon.start();
    }

    @AfterEach
    void stop() {
        daemon.stop(0);
    }

    @Test
    void shouldShowWhatHasDockerAskTheProxy() {
        listenAt(PROXY, "tcp://10.0.0.1:12375");
        assertEquals(0, run(Map.of(), "env"));
        assertEquals("export DOCKER_HOST=" + PROXY + " ORIG_DOCKER_HOST=\n", out.toString());
        assertEquals(0, run(Map.of(), "config"));
        assertEquals("-H=" + PROXY + "\n", out.toString());
    }

    @Test
    void shouldKeepWhereDockerWasBefore() {
        listenAt("tcp://0.0.0.0:12375");
        assertEquals(0, run(Map.of("DOCKER_HOST", "tcp://a:1"), "env"));
        assertEquals(
                "export DOCKER_HOST=tcp://a:12375 ORIG_DOCKER_HOST=tcp://a:1\n", out.toString());
        Map<String, String> changed =
                Map.of("DOCKER_HOST", "tcp://a:12375", "ORIG_DOCKER_HOST", "unix:///my docker;'s");
        assertEquals(0, run(changed, "env"));
        assertEquals(
                "export DOCKER_HOST=tcp://a:12375"
                        + " ORIG_DOCKER_HOST='unix:///my docker;'\\''s'\n",
                out.toString());
        assertEquals(0, run(changed, "env", "--restore"));
        assertEquals("DOCKER_HOST='unix:///my docker;'\\''s'\n", out.toString());
    }

    @Test
    void shouldFindWhoListensEverywhere() {
        listenAt("tcp://0.0.0.0:12375");
        assertEquals(0, run(Map.of("DOCKER_HOST", "unix:///a"), "config"));
        assertEquals("-H=tcp://127.0.0.1:12375\n", out.toString());
        assertEquals(0, run(Map.of("DOCKER_HOST", "tcp://[fd00::1]:2375"), "config"));
        assertEquals("-H=tcp://[fd00::1]:12375\n", out.toString());
        assertEquals(0, run(Map.of("PROXY_HOST", "b"), "config"));
        assertEquals("-H=tcp://b:12375\n", out.toString());
    }

    @Test
    void shouldSayWhenThereIsNothingToRestore() {
        assertEquals(1, run(Map.of(), "env", "--restore"));
        assertEquals("", out.toString());
        assertTrue(err.toString().contains("Nothing to restore."), err.toString());
    }

    @Test
    void shouldHintAtTheFlagWhenThereIsNoProxy() {
        for (String command : new String[] {"env", "config"}) {
            assertEquals(1, run(Map.of(), command));
            assertEquals("", out.toString());
            assertTrue(err.toString().contains("--proxy"), err.toString());
            assertEquals(1, err.toString().lines().count());
        }
    }

    private void listenAt(String... addresses) {
        byte[] page = (String.join("\n", addresses) + "\n").getBytes(StandardCharsets.UTF_8);
        daemon.createContext(
                "/proxyaddrs",
                exchange -> {
                    exchange.sendResponseHeaders(200, page.length);
                    exchange.getResponseBody().write(page);
                    exchange.close();
                });
    }

    private int run(Map<String, String> environment, String... arguments) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        Map<String, String> all = new HashMap<>(environment);
        all.put("WEAVE_HTTP_ADDR", "127.0.0.1:" + daemon.getAddress().getPort());
        return WeaveCommand.run(
                arguments, all, new PrintWriter(out, true), new PrintWriter(err, true));
    }
}
