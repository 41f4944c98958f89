package weave.bench.traffic;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures TCP with as many streams as raise the throughput. It finds that number at its first
 * measurement of a path, and keeps it so that the rounds are comparable.
 */
public final class SaturatingTcpProbe implements PathProbe {
    public static final String NAME = "tcp-max";
    public static final Metric STREAMS = new Metric(NAME + "-streams", "streams", Metric.NEITHER);

    private static final Metric THROUGHPUT =
            new Metric(NAME, TcpProbe.THROUGHPUT.unit(), Metric.HIGHER);

    private final int seconds;

    /** By the address of the path's near end. */
    private final Map<String, Integer> streams = new HashMap<>();

    public SaturatingTcpProbe(int seconds) {
        this.seconds = seconds;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public double seconds() {
        return seconds;
    }

    @Override
    public void measure(TrafficPath path, Figures into) {
        Duration lead = TcpProbe.lead(seconds);
        int count =
                streams.computeIfAbsent(
                        path.near().ip(), _ -> SocketStream.saturating(path, lead, seconds));
        TcpStream.Result result = SocketStream.run(path, count, false, lead, seconds);
        into.put(THROUGHPUT, result.gigabitsPerSecond());
        into.put(STREAMS, count);
    }
}
