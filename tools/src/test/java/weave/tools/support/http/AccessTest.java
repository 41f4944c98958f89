package weave.tools.support.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several servers, each with routes and rules of its own. */
class AccessTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());

    @TempDir private Path folder;

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void shouldLetTheGroupInWhenToldTo() throws IOException {
        String group = Files.readAttributes(folder, PosixFileAttributes.class).group().getName();
        Path path = folder.resolve("group.sock");
        try (HttpServer server =
                listen(path, Access.OWNER.withGroup(group, "rw-rw----"), "for the group")) {
            PosixFileAttributes file = Files.readAttributes(path, PosixFileAttributes.class);
            assertEquals("rw-rw----", PosixFilePermissions.toString(file.permissions()));
            assertEquals(group, file.group().getName());
            assertEquals("for the group", ask(server));
        }
    }

    @Test
    void shouldLeaveNothingBehindWhenThereIsNoSuchGroup() {
        Path path = folder.resolve("none.sock");
        IOException refused =
                assertThrows(
                        IOException.class,
                        () -> listen(path, Access.OWNER.withGroup("no-such", "rw-rw----"), ""));
        assertEquals(
                "cannot listen at " + path + ": there is no group no-such", refused.getMessage());
        assertFalse(Files.exists(path));
    }

    @Test
    void shouldMakeTheFolderOnlyWhenToldTo() throws IOException {
        Path path = folder.resolve("a/b/cni.sock");
        IOException missing =
                assertThrows(IOException.class, () -> listen(path, Access.OWNER, "fine"));
        assertEquals(
                "cannot listen at " + path + ": no such file or directory", missing.getMessage());
        try (HttpServer server = listen(path, Access.OWNER.withFolder("rwx------"), "fine");
                HttpServer other =
                        listen(
                                folder.resolve("a/b/plugin.sock"),
                                Access.OWNER.withFolder("rwxr-xr-x"),
                                "other")) {
            assertEquals(
                    "rwx------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(path.getParent())));
            assertEquals("fine", ask(server));
            assertEquals("other", ask(other));
        }
    }

    @Test
    void shouldLeaveASocketToWhoIsTooBusyToAnswer() throws IOException {
        Path path = folder.resolve("busy.sock");
        List<SocketChannel> waiting = new ArrayList<>();
        try (ServerSocketChannel busy = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            busy.bind(UnixDomainSocketAddress.of(path), 1);
            assertThrows(
                    SocketException.class,
                    () -> {
                        while (true) {
                            SocketChannel client = SocketChannel.open(StandardProtocolFamily.UNIX);
                            waiting.add(client);
                            client.configureBlocking(false);
                            client.connect(UnixDomainSocketAddress.of(path));
                        }
                    });
            IOException taken =
                    assertThrows(IOException.class, () -> listen(path, Access.OWNER, ""));
            assertEquals(
                    "cannot listen at " + path + ": another daemon answers on it",
                    taken.getMessage());
        } finally {
            for (SocketChannel client : waiting) {
                client.close();
            }
        }
        assertTrue(Files.exists(path));
    }

    @Test
    void shouldLeaveASocketThatHasTakenTheOldOnesPlace() throws IOException {
        Path path = folder.resolve("weave.sock");
        HttpServer old = listen(path, Access.OWNER, "old");
        Files.move(path, folder.resolve("moved.sock"));
        try (HttpServer next = listen(path, Access.OWNER, "next")) {
            old.close();
            assertEquals("next", ask(next));
        }
        assertFalse(Files.exists(path));
    }

    @Test
    void shouldRefuseToBePartOfAnotherSitesPage() throws IOException {
        try (HttpServer server =
                HttpServer.listen(loop, HttpAddress.parse("127.0.0.1:0"), routes("fine"))) {
            String foreign = "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: ";
            assertEquals(
                    "403 asked for by a web page of another site\n",
                    get(server, "localhost", foreign + "no-cors\r\n"));
            // A link.
            assertEquals("200 fine", get(server, "localhost", foreign + "navigate\r\n"));
        }
    }

    private HttpServer listen(Path path, Access access, String answer) throws IOException {
        return HttpServer.listen(loop, new HttpAddress.Unix(path), access, routes(answer));
    }

    private static Routes routes(String answer) {
        return new Routes()
                .add(
                        "GET",
                        "/",
                        _ -> CompletableFuture.completedFuture(Response.text(200, answer)));
    }

    private static String ask(HttpServer server) throws IOException {
        return new BareHttp(server.address(), SOON).exchange("GET", "/", "").body();
    }

    private static String get(HttpServer server, String host, String headers) throws IOException {
        try (RawClient client = new RawClient(server)) {
            client.send("GET / HTTP/1.1\r\nHost: " + host + "\r\n" + headers + "\r\n");
            return client.answer();
        }
    }
}
