package weave.bench.hosts;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import weave.bench.compare.Spread;

/** The quantity that {@code --tune} improves. */
public enum Goal {
    THROUGHPUT(List.of("tcp", "tcp-8"), List.of("tcp", "tcp-8")),
    LATENCY(List.of("latency"), List.of("latency-typical")),

    /** Bytes per CPU time of both hosts, which a full link does not cap. */
    CPU(List.of("tcp", "tcp-8"), List.of("tcp", "tcp-8"));

    private final String[] measures;
    private final String[] metrics;

    Goal(List<String> measures, List<String> metrics) {
        this.measures = measures.toArray(String[]::new);
        this.metrics = metrics.toArray(String[]::new);
    }

    public List<String> measures() {
        return List.of(measures);
    }

    /**
     * By how much a path beats another in each round: the geometric mean over this goal's metrics,
     * above 1 for a gain. Empty if they share no complete round.
     */
    Optional<Spread> gain(HostsResult result, String path, String baseline) {
        List<Double> gains = new ArrayList<>();
        for (int round = 0; round < result.plan().rounds(); round++) {
            double gain = score(result, path, round) / score(result, baseline, round);
            if (this == CPU) {
                // Lost throughput counts against a saving, and gained throughput adds nothing.
                gain =
                        Math.min(1, gain)
                                * cost(result, baseline, round)
                                / cost(result, path, round);
            }
            if (Double.isFinite(gain) && gain > 0) {
                gains.add(gain);
            }
        }
        return gains.isEmpty()
                ? Optional.empty()
                : Optional.of(Spread.of(gains.stream().mapToDouble(Double::doubleValue).toArray()));
    }

    private double score(HostsResult result, String path, int round) {
        double product = 1;
        for (String metric : metrics) {
            double value = value(result, path, metric, round);
            product *= this == LATENCY ? 1 / value : value;
        }
        return Math.pow(product, 1.0 / metrics.length);
    }

    private double cost(HostsResult result, String path, int round) {
        double product = 1;
        for (String metric : metrics) {
            product *=
                    value(result, path, metric + "-cpu-client", round)
                            + value(result, path, metric + "-cpu-server", round);
        }
        return Math.pow(product, 1.0 / metrics.length);
    }

    /** NaN if the round has none. */
    private static double value(HostsResult result, String path, String metric, int round) {
        return result.figure(path, metric)
                .filter(figure -> round < figure.values().size())
                .map(figure -> figure.values().get(round))
                .orElse(Double.NaN);
    }

    /** Its name in a sentence. */
    public String quantity() {
        return this == CPU ? "CPU per byte" : toString();
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
