package weave.tools.workload;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import weave.linux.LinuxException;

/**
 * Begins with what the last run left on the host, and then looks every few seconds whether it is
 * still there: the host's own addresses, the iptables rules, and the ports of workloads.
 */
final class HostWatch implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.host");

    /** Well below the twelve seconds within which users expect flushed rules to be back. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Exposures exposures;
    private final Attacher attacher;
    private final WorkloadRegistry registry;
    private final Runnable followRuntime;
    private final CountDownLatch restored = new CountDownLatch(1);
    private final CountDownLatch noted = new CountDownLatch(1);
    private final List<Thread> threads;

    /**
     * @param followRuntime called once the attachments of the last run are known
     */
    HostWatch(
            Exposures exposures,
            Attacher attacher,
            WorkloadRegistry registry,
            Runnable followRuntime) {
        this.exposures = exposures;
        this.attacher = attacher;
        this.registry = registry;
        this.followRuntime = followRuntime;
        this.threads =
                List.of(
                        Thread.ofVirtual().name("weaved-host-watch").unstarted(this::watch),
                        Thread.ofVirtual().name("weaved-containers").unstarted(this::attend),
                        Thread.ofVirtual().name("weaved-exposures").unstarted(this::reexpose));
    }

    void start() {
        threads.forEach(Thread::start);
    }

    /**
     * Waits until the running containers are known under their idents. Their addresses are safe
     * before that: the allocator starts with the host's inventory.
     */
    void awaitNoted(Duration atMost) {
        try {
            if (!noted.await(atMost.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.log(Level.WARNING, "still identifying the running containers; continuing");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void watch() {
        try {
            guarded(exposures::restore);
            restored.countDown();
            while (true) {
                sleepUntilNext();
                guarded(exposures::look);
                guarded(attacher::look);
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    /** Puts saved addresses back on the bridge, once it is sure that no other host has them. */
    private void reexpose() {
        try {
            restored.await();
            noted.await();
            guarded(exposures::reexpose);
            while (exposures.hasWithheld()) {
                sleepUntilNext();
                guarded(exposures::reexpose);
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    /** Has a thread of its own, because identifying a container may wait for Docker. */
    private void attend() {
        guarded(attacher::restore);
        guarded(exposures::reclaim);
        guarded(attacher::reclaim);
        noted.countDown();
        followRuntime.run();
        try {
            while (true) {
                guarded(registry::scanPorts);
                sleepUntilNext();
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    /** Both threads look at the same moments, so that the host wakes once for them. */
    private static void sleepUntilNext() throws InterruptedException {
        long interval = INTERVAL.toNanos();
        Thread.sleep(Duration.ofNanos(interval - Math.floorMod(System.nanoTime(), interval)));
    }

    /** A bug costs one look, not the watch. */
    private static void guarded(Runnable work) {
        try {
            work.run();
        } catch (AttachException | LinuxException refused) {
            boolean isEnding = Thread.currentThread().isInterrupted();
            LOG.log(isEnding ? Level.DEBUG : Level.WARNING, refused.getMessage());
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "looking after the host failed", bug);
        }
    }

    /** Ends the threads, and waits for what they are about. */
    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
