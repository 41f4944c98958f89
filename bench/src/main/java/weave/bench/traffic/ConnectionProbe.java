package weave.bench.traffic;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import weave.bench.lab.BenchException;
import weave.bench.lab.Namespace;

/**
 * Measures how many TCP connections a client opens in a second, one after the other. It resets each
 * as soon as it is open, so that no port is kept busy by one that has ended. The connections go to
 * many ports in turn: a pair of ports comes back only after hundreds of thousands of others, when
 * nobody on the way remembers it.
 */
public final class ConnectionProbe implements PathProbe {
    private static final Metric RATE = new Metric("connections", "/s", Metric.HIGHER);

    /** How long to connect before anything counts, for caches and the compiler. */
    private static final double LEAD = 0.2;

    /** A firewall that drops a port would hold a connection attempt for minutes. */
    private static final int TIMEOUT_SECONDS = 10;

    private final int seconds;

    public ConnectionProbe(int seconds) {
        this.seconds = seconds;
    }

    @Override
    public String name() {
        return RATE.name();
    }

    @Override
    public double seconds() {
        return seconds * (1 + LEAD);
    }

    @Override
    public void measure(TrafficPath path, Figures into) {
        Endpoint near = path.near();
        try (Responder _ = path.far().apply(Responder.Spec.of(Responder.Kind.ACCEPTOR))) {
            FutureTask<Double> client = near.namespace().begin("bench-client", () -> connect(near));
            CompletableFuture.delayedExecutor(
                            (long) seconds() + TIMEOUT_SECONDS, TimeUnit.SECONDS, Runnable::run)
                    .execute(() -> client.cancel(true));
            into.put(RATE, Namespace.await(client));
        } catch (CancellationException _) {
            throw new BenchException(
                    "connections: timed out; allow TCP to all of the ports " + near.ports());
        }
    }

    private double connect(Endpoint near) {
        near.affinity().pinToFirst();
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (int i = 0; i < Ports.CONNECTIONS; i++) {
            addresses.add(near.peer(near.ports().connection(i)));
        }
        ProtocolFamily family = near.family();
        long begin = System.nanoTime() + (long) (seconds * LEAD * 1e9);
        long end = begin + TimeUnit.SECONDS.toNanos(seconds);
        long count = 0;
        int next = 0;
        long now = System.nanoTime();
        while (now - end < 0) {
            connect(family, addresses.get(next++ % Ports.CONNECTIONS));
            count += now - begin >= 0 ? 1 : 0;
            now = System.nanoTime();
        }
        return count / ((now - begin) / 1e9);
    }

    private static void connect(ProtocolFamily family, InetSocketAddress address) {
        try (SocketChannel channel = SocketChannel.open(family)) {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            channel.connect(address);
        } catch (IOException e) {
            throw new BenchException("connections: " + e.getMessage());
        }
    }
}
