package weave.kernel.vxlan;

/**
 * Decides from probe responses how the kernel exchanges frames with one neighbour: by the bypass,
 * by the plain kernel path, or not at all. It counts rounds instead of time, so a stall of this
 * process is not taken for loss. Used by one thread.
 */
final class PathHealth {
    /** At 10 % loss in each direction, ten probes in a row are lost once in 16 million rounds. */
    static final int MISSES_MAX = 10;

    /** A new neighbour responds only once it has a route to this host. */
    static final int FIRST_MISSES_MAX = 40;

    /** The responses in a row that a path needs before frames move to it. */
    static final int TRIALS_NEEDED = 3;

    /** The response that was recorded last in a round. */
    enum Response {
        NONE,
        /** To the probe that travels like container frames. */
        CURRENT,
        /** To the probe that tries the other path. */
        TRIAL
    }

    private boolean isPlain;
    private boolean isLost;
    private boolean hasResponded;
    private int misses;
    private int trials;

    PathHealth(boolean isPlain) {
        this.isPlain = isPlain;
    }

    /** Takes the result of a round. */
    void record(Response response) {
        boolean isProof = response == Response.CURRENT || (isPlain && response == Response.TRIAL);
        if (isProof) {
            misses = 0;
            hasResponded = true;
            isLost = isLost && response == Response.TRIAL;
        } else {
            misses = Math.min(misses + 1, FIRST_MISSES_MAX);
        }
        if (response == Response.TRIAL) {
            trials++;
        } else if (isPlain || response == Response.CURRENT || isLost) {
            trials = 0;
        }
        if (trials >= TRIALS_NEEDED && (isPlain || misses >= MISSES_MAX)) {
            isPlain = !isPlain;
            trials = 0;
            misses = 0;
        } else if (misses >= (hasResponded ? MISSES_MAX : FIRST_MISSES_MAX)) {
            isLost = true;
        }
    }

    /** Takes over the verdict of the previous connection, until a probe gets a response. */
    void assumeLost() {
        isLost = true;
        misses = MISSES_MAX;
    }

    /** Forgets all misses, because the neighbour cannot be probed at present. */
    void suspend() {
        isLost = false;
        hasResponded = false;
        misses = 0;
        trials = 0;
    }

    /** Whether frames avoid {@code DirectSending} and the {@code SteeringProgram}. */
    boolean isPlain() {
        return isPlain;
    }

    /** Whether frames do not arrive by the kernel at all. */
    boolean isLost() {
        return isLost;
    }

    /** Whether the next round also tries the other path. */
    boolean wantsTrial() {
        return isPlain || misses > 0;
    }

    /** Whether a decision is pending, so that the next round should follow quickly. */
    boolean isUndecided() {
        return trials > 0 || (misses > 0 && !isLost);
    }
}
