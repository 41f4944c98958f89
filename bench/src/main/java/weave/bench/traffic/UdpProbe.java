package weave.bench.traffic;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import weave.bench.lab.BenchException;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.traffic.Responder.Count;
import weave.bench.traffic.Responder.Kind;
import weave.bench.traffic.Responder.Spec;

/** Measures how many datagrams of one length arrive per second if the sender does not hold back. */
public final class UdpProbe implements PathProbe {
    /** The length of the smallest payload, in which the mark must fit. */
    public static final int LENGTH_MIN = 16;

    /** The length of the largest UDP payload over IPv4. */
    public static final int LENGTH_MAX = 65_507;

    /** The most flows in one measurement; each needs a port. */
    public static final int FLOWS_MAX = Ports.CONNECTIONS;

    /** How long to send before anything counts, so that the queues are as full as they get. */
    private static final double LEAD = 0.2;

    private static final AtomicLong MARKS = new AtomicLong(System.nanoTime());

    private final int length;
    private final int flows;
    private final int seconds;
    private final Metric rate;
    private final Metric lost;

    /**
     * @param length the length of the payload in bytes
     * @param flows the number of flows at the same time, each with a thread at both ends
     */
    public UdpProbe(int length, int flows, int seconds) {
        this.length = length;
        this.flows = flows;
        this.seconds = seconds;
        String name = "udp-" + length + (flows == 1 ? "" : "x" + flows);
        rate = new Metric(name, "kpps", Metric.HIGHER);
        lost = new Metric(name + "-lost", "%", Metric.NEITHER);
    }

    @Override
    public String name() {
        return rate.name();
    }

    @Override
    public double seconds() {
        return seconds * (1 + LEAD);
    }

    @Override
    public void measure(TrafficPath path, Figures into) {
        send(path, seconds * LEAD, into);
    }

    /**
     * Measures, and returns how many datagrams arrived after the lead. It sends no request
     * meanwhile: a slow receiver may not respond to anything until the flood has ended.
     */
    long send(TrafficPath path, double leadSeconds, Figures into) {
        long mark = MARKS.incrementAndGet();
        Endpoint near = path.near();
        Ports ports = near.ports();
        List<UdpSocket> sockets = new ArrayList<>();
        try (Responder sink = path.far().apply(new Spec(Kind.UDP_SINK, flows, length, mark))) {
            for (int flow = 0; flow < flows; flow++) {
                sockets.add(near.udp(ports.datagrams(flow, false), ports.datagrams(flow, true)));
            }
            path.sampler().run();
            long sent = flood(near, sockets, mark, leadSeconds);
            path.sampler().run();
            Count received = Backlog.countAbove(sink, 0);
            if (received.amount() == 0) {
                throw new BenchException(name() + ": nothing arrived of " + sent + " datagrams");
            }
            // One burst followed by silence is no rate.
            double span = received.nanos() / 1e9;
            into.put(rate, received.amount() / (span < seconds / 2.0 ? seconds : span) / 1e3);
            into.put(lost, Math.max(0, 100.0 * (sent - received.amount()) / Math.max(1, sent)));
            return received.amount();
        } finally {
            sockets.forEach(UdpSocket::close);
        }
    }

    /** Returns the number of marked datagrams that were sent. */
    private long flood(Endpoint near, List<UdpSocket> sockets, long mark, double lead) {
        List<UdpGenerator> generators =
                sockets.stream().map(socket -> new UdpGenerator(socket, length)).toList();
        List<FutureTask<Void>> sending =
                IntStream.range(0, flows)
                        .mapToObj(flow -> begin(near, flow, generators.get(flow)))
                        .toList();
        pause(lead);
        generators.forEach(generator -> generator.mark(mark));
        long before = generators.stream().mapToLong(UdpGenerator::sent).sum();
        pause(seconds);
        generators.forEach(UdpGenerator::stop);
        sending.forEach(Namespace::await);
        generators.forEach(UdpGenerator::close);
        return generators.stream().mapToLong(UdpGenerator::sent).sum() - before;
    }

    private static FutureTask<Void> begin(Endpoint near, int flow, UdpGenerator generator) {
        return near.namespace()
                .begin(
                        "bench-generator",
                        () -> {
                            near.affinity().pinFlow(flow);
                            generator.run();
                            return null;
                        });
    }

    private static void pause(double time) {
        Patience.pause(Duration.ofNanos((long) (time * 1e9)));
    }
}
