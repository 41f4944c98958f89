package weave.bench.compare;

import java.util.List;
import weave.bench.traffic.Metric;

/**
 * One metric of one carrier: the median of the rounds, and the values of all rounds in their order.
 */
public record Figure(
        String carrier,
        String metric,
        String unit,
        String better,
        Spread spread,
        List<Double> values) {
    /** A figure of which less is better. */
    public static Figure cost(String carrier, String metric, String unit, List<Double> values) {
        double[] all = values.stream().mapToDouble(Double::doubleValue).toArray();
        return new Figure(carrier, metric, unit, Metric.LOWER, Spread.of(all), values);
    }
}
