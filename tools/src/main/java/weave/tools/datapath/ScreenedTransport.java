package weave.tools.datapath;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.Transport;
import weave.gossip.mesh.Wire;

/**
 * A transport that resets refused connections, accepted or dialled, before the mesh exchanges a
 * byte on them.
 *
 * @param refusal returns why a connection is refused, or nothing; called on the control loop
 */
record ScreenedTransport(Transport inner, Function<Wire, Optional<String>> refusal)
        implements Transport {
    @Override
    public Listener listen(InetSocketAddress address, Consumer<Wire> accepted) throws IOException {
        AtomicReference<Listener> listener = new AtomicReference<>();
        Consumer<Wire> screen =
                wire -> {
                    if (refusal.apply(wire).isEmpty()) {
                        accepted.accept(wire);
                    } else {
                        wire.close();
                        // The mesh still waits for the connection that it asked for.
                        listener.get().acceptOne();
                    }
                };
        listener.set(inner.listen(address, screen));
        return listener.get();
    }

    @Override
    public void connect(InetAddress source, InetSocketAddress destination, DialHandler handler) {
        inner.connect(source, destination, screened(handler));
    }

    @Override
    public boolean hasRoute(InetAddress source, InetAddress destination) {
        return inner.hasRoute(source, destination);
    }

    @Override
    public void connectWithin(
            Duration timeout,
            InetAddress source,
            InetSocketAddress destination,
            DialHandler handler) {
        inner.connectWithin(timeout, source, destination, screened(handler));
    }

    @Override
    public Cancellable punch(
            InetSocketAddress source,
            InetSocketAddress destination,
            int firstTtl,
            Runnable sent,
            DialHandler handler) {
        return inner.punch(source, destination, firstTtl, sent, screened(handler));
    }

    private DialHandler screened(DialHandler handler) {
        return new DialHandler() {
            @Override
            public void connected(Wire wire) {
                Optional<String> reason = refusal.apply(wire);
                if (reason.isEmpty()) {
                    handler.connected(wire);
                } else {
                    wire.close();
                    handler.failed(reason.get());
                }
            }

            @Override
            public void failed(String reason) {
                handler.failed(reason);
            }
        };
    }
}
