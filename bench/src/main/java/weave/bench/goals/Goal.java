package weave.bench.goals;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import weave.bench.compare.Figure;
import weave.bench.compare.Outcome;

/**
 * A figure that weaved has to reach.
 *
 * @param id the name for {@code --only} and for scripts
 * @param text what the figure is; scripts may match it, so it is not reworded
 * @param title the label in a chart
 * @param atMost whether lower is better
 * @param bound the target
 * @param aim the stretch target
 * @param byWorst whether the worst value decides instead of the median
 */
record Goal(
        String id,
        String text,
        String title,
        boolean atMost,
        double bound,
        double aim,
        boolean byWorst,
        Formula formula) {
    /** One metric of one carrier. */
    record Input(String carrier, String metric) {}

    /** Computes a goal's value in one round from the values of its inputs in that round. */
    record Formula(String unit, List<Input> inputs, ToDoubleFunction<List<Double>> function) {
        /** Returns a value for each round that has all inputs. */
        List<Double> values(Outcome outcome) {
            List<List<Double>> parts = inputs.stream().map(of -> byRound(outcome, of)).toList();
            int rounds = parts.stream().mapToInt(List::size).min().orElse(0);
            List<Double> values = new ArrayList<>();
            for (int i = 0; i < rounds; i++) {
                List<Double> of = new ArrayList<>();
                for (List<Double> part : parts) {
                    of.add(part.get(i));
                }
                if (!of.contains(null)) {
                    values.add(function.applyAsDouble(of));
                }
            }
            return values;
        }

        private static List<Double> byRound(Outcome outcome, Input input) {
            return outcome.figures().stream()
                    .filter(figure -> figure.carrier().equals(input.carrier))
                    .filter(figure -> figure.metric().equals(input.metric))
                    .map(Figure::values)
                    .findFirst()
                    .orElse(List.of());
        }
    }

    static Goal atLeast(String id, String text, double bound, double aim, Formula formula) {
        return new Goal(id, text, text, false, bound, aim, false, formula);
    }

    static Goal atMost(String id, String text, double bound, double aim, Formula formula) {
        return new Goal(id, text, text, true, bound, aim, false, formula);
    }

    /** Returns this goal with a limit that has to hold in every round. */
    Goal inEveryRound() {
        return new Goal(id, text, title, atMost, bound, aim, true, formula);
    }

    Goal titled(String other) {
        return new Goal(id, text, other, atMost, bound, aim, byWorst, formula);
    }

    /** A metric of one carrier divided by that of another. */
    static Formula ratio(String metric, String dividend, String divisor) {
        return new Formula(
                GoalResult.RATIO,
                List.of(new Input(dividend, metric), new Input(divisor, metric)),
                of -> of.get(0) / of.get(1));
    }

    /** A metric that is not compared with a reference. */
    static Formula figure(String metric, String carrier, String unit) {
        return new Formula(unit, List.of(new Input(carrier, metric)), List::getFirst);
    }

    /**
     * How much higher {@code metric} is with the carrier {@code more} than with {@code less},
     * divided by {@code referenceMetric} of {@code more}.
     */
    static Formula added(String metric, String more, String less, String referenceMetric) {
        return new Formula(
                GoalResult.RATIO,
                List.of(
                        new Input(more, metric),
                        new Input(less, metric),
                        new Input(more, referenceMetric)),
                of -> (of.get(0) - of.get(1)) / of.get(2));
    }
}
