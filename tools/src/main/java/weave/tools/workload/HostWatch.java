package weave.tools.workload;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import weave.linux.LinuxException;
import weave.tools.docker.DockerClient;

/**
 * Begins with what the last run left on the host, and then looks every few seconds whether it is
 * still there: the host's own addresses, and the rules of the packet filter.
 */
public final class HostWatch implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.host");

    /**
     * Well below the twelve seconds within which users expect flushed rules to be back. Where there
     * is no Docker, or none any more, it is looked for as often.
     */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Exposures exposures;
    private final Attacher attacher;
    private final Optional<DockerWatch> docker;
    private final CountDownLatch restored = new CountDownLatch(1);
    private final CountDownLatch noted = new CountDownLatch(1);
    private final List<Thread> threads;

    private HostWatch(Exposures exposures, Attacher attacher, Optional<DockerWatch> docker) {
        this.exposures = exposures;
        this.attacher = attacher;
        this.docker = docker;
        this.threads =
                List.of(
                        Thread.ofVirtual().name("weaved-host-watch").unstarted(this::watch),
                        Thread.ofVirtual().name("weaved-containers").unstarted(this::attend),
                        Thread.ofVirtual().name("weaved-exposures").unstarted(this::reexpose));
    }

    /**
     * Begins.
     *
     * @param docker {@code null} if there is none to ask
     */
    public static HostWatch start(
            Exposures exposures, Attacher attacher, Attendance attendance, DockerClient docker) {
        Optional<DockerWatch> events =
                Optional.ofNullable(docker).map(client -> new DockerWatch(client, attendance));
        HostWatch watch = new HostWatch(exposures, attacher, events);
        watch.threads.forEach(Thread::start);
        return watch;
    }

    /**
     * Waits until the running containers are known under their idents. Their addresses are safe
     * before that: the allocator starts with the host's inventory.
     */
    public void awaitNoted(Duration atMost) {
        try {
            if (!noted.await(atMost.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.log(Level.WARNING, "containers that run are still being taken note of");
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

    /** Takes note of who is there. Then hears of who is no more. */
    private void attend() {
        guarded(attacher::restore);
        guarded(exposures::reclaim);
        guarded(attacher::reclaim);
        noted.countDown();
        try {
            while (docker.isPresent()) {
                guarded(docker.get()::follow);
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
