package weave.core.sleeve.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LaneDemandTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long MEGA = 1_000_000;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "small frames, 0, 0, 50, 0, 0",
        "light traffic, 1, 1, 3, 0, 0",
        "a TCP stream, 50, 0, 52, 0, 1",
        "a UDP stream, 0, 50, 52, 0, 2",
        "ACKs of a stream, 0, 0, 1, 50, 1",
        "small requests in both directions, 0, 0, 50, 50, 0",
    })
    void shouldSpreadAClassForAMinuteWhenItsTrafficIsBulk(
            String what, long tcp, long other, long sent, long received, int classes) {
        LaneDemand demand = new LaneDemand(0);

        demand.sample(
                new LaneDemand.Traffic(tcp * MEGA, other * MEGA, sent * MEGA, received * MEGA),
                SECOND);

        assertEquals(classes, demand.classes(60 * SECOND), what);
        assertEquals(0, demand.classes(61 * SECOND), what);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the sender keeps up, 200000, 30000, 0",
        "a few bursts, 5000, 5000, 0",
        "the sender has a backlog, 60000, 50000, 3",
        "more than the receiver's queue may take, 300000, 0, 3",
    })
    void shouldSpreadSmallFramesWhenTheySaturateAQueue(
            String what, long sent, long backlogged, int classes) {
        LaneDemand demand = new LaneDemand(0);

        demand.sampleSmall(sent, backlogged, SECOND);

        assertEquals(classes, demand.classes(60 * SECOND), what);
    }
}
