package weave.bench.goals;

import java.util.List;
import weave.bench.compare.Spread;

/**
 * How far a goal is reached.
 *
 * @param id the name for {@code --only} and for scripts
 * @param title the label in a chart
 * @param better "higher" or "lower"
 * @param spread {@code null} if the figure could not be measured
 * @param boundKept whether the median meets the target; for some goals, whether the worst value
 *     does
 * @param aimReached the same for the aim
 * @param values one for each round
 */
public record GoalResult(
        String id,
        String goal,
        String title,
        String unit,
        String better,
        double bound,
        double aim,
        Spread spread,
        boolean boundKept,
        boolean aimReached,
        List<Double> values) {
    /** The unit of ratios. */
    public static final String RATIO = "x";

    static GoalResult of(Goal goal, List<Double> values) {
        Spread spread = spread(goal, values);
        return new GoalResult(
                goal.id(),
                goal.text(),
                goal.title(),
                goal.formula().unit(),
                goal.atMost() ? "lower" : "higher",
                goal.bound(),
                goal.aim(),
                spread,
                meets(goal, spread, goal.bound()),
                meets(goal, spread, goal.aim()),
                values);
    }

    private static Spread spread(Goal goal, List<Double> values) {
        if (values.isEmpty()) {
            return null;
        }
        Spread spread = Spread.of(values.stream().mapToDouble(Double::doubleValue).toArray());
        return goal.byWorst() ? spread.whole() : spread;
    }

    private static boolean meets(Goal goal, Spread spread, double limit) {
        if (spread == null) {
            return false;
        }
        double worst = goal.atMost() ? spread.highest() : spread.lowest();
        double value = goal.byWorst() ? worst : spread.median();
        return goal.atMost() ? value <= limit : value >= limit;
    }
}
