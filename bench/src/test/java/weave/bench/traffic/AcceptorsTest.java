package weave.bench.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import weave.bench.carrier.Ends;
import weave.bench.carrier.RawVeth;
import weave.bench.lab.Lab;
import weave.bench.lab.Patience;
import weave.testkit.Privileged;

/** A client that resets its connection late, or whose reset is lost, leaves no socket behind. */
@Privileged
class AcceptorsTest {
    private static final int PORT = Ports.LOCAL.connection(0);

    private final Lab lab = Lab.open("acceptors", 1500);
    private final Ends ends = new RawVeth().up(lab);

    @AfterEach
    void closeLab() {
        lab.close();
    }

    @Test
    void shouldLeaveNoSocketWhenTheBatchAcceptorEndsBeforeItsClient() throws Exception {
        checkWithSlowClient(() -> BatchAcceptor.start(ends, PORT, 1));
    }

    @Test
    void shouldLeaveNoSocketWhenTheConnectionAcceptorEndsBeforeItsClient() throws Exception {
        Endpoint right = new Endpoint(ends.right(), ends.rightIp(), ends.leftIp(), Ports.LOCAL);
        checkWithSlowClient(() -> new ConnectionAcceptor(right));
    }

    private void checkWithSlowClient(Supplier<AutoCloseable> acceptor) throws Exception {
        try (SocketChannel client = ends.left().call(() -> SocketChannel.open())) {
            try (AutoCloseable _ = acceptor.get()) {
                client.connect(new InetSocketAddress(ends.rightIp(), PORT));
                Patience.until(Patience.SOON, () -> "nothing was accepted", this::isAccepted);
                assertEquals(0, read(client, false), "the client closes first");
            }
            assertThrows(SocketException.class, () -> read(client, true));
            assertEquals("", ends.right().output("ss", "-Htan"));
        }
    }

    /** The second column is the length of the accept queue. */
    private boolean isAccepted() {
        return ends.right().output("ss", "-Hltn", "sport = :" + PORT).matches("(?s)LISTEN +0 .*");
    }

    private static int read(SocketChannel client, boolean blocks) throws IOException {
        client.configureBlocking(blocks);
        return client.read(ByteBuffer.allocate(1));
    }
}
