package weave.tools.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import weave.testkit.NetworkNamespace;
import weave.tools.cluster.Scenario.Host;
import weave.tools.cluster.Scenario.Outside;
import weave.tools.cluster.Scenario.Transport;

/** Makes many connections to {@link ProbeServers} at once, so that blocked ones share a timeout. */
final class ProbeClients {
    /**
     * Source ports lie above those of the servers, kubelet and kube-proxy (10248 to 10259), and
     * below the node ports and the ephemeral range.
     */
    private static final int FIRST_PORT = 11_000;

    private static final int PORTS = 19_000;

    /** How long blocked connections are watched after the last expected response. */
    private static final Duration GRACE = Duration.ofMillis(200);

    private static final long POLL_MILLIS = 20;

    /** EMSGSIZE: a router has reported a smaller path MTU, which the kernel now knows. */
    private static final String TOO_LONG = "Message too long";

    private final Function<Host, NetworkNamespace> namespaces;

    /**
     * Each address uses its ports in turn, because conntrack would send a reused one to the backend
     * of an earlier round. The clock keeps successive runs on one cluster apart.
     */
    private final Map<String, Integer> portsUsed = new HashMap<>();

    private final int portOffset = (int) (System.currentTimeMillis() / 50 % PORTS);
    private long requests;

    /** One connection. */
    static final class Attempt {
        private final Probe probe;
        private final Payload payload;
        private final long number;
        private final int sourcePort;
        private ByteBuffer unsent;
        private ByteBuffer received;
        private boolean hasLearnedMtu;
        private boolean isDamaged;
        private String response = "";
        private String error = "";

        private Attempt(Probe probe, Payload payload, long number, int sourcePort) {
            this.probe = probe;
            this.payload = payload;
            this.number = number;
            this.sourcePort = sourcePort;
        }

        long number() {
            return number;
        }

        /** The server's {@code address:port}; empty if there was no response. */
        String response() {
            return response;
        }

        boolean hasResponse() {
            return !response.isEmpty();
        }

        /** Whether the response had other bytes than its server sent. */
        boolean isDamaged() {
            return isDamaged;
        }

        /** Whether the connection was refused or reset, as opposed to timing out. */
        boolean hasFailed() {
            return !error.isEmpty();
        }

        private void dropBuffers() {
            unsent = null;
            received = null;
        }

        @Override
        public String toString() {
            String result = hasResponse() ? response : hasFailed() ? error : "timeout";
            return "from port " + sourcePort + ": " + result;
        }
    }

    ProbeClients(Function<Host, NetworkNamespace> namespaces) {
        this.namespaces = namespaces;
    }

    Attempt prepare(Probe probe, Payload payload) {
        int used = portsUsed.merge(probe.client().address(), 1, Integer::sum);
        return new Attempt(probe, payload, requests++, FIRST_PORT + (portOffset + used) % PORTS);
    }

    /** Runs the attempts until the expected responses are complete, or the timeout expires. */
    void run(List<Attempt> attempts, Duration timeout, BooleanSupplier isComplete)
            throws Exception {
        Map<Host, List<Attempt>> byClient =
                attempts.stream().collect(Collectors.groupingBy(one -> one.probe.client()));
        try (Selector selector = Selector.open()) {
            try {
                for (Map.Entry<Host, List<Attempt>> client : byClient.entrySet()) {
                    namespaces.apply(client.getKey()).call(() -> open(client.getValue(), selector));
                }
                poll(selector, timeout, isComplete);
                poll(selector, GRACE, () -> false);
            } finally {
                for (SelectionKey key : selector.keys()) {
                    key.channel().close();
                    ((Attempt) key.attachment()).dropBuffers();
                }
            }
        }
    }

    private static void poll(Selector selector, Duration timeout, BooleanSupplier isComplete)
            throws IOException {
        long began = System.nanoTime();
        while (!isComplete.getAsBoolean() && System.nanoTime() - began < timeout.toNanos()) {
            selector.select(ProbeClients::advance, POLL_MILLIS);
        }
    }

    private static Void open(List<Attempt> attempts, Selector selector) throws IOException {
        for (Attempt attempt : attempts) {
            InetSocketAddress local = new InetSocketAddress(attempt.sourcePort);
            StandardProtocolFamily family =
                    Family.of(attempt.probe.address())
                            .choose(StandardProtocolFamily.INET, StandardProtocolFamily.INET6);
            SelectionKey key;
            if (attempt.probe.transport() == Transport.TCP) {
                key =
                        SocketChannel.open(family)
                                .setOption(StandardSocketOptions.SO_REUSEADDR, true)
                                .bind(local)
                                .configureBlocking(false)
                                .register(selector, SelectionKey.OP_CONNECT, attempt);
            } else {
                key =
                        DatagramChannel.open(family)
                                .bind(local)
                                .configureBlocking(false)
                                .register(selector, SelectionKey.OP_READ, attempt);
            }
            connect(key, attempt);
        }
        return null;
    }

    private static void connect(SelectionKey key, Attempt attempt) {
        InetSocketAddress server =
                new InetSocketAddress(attempt.probe.address(), attempt.probe.port());
        try {
            if (key.channel() instanceof DatagramChannel udp) {
                udp.connect(server);
                send(key, attempt);
            } else if (((SocketChannel) key.channel()).connect(server)) {
                send(key, attempt);
            }
        } catch (IOException e) {
            fail(key, attempt, e.toString());
        }
    }

    private static void send(SelectionKey key, Attempt attempt) throws IOException {
        if (attempt.unsent == null) {
            attempt.unsent = attempt.payload.request(attempt.number);
            // One more byte shows a response that is too long.
            attempt.received = ByteBuffer.allocate(attempt.payload.responseBytes() + 1);
        }
        ((ByteChannel) key.channel()).write(attempt.unsent);
        key.interestOps(
                attempt.unsent.hasRemaining() ? SelectionKey.OP_WRITE : SelectionKey.OP_READ);
    }

    private static void advance(SelectionKey key) {
        Attempt attempt = (Attempt) key.attachment();
        try {
            if (key.interestOps() == SelectionKey.OP_READ) {
                receive(key, attempt);
            } else if (key.interestOps() == SelectionKey.OP_WRITE
                    || ((SocketChannel) key.channel()).finishConnect()) {
                send(key, attempt);
            }
        } catch (IOException e) {
            // Only the outside reaches pods through a router, and so needs path MTU discovery.
            if (TOO_LONG.equals(e.getMessage())
                    && attempt.probe.client() instanceof Outside
                    && !attempt.hasLearnedMtu) {
                attempt.hasLearnedMtu = true;
                attempt.unsent.rewind();
                key.interestOps(SelectionKey.OP_WRITE);
            } else {
                fail(key, attempt, e.toString());
            }
        }
    }

    private static void receive(SelectionKey key, Attempt attempt) throws IOException {
        ByteBuffer received = attempt.received;
        int length = ((ByteChannel) key.channel()).read(received);
        boolean isDatagram = attempt.probe.transport() == Transport.UDP;
        if (length < 0) {
            fail(key, attempt, "closed after " + received.position() + " bytes");
        } else if (received.position() >= attempt.payload.responseBytes()
                || (isDatagram && length > 0)) {
            attempt.response = Payload.serverOf(received);
            ByteBuffer expected = attempt.payload.response(attempt.number, attempt.response);
            attempt.isDamaged = !received.flip().equals(expected);
            key.interestOps(0);
        }
    }

    private static void fail(SelectionKey key, Attempt attempt, String error) {
        attempt.error = error;
        if (key.isValid()) {
            key.interestOps(0);
        }
    }
}
