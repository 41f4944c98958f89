package weave.tools.cli.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeduplicationBufferTest {
    private static final int HEADER = 16;
    private static final long LATER_NANOS = 1_000_000_000;

    private final DeduplicationBuffer buffer = new DeduplicationBuffer();

    @Test
    void shouldReleaseInOrderWhenTheDelayHasEnded() {
        buffer.add(frame(1, 60), 0);
        buffer.add(frame(2, 60), 1);

        buffer.release(
                2,
                frame -> {
                    throw new AssertionError(frame);
                });

        assertEquals(List.of(1L, 2L), settled());
        assertTrue(buffer.isEmpty());
    }

    @Test
    void shouldKeepOneCopyWhenTheKernelForwardsAFrame() {
        buffer.add(frame(1, 60), 0);
        buffer.add(frame(2, 60), 0);
        buffer.add(frame(1, 60), 0);
        buffer.add(frame(1, 61), 0);

        assertEquals(List.of(1L, 2L, 1L), settled());
    }

    @Test
    void shouldDropAFrameWhenItIsUpcalled() {
        buffer.add(frame(1, 60), 0);
        buffer.add(frame(2, 70), 0);

        buffer.remove(frame(3, 60 + HEADER), HEADER);
        buffer.remove(frame(3, 90 + HEADER), HEADER);

        assertEquals(List.of(2L), settled());
    }

    private List<Long> settled() {
        List<Long> times = new ArrayList<>();
        buffer.release(LATER_NANOS, frame -> times.add(frame.nanos()));
        return times;
    }

    private static CapturedFrame frame(long nanos, int length) {
        return new CapturedFrame(nanos, 1, false, new byte[length], length);
    }
}
