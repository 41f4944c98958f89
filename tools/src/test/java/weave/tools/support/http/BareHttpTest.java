package weave.tools.support.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BareHttpTest {
    /** The kernel drops what comes to a listener whose queue is full, as a firewall would. */
    @Test
    void shouldGiveUpWhenItsPacketsAreDropped() throws IOException {
        List<SocketChannel> waiting = new ArrayList<>();
        try (ServerSocket deaf = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            for (int i = 0; i < 8; i++) {
                SocketChannel channel = SocketChannel.open();
                channel.configureBlocking(false);
                channel.connect(deaf.getLocalSocketAddress());
                waiting.add(channel);
            }
            BareHttp http =
                    new BareHttp(
                            HttpAddress.parse("127.0.0.1:" + deaf.getLocalPort()),
                            Duration.ofSeconds(1),
                            Duration.ofMinutes(1));
            IOException refused =
                    assertThrows(IOException.class, () -> http.exchange("GET", "/status", ""));
            assertEquals("no connection within 1 s", refused.getMessage());
        } finally {
            for (SocketChannel channel : waiting) {
                channel.close();
            }
        }
    }

    @Test
    void shouldReadLongAnswersHoweverTheyAreFramed() throws IOException {
        String head = "HTTP/1.1 200 OK\r\n";
        assertEquals("abcdef", read(head + "Content-Length: 6\r\n\r\nabcdefg"));
        assertEquals("abcdef", read(head + "\r\nabcdef"));
        String chunked = head + "Transfer-Encoding: chunked\r\n\r\n";
        assertEquals("abcdef", read(chunked + "4\r\nabcd\r\n2;x=y\r\nef\r\n0\r\n\r\n"));
        assertEquals("", read(chunked + "0\r\n\r\n"));
        assertEquals("a", read("HTTP/1.1 100 Continue\r\n\r\n" + head + "\r\na"));
    }

    @Test
    void shouldNotTakeHalfAnAnswerForAWholeOne() {
        String head = "HTTP/1.1 200 OK\r\n";
        String chunked = head + "Transfer-Encoding: chunked\r\n\r\n";
        for (String broken :
                List.of(
                        "",
                        head,
                        head + "Content-Length: 6\r\n\r\nabc",
                        chunked + "4\r\nab",
                        chunked + "4\r\nabcd\r\n")) {
            IOException brokenOff = assertThrows(IOException.class, () -> read(broken));
            assertEquals(
                    "the connection closed before the HTTP message was complete",
                    brokenOff.getMessage(),
                    broken);
        }
        Map.of(
                        "SSH-2.0\r\n",
                        "the response is not HTTP/1.1",
                        head + "Content-Length: -1\r\n\r\n",
                        "malformed Content-Length",
                        chunked + "-4\r\n",
                        "malformed chunked encoding")
                .forEach((raw, reason) ->
                        assertEquals(
                                reason,
                                assertThrows(IOException.class, () -> read(raw)).getMessage()));
    }

    /** What a server that answers {@code raw} is understood to have said. */
    private static String read(String raw) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> {
                try (Socket client = server.accept()) {
                    client.getInputStream().readNBytes("GET / HTTP/1.1\r\n".length());
                    client.getOutputStream().write(raw.getBytes(StandardCharsets.US_ASCII));
                    client.shutdownOutput();
                    client.getInputStream().readAllBytes();
                } catch (IOException _) {
                    // The client has seen enough.
                }
            });
            BareHttp http =
                    new BareHttp(
                            HttpAddress.parse("127.0.0.1:" + server.getLocalPort()),
                            Duration.ofMinutes(1));
            try (LongReply reply = http.open("GET", "/", "text/plain", new byte[0])) {
                return new String(reply.readAllBytes(), StandardCharsets.US_ASCII);
            }
        }
    }
}
