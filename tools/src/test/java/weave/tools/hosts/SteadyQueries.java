package weave.tools.hosts;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import weave.testkit.Await;

/** Queries a host's DNS server for one name, one query after the other and without retries. */
final class SteadyQueries implements AutoCloseable {
    private static final int DNS_PORT = 53;
    private static final int PAUSE_MILLIS = 20;
    private static final int MORE = 5;

    private final DatagramSocket socket;
    private final byte[] query;
    private final AtomicInteger resolved = new AtomicInteger();
    private volatile String failure;

    SteadyQueries(Host host, String name) throws Exception {
        socket = host.namespace().call(DatagramSocket::new);
        // Connected, so that a closed port is reported.
        socket.connect(InetAddress.getLoopbackAddress(), DNS_PORT);
        ByteBuffer message = ByteBuffer.allocate(12 + name.length() + 2 + 4);
        message.putInt(0x0001_0100).putInt(0x0001_0000).putInt(0);
        for (String label : name.split("\\.")) {
            message.put((byte) label.length()).put(label.getBytes(US_ASCII));
        }
        query = message.put((byte) 0).putInt(0x0001_0001).array();
        Thread.ofPlatform().daemon().start(this::run);
    }

    private void run() {
        byte[] response = new byte[512];
        try {
            while (failure == null) {
                socket.send(new DatagramPacket(query, query.length));
                socket.receive(new DatagramPacket(response, response.length));
                if (response[7] == 0) {
                    failure = "no answer, response code " + (response[3] & 0xF);
                }
                resolved.incrementAndGet();
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (IOException | InterruptedException e) {
            failure = e.toString();
        }
    }

    /** Waits for some more responses; fails if any query so far was lost, refused or negative. */
    void requireAllResolved() {
        int wanted = resolved.get() + MORE;
        Await.until(
                "the last query is answered",
                Host.SOON,
                () -> failure != null || resolved.get() >= wanted);
        if (failure != null) {
            throw new AssertionError("after " + resolved + " queries: " + failure);
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
