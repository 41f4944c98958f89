package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import weave.testkit.Await;

/**
 * Numbered datagrams from one container to another, to count those that are lost or that get
 * through. One thread sends and receives, so a busy machine slows both and overflows no socket.
 */
final class SteadyDatagrams implements AutoCloseable {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int RECEIVE_BUFFER = 1 << 20;
    private static final int SOME = 20;

    private final NamedContainer from;
    private final NamedContainer to;
    private final InetSocketAddress target;
    private final DatagramChannel sender;
    private final DatagramChannel receiver;
    private final BitSet arrived = new BitSet();
    private int sent;
    private IOException trouble;

    /**
     * A run of lost datagrams, which ends when {@link #SOME} arrive in a row. During a
     * reconnection, a few can take the old route over the new connection before it is established.
     */
    record Gap(int first, int count) {}

    /** Both ends use the port, so the same addresses and port make the same connection. */
    SteadyDatagrams(NamedContainer from, NamedContainer to, int port) throws Exception {
        this.from = from;
        this.to = to;
        target = new InetSocketAddress(to.ip(), port);
        receiver = to.namespace().call(DatagramChannel::open).bind(target);
        receiver.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER);
        receiver.configureBlocking(false);
        sender = from.namespace().call(DatagramChannel::open).bind(new InetSocketAddress(port));
        Thread.ofPlatform().daemon().start(this::run);
    }

    private void run() {
        ByteBuffer number = ByteBuffer.allocate(Integer.BYTES);
        try {
            while (sender.isOpen()) {
                sender.send(number.clear().putInt(0, sent()), target);
                synchronized (this) {
                    sent++;
                    while (receiver.receive(number.clear()) != null) {
                        arrived.set(number.getInt(0));
                    }
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (IOException e) {
            synchronized (this) {
                trouble = e;
            }
        }
    }

    synchronized int sent() {
        return sent;
    }

    /** Waits until datagrams that are sent from now on arrive. */
    void awaitArrivals() {
        int now = sent();
        await("datagrams arrive", () -> arrived.get(now, sent).cardinality() >= SOME);
    }

    /** The same; returns the gaps up to now. */
    List<Gap> awaitGaps() {
        int end = sent();
        awaitArrivals();
        List<Gap> gaps = new ArrayList<>();
        synchronized (this) {
            // Until the first one arrives, the path is still being set up.
            int first = arrived.nextClearBit(arrived.nextSetBit(0));
            while (first < end) {
                int next = endOfGap(first, end);
                gaps.add(new Gap(first, next - first));
                first = arrived.nextClearBit(next);
            }
        }
        return gaps;
    }

    private int endOfGap(int first, int end) {
        int next = arrived.nextSetBit(first);
        int lost = arrived.nextClearBit(next);
        return lost < end && lost - next < SOME ? endOfGap(lost, end) : next;
    }

    void requireNoneLost() {
        assertEquals(List.of(), awaitGaps(), "lost " + this);
    }

    /** Policies allow ARP, so its reply shows that there is a path and that datagrams take it. */
    void requireNoneArrived() {
        Await.until(
                "ARP is answered " + this,
                Host.SOON,
                () -> from.namespace().ip("neighbour show " + to.ip()).contains("lladdr"));
        int end = sent() + SOME;
        await("datagrams are sent", () -> sent >= end);
        synchronized (this) {
            assertEquals(0, arrived.cardinality(), "forbidden datagrams " + this);
        }
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(
                what + " " + this,
                Host.SOON,
                () -> {
                    synchronized (this) {
                        if (trouble != null) {
                            throw new AssertionError(this + " after " + sent, trouble);
                        }
                        return condition.getAsBoolean();
                    }
                });
    }

    @Override
    public String toString() {
        return "from " + from + " to " + to;
    }

    @Override
    public void close() throws IOException {
        sender.close();
        receiver.close();
    }
}
