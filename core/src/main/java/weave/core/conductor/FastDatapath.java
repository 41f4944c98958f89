package weave.core.conductor;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import weave.core.bulk.BulkTable;
import weave.core.control.ForwardingTable;
import weave.core.fastdp.DirectChannel;
import weave.core.fastdp.DirectStatus;
import weave.core.fastdp.FrameCounts;
import weave.core.fastdp.KernelDatapath;
import weave.core.fastdp.LostPeer;
import weave.core.fastdp.ProbeListener;
import weave.core.overlay.OverlayTraffic;
import weave.core.udp.UdpAddress;

/**
 * Passes what the kernel datapath is told to a thread of its own, so that nobody else waits for the
 * kernel. May be used by any thread.
 */
public final class FastDatapath implements FastCarrier, AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.fastdp");
    private static final long STOP_SECONDS = 5;

    /** Longer than the kernel goes on with what it has been told to forget. */
    static final long GRACE_SECONDS = KernelDatapath.GRACE_SECONDS + 15;

    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(GRACE_SECONDS);

    /** Stands for the addresses of all neighbours that a predecessor of this process had. */
    static final InetAddress OF_PREDECESSOR = InetAddress.ofLiteral("255.255.255.255");

    private final KernelDatapath kernel;

    /** Neighbours that an operator has told us to forget. Used on the thread below only. */
    private final Set<Long> unexpected = new HashSet<>();

    /** When each neighbour's address was last that of a lost peer. On the same thread. */
    private final Map<InetAddress, Long> lostNanos = new HashMap<>();

    /** The addresses of dropped unexpected peers, until a neighbour has them. Same thread. */
    private final Set<InetAddress> expelled = new HashSet<>();

    /** The tasks of {@link #afterGrace} that have not run, with their addresses. Same thread. */
    private final IdentityHashMap<Runnable, InetAddress> waiting = new IdentityHashMap<>();

    private volatile Consumer<InetAddress> expelledListener = _ -> {};
    private volatile Consumer<List<LostPeer>> lostListener = _ -> {};
    private volatile List<LostPeer> lostPeers = List.of();

    private final Map<Long, NeighbourUse> uses = new ConcurrentHashMap<>();

    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().daemon().name("weave-fastdp").factory());

    /** Takes {@code kernel} over and closes it when this is closed. */
    public FastDatapath(KernelDatapath kernel, ForwardingTable routes) {
        this.kernel = kernel;
        // A task that is due in half a minute must not delay the end.
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        tell(() -> kernel.onLostPeers(this::lost));
        tell(() -> kernel.start(thread));
        routes.onPublish(snapshot -> tell(() -> kernel.routes(snapshot)));
    }

    @Override
    public String name() {
        return kernel.name();
    }

    @Override
    public boolean carriesIpv6() {
        return kernel.carriesIpv6();
    }

    @Override
    public boolean isUserSpace() {
        return false;
    }

    /** Always true, because the kernel gets a device for each port. */
    @Override
    public boolean receivesAt(int udpPort) {
        return true;
    }

    @Override
    public boolean isUsed(long peer) {
        long nowNanos = System.nanoTime();
        NeighbourUse use = uses.computeIfAbsent(peer, _ -> new NeighbourUse(nowNanos));
        if (use.isStale(nowNanos)) {
            tell(() -> use.look(kernel.traffic(peer), nowNanos));
        }
        return use.isUsed(nowNanos);
    }

    @Override
    public OverlayTraffic traffic(long peer) {
        return kernel.traffic(peer);
    }

    @Override
    public void neighbour(long peer, UdpAddress address, UdpAddress local, boolean encrypted) {
        tell(() -> {
            expelled.remove(address.inet());
            kernel.neighbour(peer, address.inet(), local.inet(), address.port(), encrypted);
        });
    }

    @Override
    public void carry(long peer, boolean carries) {
        tell(() -> kernel.carry(peer, carries));
    }

    @Override
    public void carryPastIpStack(long peer) {
        tell(() -> kernel.carryPastIpStack(peer));
    }

    @Override
    public void standBy(long peer) {
        tell(() -> kernel.standBy(peer));
    }

    @Override
    public boolean hasProbes() {
        return kernel.hasProbes();
    }

    @Override
    public void probe(long peer, ProbeListener listener) {
        tell(() -> kernel.probe(peer, listener));
    }

    @Override
    public void stopProbing(long peer) {
        tell(() -> kernel.stopProbing(peer));
    }

    @Override
    public void holdPlainPath(long peer, String reason) {
        tell(() -> kernel.holdPlainPath(peer, reason));
    }

    @Override
    public void limit(long peer, int mtu) {
        tell(() -> kernel.limit(peer, mtu));
    }

    @Override
    public boolean hasDirectRouting() {
        return kernel.hasDirectRouting();
    }

    @Override
    public void routeDirectly(long peer, DirectChannel channel) {
        tell(() -> kernel.routeDirectly(peer, channel));
    }

    @Override
    public DirectStatus directStatus(long peer) {
        return kernel.directStatus(peer);
    }

    @Override
    public Optional<BulkTable> bulkTable() {
        return kernel.bulkTable();
    }

    @Override
    public boolean hasCounts() {
        return kernel.hasCounts();
    }

    @Override
    public Optional<FrameCounts> counts(long peer) {
        return kernel.counts(peer);
    }

    @Override
    public void forget(long peer) {
        uses.remove(peer);
        tell(() -> {
            kernel.forget(peer);
            if (unexpected.contains(peer)) {
                expel(peer);
            }
        });
    }

    @Override
    public void drop(long peer) {
        tell(() -> kernel.drop(peer));
    }

    @Override
    public void expect(long peer, boolean isBack) {
        tell(() -> {
            if (isBack) {
                unexpected.remove(peer);
            } else if (unexpected.add(peer)) {
                expel(peer);
            }
        });
    }

    /** Drops a peer, and ends the grace period of the addresses that only it used. */
    private void expel(long peer) {
        Set<InetAddress> gone = new HashSet<>(kernel.addresses());
        kernel.drop(peer);
        gone.removeAll(kernel.addresses());
        expelled.addAll(gone);
        gone.forEach(expelledListener);
        List<Runnable> due =
                waiting.keySet().stream().filter(task -> gone.contains(waiting.get(task))).toList();
        due.forEach(this::runIfWaiting);
    }

    /** Sets the listener for the addresses of peers that were dropped as unexpected. */
    void onExpelled(Consumer<InetAddress> listener) {
        expelledListener = listener;
    }

    /** See {@link KernelDatapath#dropUnnamed}. */
    public void dropUnnamed() {
        tell(kernel::dropUnnamed);
    }

    @Override
    public CompletableFuture<Void> verifySenders() {
        return CompletableFuture.runAsync(kernel::verifySenders, thread);
    }

    /** Sets the listener for {@link KernelDatapath#onLostPeers}, which must not block. */
    public void onLostPeers(Consumer<List<LostPeer>> listener) {
        lostListener = listener;
    }

    /** See {@link KernelDatapath#resume}. */
    public void resume(long peer) {
        tell(() -> kernel.resume(peer));
    }

    List<LostPeer> lostPeers() {
        return lostPeers;
    }

    private void lost(List<LostPeer> peers) {
        long now = System.nanoTime();
        lostNanos.values().removeIf(nanos -> now - nanos > GRACE_NANOS);
        List<LostPeer> expected = new ArrayList<>();
        for (LostPeer peer : peers) {
            if (unexpected.contains(peer.name())) {
                expel(peer.name());
            } else {
                expected.add(peer);
                lostNanos.put(peer.ip(), now);
            }
        }
        lostPeers = List.copyOf(expected);
        lostListener.accept(lostPeers);
    }

    void learned(long mac, long peer) {
        tell(() -> kernel.learned(mac, peer));
    }

    /**
     * Runs a task when the kernel has stopped carrying what it was told to forget before this call,
     * or what a predecessor had told it. That stops on the same thread, so the order is right
     * however late the thread is.
     *
     * @param ip the neighbour's address, or {@link #OF_PREDECESSOR}; the task waits while a lost
     *     peer is probed there, and runs at once when an unexpected peer is dropped there
     */
    void afterGrace(Runnable what, InetAddress ip) {
        tell(() -> {
            if (expelled.contains(ip)) {
                what.run();
            } else {
                waiting.put(what, ip);
                runUnlessLost(what, ip, GRACE_NANOS);
            }
        });
    }

    private void runIfWaiting(Runnable what) {
        if (waiting.remove(what) != null) {
            what.run();
        }
    }

    private void runUnlessLost(Runnable what, InetAddress ip, long delayNanos) {
        Runnable check =
                () -> {
                    Long last = lostNanos.get(ip);
                    long left = last == null ? 0 : last + GRACE_NANOS - System.nanoTime();
                    if (left > 0) {
                        runUnlessLost(what, ip, left);
                    } else {
                        runIfWaiting(what);
                    }
                };
        thread.schedule(guarded(check), delayNanos, TimeUnit.NANOSECONDS);
    }

    private static Runnable guarded(Runnable what) {
        return () -> {
            try {
                what.run();
            } catch (RejectedExecutionException e) {
                // The datapath is being closed: what was to be done later will not be done.
            } catch (RuntimeException e) {
                LOG.log(Level.ERROR, "fast datapath task failed: " + e, e);
            }
        };
    }

    private void tell(Runnable what) {
        try {
            thread.execute(guarded(what));
        } catch (RejectedExecutionException e) {
            // The datapath has been closed: nothing is to be programmed any more.
        }
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            thread.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        kernel.close();
    }
}
