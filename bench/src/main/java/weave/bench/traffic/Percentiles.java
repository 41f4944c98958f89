package weave.bench.traffic;

import org.HdrHistogram.Histogram;

/**
 * The percentiles of round trips that are reported. While an echo is late, no other datagrams are
 * sent, whose delay would then be missing (coordinated omission). All but the typical value add it,
 * as if a datagram had been due every median round trip.
 */
final class Percentiles {
    private static final double ONE_WAY_MICROS = 2_000;

    private final String name;
    private final Metric typical;
    private final Metric p50;
    private final Metric p99;
    private final Metric p999;
    private final Metric lost;

    Percentiles(String name) {
        this.name = name;
        typical = new Metric(name + "-typical", "us", Metric.LOWER);
        p50 = new Metric(name + "-p50", "us", Metric.LOWER);
        p99 = new Metric(name + "-p99", "us", Metric.LOWER);
        p999 = new Metric(name + "-p99.9", "us", Metric.LOWER);
        lost = new Metric(name + "-lost", "%", Metric.NEITHER);
    }

    /** Reports loss separately. */
    void put(PingPong.Trips trips, Figures into) {
        long answered = trips.answered().getTotalCount();
        long unanswered = trips.unanswered().getTotalCount();
        if (answered > 0) {
            putDelays(trips.answered(), into);
        }
        into.put(lost, 100.0 * unanswered / (answered + unanswered));
    }

    /** For comparisons by percentile alone, in which loss must not flatter a carrier. */
    void putWithLossAsDelay(PingPong.Trips trips, Figures into) {
        Histogram all = trips.answered().copy();
        all.add(trips.unanswered());
        putDelays(all, into);
    }

    private void putDelays(Histogram measured, Figures into) {
        long median = measured.getValueAtPercentile(50);
        into.put(typical, median / ONE_WAY_MICROS);
        into.latencies().put(name, measured);
        Histogram trips = measured.copyCorrectedForCoordinatedOmission(median);
        into.put(p50, trips.getValueAtPercentile(50) / ONE_WAY_MICROS);
        into.put(p99, trips.getValueAtPercentile(99) / ONE_WAY_MICROS);
        into.put(p999, trips.getValueAtPercentile(99.9) / ONE_WAY_MICROS);
    }
}
