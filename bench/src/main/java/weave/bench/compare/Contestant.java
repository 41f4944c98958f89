package weave.bench.compare;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Ends;
import weave.bench.lab.Lab;
import weave.bench.lab.Patience;
import weave.bench.traffic.Daemons;
import weave.bench.traffic.Figures;
import weave.bench.traffic.Metric;
import weave.bench.traffic.Probe;

/** A carrier that is up in a lab of its own, and its values so far. */
final class Contestant implements AutoCloseable {
    private final Carrier carrier;
    private final boolean ours;
    private final Lab lab;
    private final Ends ends;
    private final Daemons daemons;
    private final Map<Metric, List<Double>> values = new LinkedHashMap<>();

    private Contestant(Carrier carrier, boolean ours, Lab lab, Ends ends) {
        this.carrier = carrier;
        this.ours = ours;
        this.lab = lab;
        this.ends = ends;
        daemons = new Daemons(lab.hostPids());
    }

    /** Sets a carrier up and waits until traffic flows. */
    static Contestant up(Carrier carrier, boolean ours, int underlayMtu) {
        Lab lab = Lab.open(carrier.name(), underlayMtu);
        try {
            Ends ends = carrier.up(lab);
            ends.awaitReply(carrier.name(), Patience.SOON);
            return new Contestant(carrier, ours, lab, ends);
        } catch (RuntimeException e) {
            lab.close();
            throw e;
        }
    }

    String name() {
        return carrier.name();
    }

    boolean needsWarmUp() {
        return ours || carrier.needsWarmUp();
    }

    boolean isOurs() {
        return ours;
    }

    /** Measures with a probe. Returns its figures. */
    Figures measure(Probe probe) {
        Figures figures = new Figures();
        probe.measure(ends, daemons, figures);
        carrier.verifyPath();
        return figures;
    }

    /** Has its daemons stand still where they are. */
    void stop() {
        lab.signal("STOP", daemons.pids());
    }

    void goOn() {
        lab.signal("CONT", daemons.pids());
    }

    /** Keeps the figures of a round, which are counted from 0. */
    void keep(int round, Figures figures) {
        figures.values().forEach((metric, value) -> put(metric, round, value));
    }

    private void put(Metric metric, int round, double value) {
        List<Double> of = values.computeIfAbsent(metric, _ -> new ArrayList<>());
        while (of.size() < round) {
            // The metric was not measured in that round.
            of.add(null);
        }
        of.add(value);
    }

    /** Returns the values by metric and round; {@code null} for rounds without one. */
    Map<Metric, List<Double>> values() {
        return values;
    }

    @Override
    public void close() {
        lab.close();
    }
}
