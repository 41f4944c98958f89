package weave.core.frame;

/**
 * Recognises request-response traffic: frames that arrive one at a time, with an empty poll between
 * any two. A reader then passes a frame on at once instead of polling for a second one, which would
 * only add the latency of a system call. Any burst restores full batches. Used by one thread.
 */
public final class LoneFrames {
    /** Bulk traffic rarely has so many lone frames in a row. */
    static final int STREAK_MIN = 16;

    private int streak;
    private boolean wasEmpty;

    /** Notes how many frames a poll has found. */
    public void note(int count) {
        if (count > 0) {
            streak = count == 1 && wasEmpty ? Math.min(streak + 1, STREAK_MIN) : 0;
        }
        wasEmpty = count <= 0;
    }

    /** Whether a frame that the next poll finds is probably alone. */
    public boolean isExpected() {
        return wasEmpty && streak == STREAK_MIN;
    }
}
