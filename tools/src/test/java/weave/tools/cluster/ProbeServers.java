package weave.tools.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import weave.testkit.NetworkNamespace;

/**
 * TCP and UDP servers in many network namespaces, on one thread. They check each {@link Payload},
 * and respond in the name {@code address:port}. Each request is recorded with its first bytes, so
 * that one that reaches a forbidden server is noticed even if the rest or the response is dropped.
 */
final class ProbeServers implements AutoCloseable {
    private static final int BACKLOG = 1024;
    private static final int RECEIVE_BUFFER = 1 << 20;
    private static final int DATAGRAM_MAX = 65_535;

    private final Selector selector = Selector.open();
    private final Set<SelectionKey> listeners = ConcurrentHashMap.newKeySet();
    private final Map<Long, Arrival> arrivals = new ConcurrentHashMap<>();
    private final ByteBuffer datagram = ByteBuffer.allocate(DATAGRAM_MAX);

    /**
     * @param server its {@code address:port}
     * @param source the client as the server saw it
     */
    record Arrival(String server, SocketAddress source, boolean isDamaged) {}

    /** An accepted TCP connection. */
    private static final class Exchange {
        private final String server;
        private ByteBuffer request = ByteBuffer.allocate(Payload.HEADER_BYTES);
        private boolean hasHeader;
        private ByteBuffer response;

        private Exchange(String server) {
            this.server = server;
        }
    }

    ProbeServers() throws IOException {
        Thread.ofPlatform().daemon().name("probe-servers").start(this::run);
    }

    void start(NetworkNamespace namespace, String address, List<Integer> ports) throws Exception {
        namespace.call(() -> {
            for (int port : ports) {
                InetSocketAddress local = new InetSocketAddress(address, port);
                String name = address + ":" + port;
                ServerSocketChannel tcp = ServerSocketChannel.open().bind(local, BACKLOG);
                listeners.add(register(tcp, SelectionKey.OP_ACCEPT, name));
                DatagramChannel udp = DatagramChannel.open().bind(local);
                udp.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER);
                listeners.add(register(udp, SelectionKey.OP_READ, name));
            }
            return selector.wakeup();
        });
    }

    void stop(String address) throws IOException {
        for (SelectionKey key : List.copyOf(listeners)) {
            if (key.attachment().toString().startsWith(address + ":")) {
                listeners.remove(key);
                key.channel().close();
            }
        }
        selector.wakeup();
    }

    /** The requests that have arrived, by their number. */
    Map<Long, Arrival> arrivals() {
        return arrivals;
    }

    private SelectionKey register(SelectableChannel channel, int operation, Object attachment)
            throws IOException {
        return channel.configureBlocking(false).register(selector, operation, attachment);
    }

    private void run() {
        try {
            while (selector.isOpen()) {
                selector.select(this::serve);
            }
        } catch (ClosedSelectorException _) {
            // The test has ended.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void serve(SelectionKey key) {
        try {
            switch (key.channel()) {
                case ServerSocketChannel listener -> {
                    SocketChannel client = listener.accept();
                    if (client != null) {
                        Exchange exchange = new Exchange((String) key.attachment());
                        register(client, SelectionKey.OP_READ, exchange);
                    }
                }
                case SocketChannel client -> {
                    boolean isOver = true;
                    try {
                        isOver = advance(key, client, (Exchange) key.attachment());
                    } finally {
                        if (isOver) {
                            client.close();
                        }
                    }
                }
                case DatagramChannel socket -> {
                    SocketAddress client = socket.receive(datagram.clear());
                    if (datagram.position() >= Payload.HEADER_BYTES) {
                        String server = (String) key.attachment();
                        socket.send(respond(datagram.flip(), server, client), client);
                    }
                }
                default -> throw new IllegalStateException(key.channel().toString());
            }
        } catch (IOException | CancelledKeyException _) {
            // The client gave up, or the server was stopped.
        }
    }

    /** Returns whether the exchange is over. */
    private boolean advance(SelectionKey key, SocketChannel client, Exchange exchange)
            throws IOException {
        if (exchange.response == null) {
            if (client.read(exchange.request) < 0) {
                return true;
            }
            if (!exchange.request.hasRemaining() && !exchange.hasHeader) {
                ByteBuffer header = exchange.request.flip();
                arrivals.put(
                        Payload.numberOf(header),
                        new Arrival(exchange.server, client.getRemoteAddress(), false));
                exchange.request =
                        ByteBuffer.allocate(Payload.of(header).requestBytes()).put(header);
                exchange.hasHeader = true;
            }
            if (exchange.request.hasRemaining()) {
                return false;
            }
            exchange.response =
                    respond(exchange.request.flip(), exchange.server, client.getRemoteAddress());
            key.interestOps(SelectionKey.OP_WRITE);
        }
        client.write(exchange.response);
        return !exchange.response.hasRemaining();
    }

    private ByteBuffer respond(ByteBuffer request, String server, SocketAddress client) {
        long number = Payload.numberOf(request);
        Payload payload = Payload.of(request);
        boolean isDamaged = !request.equals(payload.request(number));
        arrivals.put(number, new Arrival(server, client, isDamaged));
        return payload.response(number, server);
    }

    @Override
    public void close() throws IOException {
        List<SelectionKey> keys = List.copyOf(selector.keys());
        selector.close();
        for (SelectionKey key : keys) {
            key.channel().close();
        }
    }
}
