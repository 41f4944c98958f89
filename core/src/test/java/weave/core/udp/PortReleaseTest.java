package weave.core.udp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import weave.core.tuning.Tuning;
import weave.linux.Errno;
import weave.linux.LinuxException;

/** Binding while child processes have copies of closed sockets. */
class PortReleaseTest {
    private static final Tuning TUNING = Tuning.builder().queues(1).build();
    private static final InetAddress IP = UdpAddress.inetOf(0x7F00_4701);
    private static final int PORT = 29_412;
    private static final int CHILDREN = 200;

    @Test
    void shouldBindTheSleevePortWhenAnotherThreadStartsProcesses() throws Exception {
        repeatBesideChildren(() -> Endpoint.open(IP, PORT, TUNING).getFirst());
    }

    @Test
    void shouldBindTheVxlanPortWhenAnotherThreadStartsProcesses() throws Exception {
        repeatBesideChildren(() -> ReceivingSocket.open(IP, PORT, TUNING));
    }

    @Test
    void shouldRefuseThePortWhenItsOwnerKeepsIt() throws Exception {
        try (Endpoint _ = Endpoint.open(IP, PORT, TUNING).getFirst()) {
            LinuxException refused =
                    assertThrows(LinuxException.class, () -> Endpoint.open(IP, PORT, TUNING));
            assertEquals(Errno.EADDRINUSE, refused.errno());
        }
    }

    private static void repeatBesideChildren(Callable<AutoCloseable> open) throws Exception {
        FutureTask<Void> children =
                new FutureTask<>(() -> {
                    for (int i = 0; i < CHILDREN; i++) {
                        assertEquals(0, new ProcessBuilder("true").start().waitFor());
                    }
                    return null;
                });
        Thread.ofPlatform().daemon().start(children);
        try {
            do {
                open.call().close();
            } while (!children.isDone());
        } finally {
            children.get();
        }
    }
}
