package weave.bench.traffic;

import java.time.Duration;
import java.util.function.Consumer;
import weave.bench.carrier.Ends;
import weave.bench.lab.Commands;
import weave.bench.lab.Patience;

/**
 * Measures the one-way latency beside a TCP stream. The stream has the same rate for every carrier.
 */
public final class LoadedLatencyProbe implements PathProbe {
    private static final Metric LOAD = new Metric("loaded-tcp", "Gbit/s", Metric.NEITHER);
    private static final int LEAD_SECONDS = 1;

    private final int seconds;
    private final Percentiles percentiles = new Percentiles("loaded");
    private double gigabitsPerSecond;

    public LoadedLatencyProbe(int seconds) {
        this.seconds = seconds;
    }

    /** Sets the rate of the TCP stream. Nothing is measured before it is known. */
    public void load(double gigabitsPerSecond) {
        this.gigabitsPerSecond = gigabitsPerSecond;
    }

    @Override
    public boolean isReady() {
        return gigabitsPerSecond > 0;
    }

    @Override
    public String name() {
        return "loaded";
    }

    @Override
    public double seconds() {
        return seconds + 2 * LEAD_SECONDS;
    }

    @Override
    public void measure(TrafficPath path, Figures into) {
        measure(path, trips -> percentiles.put(trips, into), into);
    }

    private void measure(TrafficPath path, Consumer<PingPong.Trips> report, Figures into) {
        TcpStream.Result load =
                SocketStream.beside(
                        path,
                        gigabitsPerSecond,
                        Duration.ofSeconds(LEAD_SECONDS),
                        () -> report.accept(new PingPong(seconds).run(path)));
        into.put(LOAD, load.gigabitsPerSecond());
    }

    @Override
    public void measure(Ends ends, Daemons daemons, Figures into) {
        if (!Commands.exists(Iperf.PROGRAM)) {
            measure(
                    TrafficPath.of(ends),
                    trips -> percentiles.putWithLossAsDelay(trips, into),
                    into);
            return;
        }
        int streamSeconds = seconds + 2 * LEAD_SECONDS;
        try (Iperf.Background stream =
                new Iperf().background(ends, streamSeconds, gigabitsPerSecond)) {
            Patience.pause(Duration.ofSeconds(LEAD_SECONDS));
            PingPong.Trips trips = new PingPong(seconds).run(TrafficPath.of(ends));
            percentiles.putWithLossAsDelay(trips, into);
            into.put(LOAD, stream.finish().gigabitsPerSecond());
        }
    }
}
