package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Seed;
import weave.testkit.Soak;

/** No address is allocated twice, whatever happens to hosts, state files and the network. */
class UniqueAddressesIT {
    private static final List<HistoryStep> SCRIPT =
            List.of(
                    HistoryStep.ATTACH,
                    HistoryStep.DETACH,
                    HistoryStep.EXPOSE,
                    HistoryStep.DELETE_STATE,
                    HistoryStep.HIDE,
                    HistoryStep.RESTART,
                    HistoryStep.DAMAGE_STATE,
                    HistoryStep.ROLL_BACK_STATE,
                    HistoryStep.POWER_OFF,
                    HistoryStep.RMPEER,
                    HistoryStep.RETURN,
                    HistoryStep.REBOOT,
                    HistoryStep.CHANGE_RANGE_IN_USE,
                    HistoryStep.CLONE,
                    HistoryStep.SEED_APART,
                    HistoryStep.PARTITION,
                    HistoryStep.RMPEER,
                    HistoryStep.LOSE_STATE_AND_PEERS,
                    HistoryStep.CLONE_WITH_STATE,
                    HistoryStep.COLLIDE,
                    HistoryStep.HEAL,
                    HistoryStep.CRASH,
                    HistoryStep.ATTACH,
                    HistoryStep.RETURN,
                    HistoryStep.CHANGE_RANGE);

    @RegisterExtension final Lab lab = new Lab();

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldAllocateNoAddressTwiceWhenEveryKindOfStepOccurs() {
        assertEquals(EnumSet.allOf(HistoryStep.class), EnumSet.copyOf(SCRIPT));
        long began = System.nanoTime();
        try (AddressHistory history =
                new AddressHistory(lab, Seed.next(UniqueAddressesIT.class), Host.SOON)) {
            history.begin();
            for (HistoryStep step : SCRIPT) {
                history.run(step);
                printProgress(history, began);
            }
            assertTrue(history.reportedDuplicates() > 0, "no limit led to a duplicate");
        }
    }

    @Test
    @Alone
    @Soak
    @Tag("history")
    @Timeout(value = 3, unit = TimeUnit.HOURS)
    void shouldAllocateNoAddressTwiceWhenTheHistoryIsLongAndRandom() {
        long began = System.nanoTime();
        long seed = Seed.next(UniqueAddressesIT.class);
        try (AddressHistory history = new AddressHistory(lab, seed, Duration.ofSeconds(10))) {
            history.begin();
            for (int left = Integer.getInteger("history.steps", 2000); left > 0; left--) {
                history.run(history.choose());
                printProgress(history, began);
            }
            history.end();
            System.out.println(history.reportedDuplicates() + " duplicates reported on contact");
        }
    }

    private static void printProgress(AddressHistory history, long began) {
        System.out.printf("%7.1f s  %s%n", (System.nanoTime() - began) / 1e9, history.lastStep());
    }
}
