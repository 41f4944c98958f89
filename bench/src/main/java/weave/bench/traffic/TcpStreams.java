package weave.bench.traffic;

import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import weave.bench.lab.BenchException;

/** One end of parallel TCP streams, with a thread for each. They run until it is closed. */
final class TcpStreams implements Responder {
    /** The rate that means no limit. */
    static final double UNLIMITED = 0;

    private static final int CHUNK = 128 * 1024;
    private static final int CHUNK_MIN = 1024;
    private static final int CONNECT_MILLIS = 5000;
    private static final int BACKLOG = 256;
    private static final int PORT_MAX = 65_535;

    private final Affinity affinity;
    private final boolean isSending;
    private final double bytesPerNano;
    private final LongAdder received = new LongAdder();
    private final List<SocketChannel> streams = new ArrayList<>();
    private final List<Closeable> channels = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private int active;
    private boolean isClosed;

    private TcpStreams(Endpoint endpoint, boolean isSending, double gigabitsPerSecond) {
        affinity = endpoint.affinity();
        this.isSending = isSending;
        bytesPerNano = gigabitsPerSecond / Byte.SIZE;
    }

    /**
     * @param gigabitsPerSecond the rate of each stream that this end sends
     */
    static TcpStreams connect(
            Endpoint endpoint, int count, boolean isSending, double gigabitsPerSecond) {
        TcpStreams near = new TcpStreams(endpoint, isSending, gigabitsPerSecond);
        // All are connected first, so that no handshake competes with the others' traffic.
        near.connectAll(endpoint, count);
        near.activate(count);
        return near;
    }

    /** Connects streams that send nothing until {@link #activate}. */
    static TcpStreams idle(Endpoint endpoint, int count) {
        TcpStreams near = new TcpStreams(endpoint, true, UNLIMITED);
        near.connectAll(endpoint, count);
        return near;
    }

    /** Consecutive source ports collide less than random ones in the hashes on the path. */
    private void connectAll(Endpoint endpoint, int count) {
        try {
            for (int i = 0; i < count; i++) {
                int port = i == 0 ? 0 : streams.getLast().socket().getLocalPort() + 1;
                add(endpoint.namespace().call(() -> open(endpoint, port)));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    static boolean connects(Endpoint endpoint) {
        try {
            closeQuietly(endpoint.namespace().call(() -> open(endpoint, 0)));
            return true;
        } catch (BenchException _) {
            return false;
        }
    }

    private static SocketChannel open(Endpoint endpoint, int sourcePort) throws IOException {
        int port = endpoint.ports().stream();
        SocketChannel channel = SocketChannel.open(endpoint.family());
        try {
            try {
                channel.bind(endpoint.local(sourcePort > PORT_MAX ? 0 : sourcePort));
            } catch (BindException _) {
                channel.bind(endpoint.local(0));
            }
            channel.socket().connect(endpoint.peer(port), CONNECT_MILLIS);
            return channel;
        } catch (IOException e) {
            channel.close();
            throw new BenchException("tcp: cannot connect to port " + port + ": " + e.getMessage());
        }
    }

    /** Accepts {@code count} connections from the peer's address. */
    static TcpStreams listen(Endpoint endpoint, int count, boolean isSending) {
        ServerSocketChannel listener = listener(endpoint, endpoint.ports().stream(), BACKLOG);
        TcpStreams far = new TcpStreams(endpoint, isSending, UNLIMITED);
        far.channels.add(listener);
        far.start("bench-acceptor", () -> far.accept(listener, endpoint, count));
        return far;
    }

    /** Listens on consecutive ports: on all of them, or after a failure on none. */
    static List<ServerSocketChannel> listeners(
            Endpoint endpoint, int firstPort, int count, int backlog) {
        List<ServerSocketChannel> listeners = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                listeners.add(listener(endpoint, firstPort + i, backlog));
            }
            return listeners;
        } catch (RuntimeException e) {
            listeners.forEach(TcpStreams::closeQuietly);
            throw e;
        }
    }

    private static ServerSocketChannel listener(Endpoint endpoint, int port, int backlog) {
        return endpoint.namespace()
                .call(() -> {
                    ServerSocketChannel listener = ServerSocketChannel.open(endpoint.family());
                    try {
                        return listener.bind(endpoint.local(port), backlog);
                    } catch (IOException e) {
                        listener.close();
                        throw new BenchException(
                                "cannot listen on TCP port " + port + ": " + e.getMessage());
                    }
                });
    }

    private void accept(ServerSocketChannel listener, Endpoint endpoint, int count)
            throws IOException {
        for (int accepted = 0; accepted < count; ) {
            SocketChannel channel = listener.accept();
            InetSocketAddress from = (InetSocketAddress) channel.getRemoteAddress();
            if (from.getAddress().equals(endpoint.peer(0).getAddress())) {
                add(channel);
                accepted++;
            } else {
                channel.close();
            }
        }
        activate(count);
    }

    private synchronized void add(SocketChannel channel) {
        try {
            // A reset discards queued data, which would load the next measurement.
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException _) {
            // The other end has closed the stream, which its thread will notice.
        }
        if (isClosed) {
            closeQuietly(channel);
            return;
        }
        streams.add(channel);
        channels.add(channel);
    }

    /** Starts further streams, until this many run. */
    synchronized void activate(int count) {
        while (active < count && !isClosed) {
            int flow = active++;
            SocketChannel channel = streams.get(flow);
            start(
                    isSending ? "bench-sender" : "bench-receiver",
                    () -> {
                        affinity.pinFlow(flow);
                        if (isSending) {
                            send(channel);
                        } else {
                            receive(channel);
                        }
                    });
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private synchronized void start(String name, Work work) {
        threads.add(
                Thread.ofPlatform()
                        .daemon()
                        .name(name)
                        .start(() -> {
                            try {
                                work.run();
                            } catch (IOException _) {
                                // One of the two ends has closed the stream.
                            }
                        }));
    }

    private void send(SocketChannel channel) throws IOException {
        boolean isPaced = bytesPerNano != UNLIMITED;
        long perMilli = Math.round(bytesPerNano * 1e6);
        ByteBuffer chunk =
                ByteBuffer.allocateDirect(isPaced ? Math.clamp(perMilli, CHUNK_MIN, CHUNK) : CHUNK);
        long begin = System.nanoTime();
        long sent = 0;
        while (true) {
            sent += channel.write(chunk.clear());
            if (isPaced) {
                LockSupport.parkNanos(begin + (long) (sent / bytesPerNano) - System.nanoTime());
            }
        }
    }

    private void receive(SocketChannel channel) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK);
        for (int read = channel.read(chunk); read >= 0; read = channel.read(chunk.clear())) {
            received.add(read);
        }
    }

    @Override
    public Count count() {
        return Count.now(received.sum());
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        channels.forEach(TcpStreams::closeQuietly);
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    static void closeQuietly(Closeable channel) {
        try {
            channel.close();
        } catch (IOException _) {
            // The descriptor is released all the same.
        }
    }
}
