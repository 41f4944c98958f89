package weave.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResultsTest {
    @Test
    void shouldTellWhenAReferenceStraysFromItsMedian() {
        assertEquals(
                Optional.of("in 2 of 5 rounds: 0.50 to 2.00 of its median"),
                Results.stray(List.of(10.0, 5.0, 11.0, 20.0, 9.0)));
        assertEquals(Optional.empty(), Results.stray(List.of(10.0, 9.0, 11.0)));
        assertEquals(Optional.empty(), Results.stray(List.of(1.0, 10.0)));
    }

    @Test
    void shouldReportNoFactorWhenTheMedianIsZero() {
        assertEquals(Optional.empty(), Results.stray(List.of(0.0, 0.0, 7.0)));
    }
}
