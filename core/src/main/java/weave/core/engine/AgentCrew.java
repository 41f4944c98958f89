package weave.core.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import weave.core.overlay.Crew;
import weave.linux.call.CallState;

/**
 * One agent and those who help it. All of them take the next piece until none is left, so the agent
 * never waits for a helper that sleeps or has other work, only for pieces that have been begun.
 *
 * <pre>
 *   state:  | batch (32) | pieces (16) | taken (16) |      changed by compare-and-set
 * </pre>
 *
 * <p>A helper that comes late finds another batch in the state, and takes nothing of the old one.
 */
final class AgentCrew implements Crew {
    private static final int FIELD_BITS = 16;
    private static final int FIELD_MAX = (1 << FIELD_BITS) - 1;

    /** How often to look for the end of what helpers have begun before letting others go first. */
    private static final int SPINS = 1000;

    private static final VarHandle STATE = field("state", long.class);
    private static final VarHandle DONE = field("done", int.class);

    private final Doorbell[] helpers;
    private final CallState callState;
    private Work work;
    private int batch;

    /**
     * What a piece has thrown; {@code null} as long as there is no bug. Published with {@link
     * #done}.
     */
    private Throwable bug;

    @SuppressWarnings("unused") // used through STATE
    private long state;

    @SuppressWarnings("unused") // used through DONE
    private int done;

    /**
     * @param helpers wake those who help
     * @param callState the agent's own
     */
    AgentCrew(Doorbell[] helpers, CallState callState) {
        this.helpers = helpers;
        this.callState = callState;
    }

    @Override
    public void share(Work shared, int pieces) {
        assert pieces <= FIELD_MAX : pieces;
        work = shared;
        DONE.setOpaque(this, 0);
        batch++;
        STATE.setRelease(this, (long) batch << 2 * FIELD_BITS | (long) pieces << FIELD_BITS);
        for (int i = 0; i < helpers.length && i < pieces - 1; i++) {
            helpers[i].ring(callState);
        }
        help(0);
        for (int spins = 0; (int) DONE.getAcquire(this) < pieces; spins++) {
            if (spins < SPINS) {
                Thread.onSpinWait();
            } else {
                Thread.yield();
            }
        }
        Throwable found = bug;
        if (found != null) {
            bug = null;
            throw new IllegalStateException(
                    "a task shared between dataplane threads failed", found);
        }
    }

    /** Does pieces until none is left; returns how many. */
    int help(int thread) {
        int helped = 0;
        while (true) {
            long now = (long) STATE.getAcquire(this);
            int taken = (int) now & FIELD_MAX;
            if (taken == ((int) now >>> FIELD_BITS)) {
                return helped;
            }
            // Read before the piece is taken: until then nobody can begin another batch.
            Work present = work;
            if (STATE.compareAndSet(this, now, now + 1)) {
                doPiece(present, thread, taken);
                helped++;
            }
        }
    }

    private void doPiece(Work present, int thread, int number) {
        try {
            present.piece(thread, number);
        } catch (RuntimeException | Error found) {
            // Told when all is done: the others go on.
            bug = found;
        } finally {
            DONE.getAndAddRelease(this, 1);
        }
    }

    private static VarHandle field(String name, Class<?> type) {
        try {
            return MethodHandles.lookup().findVarHandle(AgentCrew.class, name, type);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }
}
