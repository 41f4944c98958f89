package weave.kernel.vxlan;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import weave.core.fastdp.UnattendedPeer;

/**
 * Keeps the kernel's entries of peers that forward without their daemon. Its timer runs only while
 * there are kernel-only peers. Used by one thread.
 */
final class UnattendedWatch {
    /** The first rounds follow each other quickly, because the control plane awaits the result. */
    private static final int QUICK_ROUNDS = 20;

    private static final int QUICK_MILLIS = 250;
    private static final int SLOW_MILLIS = 1_000;

    private final PeerEntries peers;
    private final PeerProber prober;
    private final KernelTasks tasks;
    private final Refusals refusals;
    private Consumer<List<UnattendedPeer>> listener = _ -> {};
    private Map<Integer, Long> names = Map.of();
    private BitSet targets = new BitSet();
    private int quickRounds;
    private boolean isScheduled;

    UnattendedWatch(PeerEntries peers, PeerProber prober, KernelTasks tasks, Refusals refusals) {
        this.peers = peers;
        this.prober = prober;
        this.tasks = tasks;
        this.refusals = refusals;
    }

    void onReport(Consumer<List<UnattendedPeer>> receiver) {
        listener = receiver;
    }

    /** Starts probing if a peer has become kernel-only. Call it after a change of the entries. */
    void update() {
        BitSet added = peers.kernelOnly();
        added.andNot(targets);
        if (!added.isEmpty()) {
            quickRounds = QUICK_ROUNDS;
            schedule();
        }
    }

    /** Stops forwarding to an unattended peer at once. */
    void cutOff(long peer) {
        names.forEach((shortId, name) -> {
            if (name == peer) {
                peers.cutOff(shortId);
            }
        });
    }

    private void schedule() {
        if (!isScheduled && tasks.isStarted()) {
            isScheduled = true;
            int delay = quickRounds > 0 ? QUICK_MILLIS : SLOW_MILLIS;
            tasks.runAfter(this::round, delay, TimeUnit.MILLISECONDS);
        }
    }

    private void round() {
        isScheduled = false;
        quickRounds = Math.max(0, quickRounds - 1);
        targets = peers.kernelOnly();
        if (!targets.isEmpty()) {
            schedule();
        }
        boolean hadAny = !names.isEmpty();
        names = prober.collect(targets, System.nanoTime());
        peers.hold(names.keySet());
        refusals.attempt("probe disconnected peers", () -> prober.probe(targets));
        if (hadAny || !names.isEmpty()) {
            listener.accept(
                    names.entrySet().stream()
                            .map(entry -> peers.describe(entry.getKey(), entry.getValue()))
                            .toList());
        }
    }
}
