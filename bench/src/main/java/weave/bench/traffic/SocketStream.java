package weave.bench.traffic;

import java.time.Duration;
import java.util.List;
import weave.bench.carrier.Ends;
import weave.bench.lab.BenchException;
import weave.bench.lab.Patience;
import weave.bench.traffic.Responder.Count;
import weave.bench.traffic.Responder.Kind;
import weave.bench.traffic.Responder.Spec;

/** The built-in TCP client, for two machines and for one without iperf3. */
final class SocketStream implements TcpStream {
    /** The streams with which {@link #saturating} begins. */
    private static final int STREAMS_MIN = 8;

    /** Twice the streams must carry this much more to be worth it. */
    private static final double GAIN_MIN = 1.1;

    @Override
    public Result run(Ends ends, int connections, int seconds) {
        return run(TrafficPath.of(ends), connections, false, Duration.ZERO, seconds);
    }

    /**
     * @param isReverse whether the far end sends
     * @param lead the time for slow start, which does not count
     */
    static Result run(
            TrafficPath path, int connections, boolean isReverse, Duration lead, int seconds) {
        Spec spec = Spec.of(isReverse ? Kind.TCP_SOURCE : Kind.TCP_SINK, connections);
        try (Responder far = path.far().apply(spec);
                TcpStreams near =
                        TcpStreams.connect(
                                path.near(), connections, !isReverse, TcpStreams.UNLIMITED)) {
            Patience.pause(lead);
            path.sampler().run();
            Result result =
                    count(
                            isReverse ? near : far,
                            () -> Patience.pause(Duration.ofSeconds(seconds)));
            path.sampler().run();
            return result;
        }
    }

    /**
     * Doubles the streams while that raises the throughput, and returns the last number that did.
     * The streams keep running meanwhile, so that no step meets the queued data of another.
     */
    static int saturating(TrafficPath path, Duration lead, int seconds) {
        try (Responder far = path.far().apply(Spec.of(Kind.TCP_SINK, TcpProbe.STREAMS_MAX));
                TcpStreams near = TcpStreams.idle(path.near(), TcpProbe.STREAMS_MAX)) {
            int best = STREAMS_MIN;
            double bestRate = 0;
            for (int streams = STREAMS_MIN; streams <= TcpProbe.STREAMS_MAX; streams *= 2) {
                near.activate(streams);
                Patience.pause(lead);
                double rate =
                        count(far, () -> Patience.pause(Duration.ofSeconds(seconds)))
                                .gigabitsPerSecond();
                if (rate < bestRate * GAIN_MIN) {
                    break;
                }
                best = streams;
                bestRate = rate;
            }
            return best;
        }
    }

    /** Runs other work beside one stream with this rate, and returns what the stream carried. */
    static Result beside(TrafficPath path, double gigabitsPerSecond, Duration lead, Runnable work) {
        try (Responder far = path.far().apply(Spec.of(Kind.TCP_SINK));
                TcpStreams _ = TcpStreams.connect(path.near(), 1, true, gigabitsPerSecond)) {
            Patience.pause(lead);
            return count(far, work);
        }
    }

    private static Result count(Responder receiver, Runnable meanwhile) {
        Count before = receiver.count();
        meanwhile.run();
        Count after = Backlog.countAbove(receiver, before.amount());
        if (after.amount() == before.amount()) {
            throw new BenchException("tcp: connected, but no data arrived; check the path MTU");
        }
        return new Result(
                after.amount() - before.amount(), after.secondsSince(before), -1, List.of());
    }
}
