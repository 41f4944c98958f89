package weave.core.engine;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.agrona.concurrent.IdleStrategy;
import weave.core.frame.LoneFrames;
import weave.linux.call.CallState;
import weave.linux.call.Pollfd;
import weave.linux.call.Polling;

/**
 * Looks for work a few more times, then sleeps in {@code poll(2)} until a descriptor is readable,
 * the doorbell rings or the time is up. So an idle daemon uses no CPU, and a busy one makes no
 * system call for this. Who has slept for long was woken for something small, such as a heartbeat,
 * and sleeps again without looking for more.
 */
public final class PollIdleStrategy implements IdleStrategy, AutoCloseable {
    private static final long LONG_SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Arena arena = Arena.ofShared();
    private final MemorySegment pollfds;
    private final int count;
    private final CallState state = new CallState();
    private final Doorbell doorbell;
    private final int spins;
    private final IntSupplier timeoutMillis;

    /** The first descriptors beside the doorbell, which may be another agent's to wake up for. */
    private final int[] lent;

    private final BooleanSupplier hasLent;
    private final Patience patience = new Patience(System.nanoTime());
    private final LoneFrames lone = new LoneFrames();
    private int idled;

    /** Whether the doorbell was told that we are about to sleep. */
    private boolean isLying;

    /** Whether there was little to do lately. */
    private boolean isQuiet;

    /**
     * @param spins how many times to look again before sleeping
     * @param timeoutMillis says each time how long to sleep at most
     * @param fds what to wake up for beside the doorbell
     */
    public PollIdleStrategy(Doorbell doorbell, int spins, IntSupplier timeoutMillis, int... fds) {
        this(doorbell, spins, timeoutMillis, () -> true, new int[0], fds);
    }

    /**
     * The same for an agent that does the work of some descriptors at times only.
     *
     * @param hasLent says before each sleep whether to wake up for {@code lent}; when that becomes
     *     true during a sleep, the doorbell must ring
     */
    public PollIdleStrategy(
            Doorbell doorbell,
            int spins,
            IntSupplier timeoutMillis,
            BooleanSupplier hasLent,
            int[] lent,
            int... fds) {
        this.doorbell = doorbell;
        this.spins = spins;
        this.timeoutMillis = timeoutMillis;
        this.hasLent = hasLent;
        this.lent = lent.clone();
        count = 1 + lent.length + fds.length;
        pollfds = arena.allocate(Pollfd.SIZE * count, Long.BYTES);
        Pollfd.set(pollfds, 0, doorbell.fd(), Pollfd.POLLIN);
        for (int i = 0; i < lent.length; i++) {
            Pollfd.set(pollfds, (i + 1) * Pollfd.SIZE, lent[i], Pollfd.POLLIN);
        }
        for (int i = 0; i < fds.length; i++) {
            int index = 1 + lent.length + i;
            Pollfd.set(pollfds, index * Pollfd.SIZE, fds[i], Pollfd.POLLIN);
        }
    }

    @Override
    public void idle(int workCount) {
        if (workCount > 0 && !(isQuiet && idled == 0)) {
            isQuiet = false;
            patience.worked(System.nanoTime());
            reset();
            if (workCount == 1 && lone.isExpected()) {
                // The frame has just woken its receiver, which may be waiting for this CPU.
                looksOn();
            }
        } else if (isQuiet || !looksOn()) {
            idle();
        }
        lone.note(workCount);
    }

    /** Lets others go first, if work is likely to come sooner than we could be woken. */
    private boolean looksOn() {
        long nowNanos = System.nanoTime();
        if (!patience.lasts(nowNanos)) {
            return false;
        }
        Thread.yield();
        long laterNanos = System.nanoTime();
        patience.yielded(laterNanos - nowNanos, laterNanos);
        return true;
    }

    @Override
    public void idle() {
        idled++;
        int looks = isQuiet ? 0 : spins;
        if (idled <= looks) {
            Thread.onSpinWait();
        } else if (idled == looks + 1) {
            isLying = true;
            doorbell.lieDown();
        } else {
            sleep();
            idled = 0;
        }
    }

    private void sleep() {
        boolean wakesForLent = hasLent.getAsBoolean();
        for (int i = 0; i < lent.length; i++) {
            // The kernel passes over what is negative.
            Pollfd.fd(pollfds, (i + 1) * Pollfd.SIZE, wakesForLent ? lent[i] : ~lent[i]);
        }
        int millis = timeoutMillis.getAsInt();
        long beganNanos = System.nanoTime();
        doorbell.wakesAt(beganNanos + TimeUnit.MILLISECONDS.toNanos(millis));
        Polling.poll(state, pollfds.address(), count, millis);
        doorbell.getUp(state, Pollfd.revents(pollfds, 0) != 0);
        isLying = false;
        isQuiet = System.nanoTime() - beganNanos > LONG_SLEEP_NANOS;
    }

    @Override
    public void reset() {
        if (isLying) {
            doorbell.getUp(state, false);
            isLying = false;
        }
        idled = 0;
    }

    @Override
    public String alias() {
        return "poll";
    }

    @Override
    public void close() {
        arena.close();
    }
}
