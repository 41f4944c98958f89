package weave.tools.policy.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import weave.core.policy.Workload;
import weave.tools.policy.Texts;

class PodMatcherTest {
    private static final String A = "10.32.0.1";
    private static final String B = "10.32.0.2";
    private static final Workload POD_A = Texts.workload("shop", "a", A);
    private static final Workload POD_B = Texts.workload("shop", "b", B);
    private static final List<Workload> PODS = List.of(POD_A, POD_B);

    private final PodMatcher matcher = new PodMatcher();

    @Test
    void shouldMatchBothWhenOneHasAddedTheOthersAddress() {
        assertEquals(
                Map.of(1, POD_A, 2, POD_B),
                matcher.match(Map.of(1, Texts.addresses(B, A), 2, Texts.addresses(B)), PODS));
    }

    @Test
    void shouldNeverMatchWhenTwoPortsHadOnlyTheSameAddress() {
        assertEquals(
                Map.of(),
                matcher.match(Map.of(1, Texts.addresses(B), 2, Texts.addresses(B)), PODS));
        assertEquals(Map.of(), matcher.match(Map.of(1, Texts.addresses(B)), PODS));
    }

    @Test
    void shouldWaitWhenAPortMatchesNoPodOrSeveral() {
        assertEquals(Map.of(), matcher.match(Map.of(1, Texts.addresses(A, B)), PODS));
        assertEquals(Map.of(), matcher.match(Map.of(1, Texts.addresses(A, B)), List.of()));
        assertEquals(
                Map.of(1, POD_A), matcher.match(Map.of(1, Texts.addresses(A, B)), List.of(POD_A)));
    }
}
