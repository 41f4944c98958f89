package weave.gossip.traversal;

import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.function.Consumer;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.Wire;
import weave.gossip.mesh.WireListener;

/**
 * A wire whose first bytes are read before its user is known. What has not been taken by then goes
 * to the listener of {@link #start}.
 */
final class PreambleWire implements Wire {
    /** Far more than a peer sends before it has heard from us. */
    private static final int BUFFERED_MAX = 64 << 10;

    private final Wire wire;
    private final ControlLoop loop;
    private byte[] buffered = new byte[0];
    private int awaited;

    /** {@code null} unless {@link #await} is waiting. */
    private Consumer<Boolean> onOutcome;

    private Cancellable timeout = () -> {};

    /** {@code null} until the buffered bytes have been delivered. */
    private WireListener listener;

    private String endReason;
    private boolean isClosed;

    PreambleWire(Wire wire, ControlLoop loop) {
        this.wire = wire;
        this.loop = loop;
        wire.start(new Events());
    }

    /**
     * Waits until {@code length} bytes are buffered.
     *
     * @param outcome receives false after the timeout, or if the connection ends first
     */
    void await(int length, long timeoutNanos, Consumer<Boolean> outcome) {
        awaited = length;
        onOutcome = outcome;
        timeout = loop.schedule(timeoutNanos, () -> report(false));
        reportIfDecided();
    }

    byte first() {
        return buffered[0];
    }

    byte[] take(int length) {
        byte[] taken = Arrays.copyOf(buffered, length);
        buffered = Arrays.copyOfRange(buffered, length, buffered.length);
        return taken;
    }

    @Override
    public void start(WireListener next) {
        loop.execute(() -> {
            listener = next;
            if (!isClosed && buffered.length > 0) {
                next.received(take(buffered.length));
            }
            if (!isClosed && endReason != null) {
                next.closed(endReason);
            }
        });
    }

    @Override
    public InetSocketAddress localAddress() {
        return wire.localAddress();
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return wire.remoteAddress();
    }

    @Override
    public void write(byte[] bytes) {
        wire.write(bytes);
    }

    @Override
    public long roundTripMicros() {
        return wire.roundTripMicros();
    }

    @Override
    public long retransmitIntervalNanos() {
        return wire.retransmitIntervalNanos();
    }

    @Override
    public boolean isAcknowledged(long nanos) {
        return wire.isAcknowledged(nanos);
    }

    @Override
    public boolean writable() {
        return wire.writable();
    }

    @Override
    public int descriptor() {
        return buffered.length == 0 ? wire.descriptor() : -1;
    }

    @Override
    public void close() {
        isClosed = true;
        wire.close();
    }

    private void reportIfDecided() {
        if (buffered.length >= awaited || endReason != null) {
            report(buffered.length >= awaited);
        }
    }

    private void report(boolean hasArrived) {
        Consumer<Boolean> outcome = onOutcome;
        onOutcome = null;
        timeout.cancel();
        if (outcome != null) {
            outcome.accept(hasArrived);
        }
    }

    private final class Events implements WireListener {
        @Override
        public void received(byte[] chunk) {
            if (listener != null) {
                listener.received(chunk);
            } else if (buffered.length + chunk.length > BUFFERED_MAX) {
                wire.close();
                closed("too much data before the handshake");
            } else {
                buffered = Arrays.copyOf(buffered, buffered.length + chunk.length);
                System.arraycopy(chunk, 0, buffered, buffered.length - chunk.length, chunk.length);
                reportIfDecided();
            }
        }

        @Override
        public void writable() {
            if (listener != null) {
                listener.writable();
            }
        }

        @Override
        public void closed(String reason) {
            if (listener != null) {
                listener.closed(reason);
            } else {
                endReason = reason;
                reportIfDecided();
            }
        }
    }
}
