package weave.tools.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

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
 * TCP and UDP servers in many network namespaces, on one thread. A request is a number of 8 bytes,
 * and the response is the server's {@code address:port}. Each request is recorded, so that one that
 * reaches a forbidden server is noticed even if its response is dropped.
 */
final class ProbeServers implements AutoCloseable {
    private static final int BACKLOG = 1024;
    private static final int RECEIVE_BUFFER = 1 << 20;

    private final Selector selector = Selector.open();
    private final Set<SelectionKey> listeners = ConcurrentHashMap.newKeySet();
    private final Map<Long, Arrival> arrivals = new ConcurrentHashMap<>();

    /**
     * @param server its {@code address:port}
     * @param source the client as the server saw it
     */
    record Arrival(String server, SocketAddress source) {}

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

    private SelectionKey register(SelectableChannel channel, int operation, String name)
            throws IOException {
        return channel.configureBlocking(false).register(selector, operation, name);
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
        String name = (String) key.attachment();
        ByteBuffer request = ByteBuffer.allocate(Long.BYTES);
        try {
            switch (key.channel()) {
                case ServerSocketChannel listener -> {
                    SocketChannel client = listener.accept();
                    if (client != null) {
                        register(client, SelectionKey.OP_READ, name);
                    }
                }
                case SocketChannel client -> {
                    try (client) {
                        if (client.read(request) == Long.BYTES) {
                            client.write(respond(request, name, client.getRemoteAddress()));
                        }
                    }
                }
                case DatagramChannel socket -> {
                    SocketAddress client = socket.receive(request);
                    if (!request.hasRemaining()) {
                        socket.send(respond(request, name, client), client);
                    }
                }
                default -> throw new IllegalStateException(key.channel().toString());
            }
        } catch (IOException | CancelledKeyException _) {
            // The client gave up, or the server was stopped.
        }
    }

    private ByteBuffer respond(ByteBuffer request, String name, SocketAddress client) {
        arrivals.put(request.getLong(0), new Arrival(name, client));
        return US_ASCII.encode(name);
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
