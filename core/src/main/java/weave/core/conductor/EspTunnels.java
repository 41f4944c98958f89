package weave.core.conductor;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import weave.core.fastdp.EspKernel;
import weave.core.fastdp.LostPeer;
import weave.core.overlay.EspKeys;
import weave.core.overlay.OverlayException;
import weave.core.peer.PeerName;

/**
 * The encryption of all fast datapaths. It works on a thread of its own, so that nobody else waits
 * for the kernel. May be used by any thread.
 */
public final class EspTunnels implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.fastdp");
    private static final long STOP_SECONDS = 5;

    /**
     * The shortest time between renewals of a key: in less, one would begin before the last is
     * over.
     */
    public static final Duration RENEWAL_MIN = Duration.ofSeconds(10);

    static final long LOOK_SECONDS = 5;
    private static final long CHECK_SECONDS_MAX = 10;
    private static final long CHECKS_PER_RENEWAL = 5;

    private final EspKernel kernel;
    private final EspKeys keys;
    private final PeerName self;
    private final long renewalSeconds;
    private final BiConsumer<Runnable, InetAddress> afterGrace;
    private final ScheduledExecutorService thread;
    private volatile Supplier<List<LostPeer>> lostPeers = List::of;

    /**
     * Takes {@code kernel} over and closes it when this is closed.
     *
     * @param renewal how old a key may get, {@link #RENEWAL_MIN} or more
     * @param datapath carries the frames that are encrypted
     */
    public EspTunnels(
            EspKernel kernel,
            EspKeys keys,
            PeerName self,
            Duration renewal,
            FastDatapath datapath) {
        this(
                kernel,
                keys,
                self,
                renewal,
                datapath::afterGrace,
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("weave-esp").factory()));
        lostPeers = datapath::lostPeers;
        datapath.onExpelled(ip -> tell(() -> kernel.dropPredecessor(ip)));
    }

    /**
     * @param afterGrace runs a task when the kernel has stopped carrying what it was told to forget
     * @param thread runs all the work, one task after the other
     */
    EspTunnels(
            EspKernel kernel,
            EspKeys keys,
            PeerName self,
            Duration renewal,
            BiConsumer<Runnable, InetAddress> afterGrace,
            ScheduledExecutorService thread) {
        this.kernel = kernel;
        this.keys = keys;
        this.self = self;
        this.renewalSeconds = renewal.toSeconds();
        this.afterGrace = afterGrace;
        this.thread = thread;
        if (kernel.trouble().isEmpty()) {
            afterGrace(this::dropPredecessors, FastDatapath.OF_PREDECESSOR);
            thread.scheduleWithFixedDelay(
                    guarded(kernel::look), LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** The keys of lost peers stay for as long as those are probed. */
    private void dropPredecessors() {
        for (LostPeer peer : lostPeers.get()) {
            if (peer.ip() != null) {
                kernel.adopt(peer.ip(), peer.udpPort())
                        .forEach(path -> afterGrace(() -> kernel.close(path), path.remoteIp()));
            }
        }
        kernel.dropPredecessors();
    }

    /**
     * @throws OverlayException if nothing can be encrypted here
     */
    void check() throws OverlayException {
        if (!kernel.trouble().isEmpty()) {
            throw new OverlayException(kernel.trouble());
        }
    }

    boolean isWorking() {
        return kernel.trouble().isEmpty();
    }

    long renewalSeconds() {
        return renewalSeconds;
    }

    /**
     * Seconds between two checks of the keys; a former key is kept for one such time, for packets
     * that are still on their way.
     */
    long checkSeconds() {
        return Math.clamp(renewalSeconds / CHECKS_PER_RENEWAL, 1, CHECK_SECONDS_MAX);
    }

    EspKernel kernel() {
        return kernel;
    }

    EspKeys keys() {
        return keys;
    }

    PeerName self() {
        return self;
    }

    void tell(Runnable what) {
        try {
            thread.execute(guarded(what));
        } catch (RejectedExecutionException e) {
            // The tunnels have been closed: nothing is to be encrypted any more.
        }
    }

    /**
     * Runs a task on the thread of the tunnels when the kernel has stopped carrying what it was
     * told to forget before this call; see {@link FastDatapath#afterGrace}.
     */
    void afterGrace(Runnable what, InetAddress ip) {
        afterGrace.accept(() -> tell(what), ip);
    }

    void later(Runnable what, long seconds) {
        try {
            thread.schedule(guarded(what), seconds, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            // The tunnels have been closed: what is in the kernel stays.
        }
    }

    private static Runnable guarded(Runnable what) {
        return () -> {
            try {
                what.run();
            } catch (RuntimeException e) {
                LOG.log(Level.ERROR, "encryption of the fast datapath: " + e, e);
            }
        };
    }

    @Override
    public void close() {
        thread.shutdownNow();
        try {
            thread.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        kernel.close();
    }
}
