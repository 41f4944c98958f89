package weave.bench.traffic;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import weave.bench.carrier.Ends;
import weave.bench.lab.BenchException;

/**
 * Measures how many TCP connections a client opens in a second, one after the other, to services
 * chosen at random.
 *
 * <p>The client resets each connection, so no socket enters TIME_WAIT. It cycles through its source
 * ports and the backend's ports, whose counts are coprime, so a pair recurs only after two million
 * connections. Every connection is therefore new to connection tracking, and its translated tuple
 * collides with no other. The kernel runs the whole network path within the client's system calls.
 */
public final class ServiceProbe implements Probe {
    /** The first port on which the backend listens. */
    public static final int FIRST_BACKEND_PORT = 7300;

    /** The number of consecutive ports on which the backend listens. */
    public static final int BACKEND_PORTS = 64;

    /** The name of the probe and of its main metric. */
    public static final String NAME = "services";

    private static final Metric RATE = new Metric(NAME, "/s", Metric.HIGHER);

    /** The share of the time that the client spends in user space, which no carrier can reduce. */
    private static final Metric CLIENT = new Metric(NAME + "-client", "%", Metric.NEITHER);

    /** The source ports lie below the ephemeral range, which other probes use. */
    private static final int FIRST_SOURCE_PORT = 1024;

    private static final int SOURCE_PORTS = 31_743;
    private static final long SEED = 1;

    /** The warm-up before each measurement, as a fraction of its duration. */
    private static final double LEAD = 0.2;

    private final Duration duration;
    private final Random random = new Random(SEED);

    /** The number of connections so far, which selects the ports of the next. */
    private long connections;

    public ServiceProbe(Duration duration) {
        this.duration = duration;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public double seconds() {
        return duration.toMillis() / 1e3 * (1 + LEAD);
    }

    @Override
    public void measure(Ends ends, Daemons daemons, Figures into) {
        into.values().putAll(connect(ends).values());
    }

    /** Measures once. If the ends have no services, the client connects to the backend itself. */
    public Figures connect(Ends ends) {
        List<List<InetSocketAddress>> targets = targetsByBackendPort(ends);
        try (BatchAcceptor _ = BatchAcceptor.start(ends, FIRST_BACKEND_PORT, BACKEND_PORTS)) {
            return ends.left().call(() -> run(targets));
        }
    }

    private static List<List<InetSocketAddress>> targetsByBackendPort(Ends ends) {
        List<List<InetSocketAddress>> targets = new ArrayList<>();
        for (int i = 0; i < BACKEND_PORTS; i++) {
            int backendPort = FIRST_BACKEND_PORT + i;
            List<InetSocketAddress> frontends =
                    ends.services().isEmpty()
                            ? List.of(new InetSocketAddress(ends.rightIp(), backendPort))
                            : ends.services().stream()
                                    .filter(port -> port.backendPort() == backendPort)
                                    .map(port -> new InetSocketAddress(port.ip(), port.port()))
                                    .toList();
            if (!frontends.isEmpty()) {
                targets.add(frontends);
            }
        }
        return targets;
    }

    private Figures run(List<List<InetSocketAddress>> targets) {
        Affinity.ANY.pinToFirst();
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        connectFor((long) (duration.toNanos() * LEAD), targets);
        long firstConnection = connections;
        long userNanos = threads.getCurrentThreadUserTime();
        double nanos = connectFor(duration.toNanos(), targets);
        Figures figures = new Figures();
        figures.put(RATE, (connections - firstConnection) / nanos * 1e9);
        figures.put(CLIENT, (threads.getCurrentThreadUserTime() - userNanos) / nanos * 100);
        return figures;
    }

    /** Returns the elapsed time in nanoseconds. */
    private long connectFor(long nanos, List<List<InetSocketAddress>> targets) {
        long start = System.nanoTime();
        long elapsed = 0;
        while (elapsed < nanos) {
            List<InetSocketAddress> frontends = targets.get((int) (connections % targets.size()));
            int sourcePort = FIRST_SOURCE_PORT + (int) (connections % SOURCE_PORTS);
            connections++;
            open(sourcePort, frontends.get(random.nextInt(frontends.size())));
            elapsed = System.nanoTime() - start;
        }
        return elapsed;
    }

    private static void open(int sourcePort, InetSocketAddress target) {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.INET)) {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            channel.bind(new InetSocketAddress(sourcePort));
            channel.connect(target);
        } catch (IOException e) {
            throw new BenchException(NAME + ": cannot connect: " + e.getMessage());
        }
    }
}
