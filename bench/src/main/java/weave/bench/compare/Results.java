package weave.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import weave.bench.traffic.Metric;

/** Combines the values of all rounds into figures and ratios. */
final class Results {
    /** By what factor a value is too far from its median. */
    private static final double STRAY = 1.25;

    /** Of fewer, the median itself says little. */
    private static final int ROUNDS_FOR_STRAYS = 3;

    private Results() {}

    static List<Figure> figures(List<? extends Contestant> contestants) {
        List<Figure> figures = new ArrayList<>();
        for (Contestant contestant : contestants) {
            contestant
                    .values()
                    .forEach((metric, values) ->
                            figures.add(figure(contestant.name(), metric, values)));
        }
        return figures;
    }

    private static Figure figure(String carrier, Metric metric, List<Double> values) {
        return new Figure(
                carrier,
                metric.name(),
                metric.unit(),
                metric.better(),
                spread(values.stream().filter(Objects::nonNull).toList()),
                new ArrayList<>(values));
    }

    /** Compares each of our carriers with each reference, metric by metric. */
    static List<Ratio> ratios(List<? extends Contestant> contestants) {
        List<Ratio> ratios = new ArrayList<>();
        for (Contestant ours : contestants) {
            for (Contestant reference : contestants) {
                if (ours.isOurs() && !reference.isOurs()) {
                    add(ours, reference, ratios);
                }
            }
        }
        return ratios;
    }

    private static void add(Contestant ours, Contestant reference, List<Ratio> into) {
        ours.values()
                .forEach((metric, values) -> {
                    List<Double> others = reference.values().get(metric);
                    if (metric.isCompared() && others != null) {
                        addRatio(ours, reference, metric, quotients(values, others), into);
                    }
                });
    }

    private static void addRatio(
            Contestant ours,
            Contestant reference,
            Metric metric,
            List<Double> quotients,
            List<Ratio> into) {
        if (!quotients.isEmpty()) {
            into.add(
                    new Ratio(
                            ours.name(),
                            reference.name(),
                            metric.name(),
                            metric.better(),
                            spread(quotients),
                            quotients));
        }
    }

    /** Divides the values of those rounds in which both carriers have one. */
    static List<Double> quotients(List<Double> ours, List<Double> others) {
        List<Double> quotients = new ArrayList<>();
        for (int i = 0; i < Math.min(ours.size(), others.size()); i++) {
            if (ours.get(i) != null && others.get(i) != null && others.get(i) > 0) {
                quotients.add(ours.get(i) / others.get(i));
            }
        }
        return quotients;
    }

    /**
     * Tells of each reference whose figures stray from their own median: a ratio is no better than
     * what it is measured by.
     */
    static List<String> strays(List<? extends Contestant> contestants) {
        List<String> strays = new ArrayList<>();
        for (Contestant contestant : contestants) {
            if (!contestant.isOurs()) {
                contestant
                        .values()
                        .forEach((metric, values) ->
                                stray(values.stream().filter(Objects::nonNull).toList())
                                        .ifPresent(how ->
                                                strays.add(
                                                        contestant.name()
                                                                + " "
                                                                + metric.name()
                                                                + " strayed "
                                                                + how)));
            }
        }
        return strays;
    }

    /** How the values of a metric stray, in words; empty if they do not. */
    static Optional<String> stray(List<Double> values) {
        if (values.size() < ROUNDS_FOR_STRAYS) {
            return Optional.empty();
        }
        Spread spread = spread(values);
        double median = spread.median();
        if (median == 0) {
            // A count of rare events, such as retransmits: no factor describes its spread.
            return Optional.empty();
        }
        long count =
                values.stream()
                        .filter(value -> value > median * STRAY || value < median / STRAY)
                        .count();
        return count == 0
                ? Optional.empty()
                : Optional.of(
                        String.format(
                                "in %d of %d rounds: %.2f to %.2f of its median",
                                count,
                                values.size(),
                                spread.lowest() / median,
                                spread.highest() / median));
    }

    private static Spread spread(List<Double> values) {
        return Spread.of(values.stream().mapToDouble(Double::doubleValue).toArray());
    }
}
