package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Rules that change while they are read, and all the time. */
class RereadingTest {
    private static final FilterVerdict TORN = FilterVerdict.foreign("torn");
    private static final FilterVerdict DROPS = FilterVerdict.foreign("a rule");

    private final AtomicLong clock = new AtomicLong();
    private final ReadBudget budget = new ReadBudget(Duration.ofSeconds(2), clock::get, clock::get);

    @Test
    void shouldChangeTheVerdictOnlyWhenASecondReadingAgrees() {
        FilterVerdict standard = FilterVerdict.STANDARD;
        Iterator<FilterVerdict> readings =
                List.of(standard, standard, TORN, standard, DROPS, DROPS).iterator();
        ConfirmedVerdict verdict = new ConfirmedVerdict(readings::next, clock::incrementAndGet);
        assertEquals(standard, verdict.read());
        assertEquals(standard, verdict.read());
        assertEquals(DROPS, verdict.read());
        assertFalse(readings.hasNext());
    }

    @Test
    void shouldReadOnceWhenTheRulesStayTheSame() {
        assertEquals(DROPS, new ConfirmedVerdict(List.of(DROPS).iterator()::next, () -> 1).read());
    }

    @Test
    void shouldPauseOnlyWhenAReadingWasExpensive() {
        budget.spend(() -> pass(100));
        assertFalse(budget.isExhausted());
        budget.spend(() -> pass(1_000));
        pass(19_999);
        assertTrue(budget.isExhausted());
        pass(1);
        assertFalse(budget.isExhausted());
    }

    private void pass(long millis) {
        clock.addAndGet(Duration.ofMillis(millis).toNanos());
    }
}
