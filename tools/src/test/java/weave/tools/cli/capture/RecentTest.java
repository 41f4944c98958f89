package weave.tools.cli.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentTest {
    private static final int HEADER = 16;
    private static final long LATER_NANOS = 1_000_000_000;

    private final Recent recent = new Recent();

    @Test
    void shouldHandOverInOrderWhenTheMomentIsOver() {
        recent.add(frame(1, 60), 0);
        recent.add(frame(2, 60), 1);

        recent.settle(
                2,
                frame -> {
                    throw new AssertionError(frame);
                });

        assertEquals(List.of(1L, 2L), settled());
        assertTrue(recent.isEmpty());
    }

    @Test
    void shouldTakeOneOnceWhenTheKernelPassesItOn() {
        recent.add(frame(1, 60), 0);
        recent.add(frame(2, 60), 0);
        recent.add(frame(1, 60), 0);
        recent.add(frame(1, 61), 0);

        assertEquals(List.of(1L, 2L, 1L), settled());
    }

    @Test
    void shouldForgetOneThatTheDaemonIsHanded() {
        recent.add(frame(1, 60), 0);
        recent.add(frame(2, 70), 0);

        recent.remove(frame(3, 60 + HEADER), HEADER);
        recent.remove(frame(3, 90 + HEADER), HEADER);

        assertEquals(List.of(2L), settled());
    }

    private List<Long> settled() {
        List<Long> times = new ArrayList<>();
        recent.settle(LATER_NANOS, frame -> times.add(frame.nanos()));
        return times;
    }

    private static Frame frame(long nanos, int length) {
        return new Frame(nanos, 1, false, new byte[length], length);
    }
}
