package weave.core.sleeve.link;

/** A timer that is asked whether it is due; it calls nobody. */
public final class Deadline {
    /** Stands for no time at all: the timer is not set. */
    public static final long NEVER = Long.MAX_VALUE;

    private long atNanos = NEVER;

    /** The next multiple of an interval. Timers set to it coincide, so the host wakes once. */
    public static long nextMultiple(long nowNanos, long intervalNanos) {
        long nanos = nowNanos + intervalNanos;
        return nanos - Math.floorMod(nanos, intervalNanos);
    }

    public void set(long nanos) {
        atNanos = nanos;
    }

    public void clear() {
        atNanos = NEVER;
    }

    /** When the timer falls due, or {@link #NEVER}. */
    public long atNanos() {
        return atNanos;
    }

    /** Whether the timer is due; if so, it is cleared. */
    public boolean fires(long nowNanos) {
        if (nowNanos < atNanos) {
            return false;
        }
        clear();
        return true;
    }
}
