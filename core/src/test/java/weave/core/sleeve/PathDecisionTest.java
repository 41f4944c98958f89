package weave.core.sleeve;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.frame.FrameClass;

final class PathDecisionTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAllowOuterFragmentsWhenTheFrameHasNoDf(boolean fragmentsPass) {
        assertEquals(SleeveLayout.DF, PathDecision.decide(FrameClass.IPV4_DF, fragmentsPass));
        assertEquals(SleeveLayout.NON_DF, PathDecision.decide(FrameClass.ETHERNET, fragmentsPass));
        assertEquals(
                fragmentsPass ? SleeveLayout.NON_DF : SleeveLayout.DF,
                PathDecision.decide(FrameClass.IPV4, fragmentsPass));
    }
}
