package weave.bench.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.bench.compare.Figure;
import weave.testkit.Privileged;

@Privileged
class ProgramTimesTest {
    @Test
    void shouldTimeBothDirectionsWhenComparingWithAndWithoutFlows() {
        assertEquals(
                List.of("uncounted-out", "counting-out", "uncounted-in", "counting-in"),
                ProgramTimes.measureCounting("flows", 3, 1000).stream()
                        .map(Figure::metric)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1000})
    void shouldTimeKnownNewAndTranslatedConnectionsWhenEveryStageIsOn(int policies) {
        List<Figure> figures =
                ProgramTimes.measure(new ManyPolicies(policies), "policies", 3, 10_000);
        assertEquals(
                List.of(
                        "known-flow-out",
                        "new-flow-out",
                        "translated-flow-out",
                        "new-translated-out",
                        "known-flow-in",
                        "new-flow-in",
                        "translated-flow-in"),
                figures.stream().map(Figure::metric).toList());
        figures.forEach(figure -> assertTrue(figure.spread().median() > 0, figure::toString));
    }
}
