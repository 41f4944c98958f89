package weave.tools.kubernetes;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;

/**
 * Has threads take turns, so that what they do to each other depends on a seed alone. Whatever one
 * asks of the world is a cue; the next cue is played when all threads wait for theirs.
 */
final class SeededScheduler {
    private final Random random;
    private final List<Cue> cues = new ArrayList<>();
    private int busy;

    SeededScheduler(Random random) {
        this.random = random;
    }

    private record Cue(int actor, Runnable work, CountDownLatch isPlayed) {}

    /** Begins a thread's part; its end is to be told by {@link #leave}. */
    synchronized void enter() {
        busy++;
    }

    synchronized void leave() {
        busy--;
        notifyAll();
    }

    /** Has a thread wait until something has been done for it, on the thread of the stage. */
    void cue(int actor, Runnable work) {
        Cue cue = new Cue(actor, work, new CountDownLatch(1));
        synchronized (this) {
            cues.add(cue);
            busy--;
            notifyAll();
        }
        try {
            cue.isPlayed().await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Plays one of the cues; returns false if there is none. */
    boolean play() {
        Cue next;
        synchronized (this) {
            awaitAll();
            if (cues.isEmpty()) {
                return false;
            }
            cues.sort(Comparator.comparingInt(Cue::actor));
            next = cues.remove(random.nextInt(cues.size()));
            busy++;
        }
        next.work().run();
        next.isPlayed().countDown();
        synchronized (this) {
            awaitAll();
        }
        return true;
    }

    private void awaitAll() {
        try {
            while (busy > 0) {
                wait();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
