package weave.tools.cni;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.support.http.Request;

class PluginSocketTest {
    private static final String HEAD =
            "POST /weave-net?CNI_COMMAND=ADD&CNI_ARGS=a%3Db HTTP/1.1\r\nhost: weaved\r\n"
                    + "Content-Length: 9\r\n\r\n";

    @TempDir private Path folder;

    @Test
    void shouldAnswerWhatComesInPieces() throws IOException {
        try (PluginSocket _ = PluginSocket.listen(path(), PluginSocketTest::repeat);
                SocketChannel plugin = connected()) {
            for (String piece :
                    new String[] {HEAD.substring(0, 30), HEAD.substring(30), "{\"a\"", ":\"ä\"}"}) {
                plugin.write(ByteBuffer.wrap(piece.getBytes(StandardCharsets.ISO_8859_1)));
            }
            String answer = rest(plugin);
            assertTrue(answer.startsWith("HTTP/1.1 200 "), answer);
            assertTrue(answer.endsWith("\r\n\r\n/weave-net ADD a=b 9"), answer);
            assertTrue(answer.contains("\r\ncontent-length: 20\r\n"), answer);
        }
    }

    private static void repeat(PluginCall call) {
        try {
            Request asked = call.question();
            call.answer(
                    asked.path()
                            + " "
                            + asked.exact("CNI_COMMAND").getFirst()
                            + " "
                            + asked.exact("CNI_ARGS").getFirst()
                            + " "
                            + asked.body().length);
        } catch (CniException malformed) {
            call.refuse(malformed.json());
        } catch (IOException gone) {
            call.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /weave-net HTTP/1.1\r\n\r\n",
                "POST\r\n\r\n",
                "POST /weave-net HTTP/1.1\r\ncontent-length: -1\r\n\r\n",
                "POST /weave-net HTTP/1.1\r\ncontent-length: 1114113\r\n\r\n",
                "POST /weave-net HTTP/1.1\r\ncontent-length: x\r\n\r\n",
                "POST /weave-net HTTP/1.1\r\ncontent-length: 1\r\n\r\n{}",
            })
    void shouldRefuseWhatNoPluginAsks(String request) throws IOException {
        try (PluginSocket _ = PluginSocket.listen(path(), PluginSocketTest::repeat);
                SocketChannel plugin = connected()) {
            plugin.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
            String answer = rest(plugin);
            assertTrue(answer.startsWith("HTTP/1.1 400 "), answer);
            assertTrue(answer.contains("\"msg\":\"malformed request: "), answer);
        }
    }

    /** What was done for one who is gone can be undone. */
    @Test
    void shouldTellWhenNobodyTakesTheAnswer() throws Exception {
        Semaphore isGone = new Semaphore(0);
        BlockingQueue<Boolean> taken = new LinkedBlockingQueue<>();
        try (PluginSocket _ =
                PluginSocket.listen(
                        path(),
                        call -> {
                            isGone.acquireUninterruptibly();
                            taken.add(call.answer("{}"));
                        })) {
            connected().close();
            isGone.release();
            assertFalse(taken.take());
        }
    }

    @Test
    void shouldLetOnlyThoseGoWhoAskNothing() throws Exception {
        BlockingQueue<PluginCall> calls = new LinkedBlockingQueue<>();
        Semaphore isOver = new Semaphore(0);
        try (PluginSocket socket =
                        PluginSocket.listen(
                                path(),
                                call -> {
                                    try {
                                        call.question();
                                        calls.add(call);
                                        isOver.acquireUninterruptibly();
                                        call.answer("late");
                                    } catch (IOException gone) {
                                        calls.add(call);
                                    }
                                });
                SocketChannel asking = connected()) {
            asking.write(ByteBuffer.wrap((HEAD + "123456789").getBytes(StandardCharsets.US_ASCII)));
            calls.take();
            try (SocketChannel silent = connected()) {
                while (calls.isEmpty()) {
                    socket.closeIdleCalls();
                    Thread.sleep(1);
                }
                assertEquals("", rest(silent));
            }
            isOver.release();
            assertTrue(rest(asking).endsWith("late"));
        }
    }

    @Test
    void shouldTakeThePlaceOfTheDeadOnly() throws IOException {
        try (ServerSocketChannel dead = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            dead.bind(UnixDomainSocketAddress.of(path()));
            assertRefused("another daemon answers on it");
        }
        try (PluginSocket _ = PluginSocket.listen(path(), PluginSocketTest::repeat)) {
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(path())));
            assertRefused("another daemon answers on it");
        }
        assertFalse(Files.exists(path()));
        Files.writeString(path(), "in the way");
        assertRefused("a file that is no socket");
        assertTrue(Files.exists(path()));
    }

    private void assertRefused(String reason) {
        IOException refused =
                assertThrows(
                        IOException.class,
                        () -> PluginSocket.listen(path(), PluginSocketTest::repeat).close());
        assertEquals("cannot listen at " + path() + ": " + reason, refused.getMessage());
    }

    private Path path() {
        return folder.resolve("cni.sock");
    }

    private SocketChannel connected() throws IOException {
        SocketChannel plugin = SocketChannel.open(StandardProtocolFamily.UNIX);
        plugin.connect(UnixDomainSocketAddress.of(path()));
        return plugin;
    }

    private static String rest(SocketChannel plugin) throws IOException {
        return new String(Channels.newInputStream(plugin).readAllBytes(), StandardCharsets.UTF_8);
    }
}
