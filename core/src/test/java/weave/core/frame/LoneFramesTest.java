package weave.core.frame;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LoneFramesTest {
    private final LoneFrames lone = new LoneFrames();

    private void pingPong(int frames) {
        for (int i = 0; i < frames; i++) {
            lone.note(0);
            lone.note(1);
        }
        lone.note(0);
    }

    @Test
    void shouldExpectALoneFrameWhenEnoughCameInARow() {
        pingPong(LoneFrames.STREAK_MIN - 1);
        assertFalse(lone.isExpected());
        pingPong(1);
        assertTrue(lone.isExpected());
    }

    @Test
    void shouldReturnToBatchesWhenAnotherFrameFollowsAtOnce() {
        pingPong(100);
        lone.note(1);
        assertFalse(lone.isExpected());
        lone.note(1);
        lone.note(0);
        assertFalse(lone.isExpected());
    }

    @Test
    void shouldStartAgainWhenABatchArrives() {
        pingPong(LoneFrames.STREAK_MIN - 1);
        lone.note(2);
        pingPong(1);
        assertFalse(lone.isExpected());
    }
}
