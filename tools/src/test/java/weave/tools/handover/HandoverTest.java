package weave.tools.handover;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.linux.call.CallState;
import weave.tools.daemon.Inheritance;
import weave.tools.daemon.Inheritance.Resource;
import weave.tools.support.http.SocketFile;

class HandoverTest {
    private static final int TIMEOUT_SECONDS = 60;

    @TempDir private Path folder;
    private Path path;
    private HandoverListener listener;

    @BeforeEach
    void listen() throws IOException {
        path = folder.resolve("handover.sock");
        listener = HandoverListener.open(path);
    }

    @AfterEach
    void close() {
        listener.close();
    }

    @Test
    void shouldPassDescriptorsWhenBothHaveTheSameTerms() throws Exception {
        Path file = Files.createFile(folder.resolve("queue")).toRealPath();
        AtomicBoolean isStopped = new AtomicBoolean();
        FutureTask<Path> received =
                inBackground(() -> {
                    try (Predecessor old =
                            Predecessor.request(
                                    path, Map.of(Resource.TAP, "one queue", Resource.DNS, "53"))) {
                        assertEquals(Map.of("NAME", "a value"), old.variables());
                        assertFalse(isStopped.get());
                        old.inheritance().stopPredecessor();
                        assertTrue(isStopped.get());
                        old.dismiss();
                        return Files.readSymbolicLink(
                                Path.of(
                                        "/proc/self/fd/"
                                                + old.inheritance().peek(Resource.TAP).getFirst()));
                    }
                });

        try (Successor next = listener.successor().get(TIMEOUT_SECONDS, SECONDS);
                Inheritance inheritance = new Inheritance()) {
            assertEquals(ProcessHandle.current().pid(), next.pid());
            assertEquals(
                    Set.of(Resource.TAP),
                    next.usable(
                            Map.of(
                                    Resource.TAP,
                                    "one queue",
                                    Resource.DNS,
                                    "5353",
                                    Resource.MESH,
                                    "6783")));
            inheritance.add(
                    Resource.TAP,
                    List.of(weave.linux.call.Files.open(new CallState(), file.toString(), 0)));
            next.offer(inheritance, Map.of("NAME", "a value"));
            next.awaitStart(() -> isStopped.set(true));
        }

        assertEquals(file, received.get(TIMEOUT_SECONDS, SECONDS));
    }

    @Test
    void shouldReportFailureWhenTheSuccessorClosesBeforeItHasStarted() throws Exception {
        FutureTask<Boolean> overlaps =
                inBackground(() -> {
                    try (Predecessor old = Predecessor.request(path, Map.of())) {
                        return old.inheritance().overlaps();
                    }
                });

        try (Successor next = listener.successor().get(TIMEOUT_SECONDS, SECONDS)) {
            next.offer(new Inheritance(), Map.of());
            assertThrows(EOFException.class, () -> next.awaitStart(() -> {}));
        }
        assertFalse(overlaps.get(TIMEOUT_SECONDS, SECONDS));
    }

    @Test
    void shouldKeepListeningWhenProbedOrAskedInAnotherVersion() throws IOException {
        assertTrue(SocketFile.isInUse(path));
        try (MessageSocket socket = MessageSocket.connect(path)) {
            socket.send(Message.of(Message.REQUEST, "version", "2"));
            assertThrows(
                    EOFException.class, () -> socket.receive(Duration.ofSeconds(TIMEOUT_SECONDS)));
        }

        assertFalse(listener.successor().isDone());
        assertTrue(SocketFile.isInUse(path));
    }

    @Test
    void shouldAdmitOnlyItsOwnerAndLeaveNoFileWhenClosed() throws IOException {
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));

        listener.close();

        assertFalse(Files.exists(path));
    }

    private static <T> FutureTask<T> inBackground(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }
}
