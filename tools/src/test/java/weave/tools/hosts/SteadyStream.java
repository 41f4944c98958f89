package weave.tools.hosts;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/**
 * One TCP connection from container to container on which numbered blocks go until it is closed,
 * with a pause after each, so that they load the machine no more than it bears.
 */
public final class SteadyStream implements AutoCloseable {
    private static final int BLOCK_BYTES = 4096;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final SocketChannel from;
    private final SocketChannel to;
    private final int blockBytes;
    private final AtomicLong arrived = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();
    private volatile boolean isEnding;
    private volatile Throwable trouble;

    private SteadyStream(SocketChannel from, SocketChannel to, int blockBytes) {
        this.blockBytes = blockBytes;
        this.from = from;
        this.to = to;
    }

    /** Begins one. */
    static SteadyStream between(Container left, Container right) throws Exception {
        return between(left.namespace(), right.namespace(), right.ip());
    }

    /** The same between any namespaces; {@code address} is in the second. */
    public static SteadyStream between(
            NetworkNamespace left, NetworkNamespace right, String address) throws Exception {
        return between(left, right, address, BLOCK_BYTES);
    }

    /** The same with blocks of another length. */
    static SteadyStream between(
            NetworkNamespace left, NetworkNamespace right, String address, int blockBytes)
            throws Exception {
        try (ServerSocketChannel server = right.call(ServerSocketChannel::open)) {
            server.bind(new InetSocketAddress(address, 0));
            SocketChannel from = left.call(() -> SocketChannel.open(server.getLocalAddress()));
            SteadyStream stream = new SteadyStream(from, server.accept(), blockBytes);
            stream.inBackground(stream::send);
            stream.inBackground(stream::receive);
            return stream;
        }
    }

    /** Waits until so many more blocks have arrived; fails if one came out of its turn. */
    public void awaitMore(int blocks, Duration atMost) {
        long wanted = arrived.get() + blocks;
        Await.until(
                () -> arrived + " of " + wanted + " blocks arrived",
                atMost,
                () -> {
                    if (trouble != null) {
                        throw new AssertionError("after " + arrived + " blocks", trouble);
                    }
                    return arrived.get() >= wanted;
                });
    }

    /**
     * The longest that nothing arrived since the last call; a pause that still lasts does not
     * count.
     */
    Duration longestPause() {
        return Duration.ofNanos(longestNanos.getAndSet(0));
    }

    private interface Work {
        void run() throws IOException;
    }

    private void inBackground(Work work) {
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    try {
                        work.run();
                    } catch (IOException | AssertionError e) {
                        if (!isEnding) {
                            trouble = e;
                        }
                    }
                });
    }

    private void send() throws IOException {
        ByteBuffer block = ByteBuffer.allocate(blockBytes);
        for (long number = 0; !isEnding; number++) {
            block.clear().putLong(0, number).putLong(blockBytes - Long.BYTES, ~number);
            while (block.hasRemaining()) {
                from.write(block);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void receive() throws IOException {
        ByteBuffer block = ByteBuffer.allocate(blockBytes);
        long last = System.nanoTime();
        while (true) {
            block.clear();
            while (block.hasRemaining()) {
                if (to.read(block) < 0) {
                    throw new AssertionError("the connection has ended");
                }
            }
            long number = arrived.get();
            if (block.getLong(0) != number || block.getLong(blockBytes - Long.BYTES) != ~number) {
                throw new AssertionError(block.getLong(0) + " in the place of " + number);
            }
            long now = System.nanoTime();
            longestNanos.accumulateAndGet(now - last, Math::max);
            last = now;
            arrived.incrementAndGet();
        }
    }

    @Override
    public void close() throws IOException {
        isEnding = true;
        from.close();
        to.close();
    }
}
