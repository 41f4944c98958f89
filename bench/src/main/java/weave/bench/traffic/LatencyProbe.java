package weave.bench.traffic;

import weave.bench.carrier.Ends;

/** Measures the one-way latency, which is half a round trip, while there is no other traffic. */
public final class LatencyProbe implements PathProbe {
    private final int seconds;
    private final Percentiles percentiles = new Percentiles("latency");

    public LatencyProbe(int seconds) {
        this.seconds = seconds;
    }

    @Override
    public String name() {
        return "latency";
    }

    @Override
    public double seconds() {
        return seconds;
    }

    @Override
    public void measure(TrafficPath path, Figures into) {
        PingPong.Trips trips = new PingPong(seconds).run(path);
        percentiles.put(trips, into);
    }

    @Override
    public void measure(Ends ends, Daemons daemons, Figures into) {
        percentiles.putWithLossAsDelay(new PingPong(seconds).run(TrafficPath.of(ends)), into);
    }
}
