package weave.gossip.mesh;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import weave.gossip.channel.TokenBucket;

/**
 * Accepts connections from strangers, but limits their number: some in a row, then one per
 * interval. The number of those that have not introduced themselves is limited, too. If there is
 * one more, the oldest is closed, so that silent ones cannot keep others out.
 */
final class Acceptor {
    static final int BURST = 20;
    static final int STRANGERS_MAX = 128;

    private final LinkedHashSet<MeshConnection> strangers = new LinkedHashSet<>();
    private final ControlLoop loop;
    private final TokenBucket bucket;
    private final Consumer<Wire> onAccepted;
    private Transport.Listener listener;

    /** {@code null} if there is none. */
    private MeshConnection longHandshake;

    private Cancellable next = () -> {};

    Acceptor(MeshTimes times, ControlLoop loop, Consumer<Wire> onAccepted) {
        this.loop = loop;
        this.bucket = new TokenBucket(BURST, times.acceptInterval(), loop.nanoTime());
        this.onAccepted = onAccepted;
    }

    /** Opens the port; may block. */
    InetSocketAddress open(Transport transport, InetAddress host, int port) throws IOException {
        InetAddress any = InetAddress.getByAddress(new byte[4]);
        listener =
                transport.listen(
                        new InetSocketAddress(host == null ? any : host, port), this::accepted);
        return listener.localAddress();
    }

    /** Begins to accept. Called on the loop. */
    void start() {
        acceptNext();
    }

    void stop() {
        next.cancel();
        if (listener != null) {
            listener.close();
        }
    }

    /** Counts a connection as a stranger's, which begins its introduction. */
    void watch(MeshConnection stranger) {
        if (strangers.size() >= STRANGERS_MAX) {
            strangers.getFirst().close("too many connections are waiting for a handshake");
        }
        strangers.add(stranger);
    }

    /** Lets one connection at a time buffer a message of any size before it has proved the key. */
    void allowLongHandshake(MeshConnection stranger) {
        if (longHandshake != null && longHandshake != stranger) {
            longHandshake.close("the handshake message is too long");
        }
        longHandshake = stranger;
    }

    /** Notes that a connection is no stranger's any more. */
    void unwatch(MeshConnection stranger) {
        strangers.remove(stranger);
        longHandshake = longHandshake == stranger ? null : longHandshake;
    }

    Set<MeshConnection> strangers() {
        return Set.copyOf(strangers);
    }

    private void accepted(Wire wire) {
        acceptNext();
        onAccepted.accept(wire);
    }

    private void acceptNext() {
        long wait = bucket.take(loop.nanoTime());
        if (wait == 0) {
            listener.acceptOne();
        } else {
            next = loop.schedule(wait, listener::acceptOne);
        }
    }
}
