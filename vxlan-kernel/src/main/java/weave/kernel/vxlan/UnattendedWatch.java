package weave.kernel.vxlan;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.LostPeer;
import weave.core.fastdp.LostPeer.State;
import weave.kernel.vxlan.device.Refusals;
import weave.kernel.vxlan.maps.KernelTasks;
import weave.kernel.vxlan.maps.LostEntries;
import weave.kernel.vxlan.maps.PeerEntries;
import weave.kernel.vxlan.maps.ProbeFrame;

/**
 * Keeps the kernel's entries of peers that forward without their daemon, and goes on probing those
 * whose entries have expired. Its timer runs only while there are such peers. Used by one thread.
 *
 * <pre>
 *   kernel-only ── responds ──▶ UNATTENDED ◀─────────── resume ────────────┐
 *        │                           │ grace period                        │
 *        └──▶ SILENT ── grace ──▶ SUSPENDED ── responds ──▶ RETURNED ──────┘
 * </pre>
 */
final class UnattendedWatch {
    /** The first rounds follow each other quickly, because the control plane awaits the result. */
    private static final int QUICK_ROUNDS = 20;

    private static final int QUICK_MILLIS = 250;
    private static final int SLOW_MILLIS = 1_000;

    /** After so many rounds with none but suspended peers, these are probably dead. */
    private static final int HOPEFUL_ROUNDS = 600;

    private static final int RARE_MILLIS = 5_000;

    private final PeerEntries peers;
    private final LostEntries lost;
    private final PeerProber prober;
    private final KernelTasks tasks;
    private final Refusals refusals;
    private final IntUnaryOperator portOfDevice;
    private Consumer<List<LostPeer>> listener = _ -> {};

    /** The peers that respond without a daemon, by short id. */
    private Map<Integer, Long> names = Map.of();

    private BitSet kernelOnly = new BitSet();
    private int quickRounds;
    private int suspendedRounds;
    private boolean hasReportedAny;

    /** The delay of the round that is due; 0 if none is. */
    private int scheduledMillis;

    private int schedules;

    /**
     * @param portOfDevice the UDP port of the VXLAN device with an interface index
     */
    UnattendedWatch(
            PeerEntries peers,
            PeerProber prober,
            KernelTasks tasks,
            Refusals refusals,
            IntUnaryOperator portOfDevice) {
        this.peers = peers;
        this.lost = peers.lost();
        this.prober = prober;
        this.tasks = tasks;
        this.refusals = refusals;
        this.portOfDevice = portOfDevice;
    }

    void onReport(Consumer<List<LostPeer>> receiver) {
        listener = receiver;
    }

    /** Starts probing if a peer has become kernel-only. Call it after a change of the entries. */
    void update() {
        removeReplaced();
        BitSet added = peers.kernelOnly();
        added.andNot(kernelOnly);
        if (!added.isEmpty()) {
            quickRounds = QUICK_ROUNDS;
            schedule(QUICK_MILLIS);
        } else if (scheduledMillis == 0 && !lost.all().isEmpty()) {
            schedule(QUICK_MILLIS);
        }
    }

    void resume(long peer) {
        BitSet forwarded = peers.kernelOnly();
        lost.all()
                .forEach((shortId, entry) -> {
                    if (entry.name() == peer && stateOf(shortId, forwarded) == State.RETURNED) {
                        peers.resume(shortId);
                    }
                });
        update();
    }

    private void schedule(int millis) {
        if (tasks.isStarted() && (scheduledMillis == 0 || millis < scheduledMillis)) {
            scheduledMillis = millis;
            int own = ++schedules;
            tasks.runAfter(() -> round(own), millis, TimeUnit.MILLISECONDS);
        }
    }

    private void round(int schedule) {
        if (schedule != schedules) {
            return;
        }
        scheduledMillis = 0;
        kernelOnly = peers.kernelOnly();
        BitSet targets = (BitSet) kernelOnly.clone();
        lost.all().keySet().forEach(targets::set);
        quickRounds = Math.max(0, quickRounds - 1);
        suspendedRounds = kernelOnly.isEmpty() ? Math.min(suspendedRounds + 1, HOPEFUL_ROUNDS) : 0;
        if (!targets.isEmpty()) {
            int slow = suspendedRounds < HOPEFUL_ROUNDS ? SLOW_MILLIS : RARE_MILLIS;
            schedule(quickRounds > 0 ? QUICK_MILLIS : slow);
        }
        names = prober.collect(targets, System.nanoTime());
        Set<Integer> unattended = new HashSet<>(names.keySet());
        unattended.removeIf(shortId -> !kernelOnly.get(shortId));
        peers.hold(unattended);
        targets.stream().forEach(this::follow);
        refusals.attempt("probe disconnected peers", this::probe);
        report();
    }

    /** Adds or removes a probed peer's entry. */
    private void follow(int shortId) {
        boolean isForwarded = kernelOnly.get(shortId);
        LostEntries.Entry known = lost.get(shortId);
        long name = names.getOrDefault(shortId, peers.lastPrincipalOf(shortId));
        if (!isForwarded) {
            boolean isAnother = names.containsKey(shortId) && name != known.name();
            if (isAnother || prober.hasState(shortId, ProbeFrame.STOPPED)) {
                lost.remove(shortId);
            }
        } else if (names.containsKey(shortId) || prober.hasFallenSilent(shortId, name)) {
            int hop = peers.nextHop(shortId);
            if (known == null || known.name() != name || known.hop() != hop) {
                int port = portOfDevice.applyAsInt(peers.indexes().deviceOf(hop));
                long recorded = lost.namesOf(shortId).hopName();
                long hopName = peers.nameAt(hop).orElse(recorded == 0 ? name : recorded);
                lost.put(shortId, new LostEntries.Entry(name, hop, hopName, port));
            }
        } else if (prober.hasState(shortId, ProbeFrame.STOPPED)
                || prober.hasState(shortId, ProbeFrame.RUNNING)) {
            // Its daemon was stopped, or runs and does not connect.
            lost.remove(shortId);
        }
    }

    /** Removes the peers that have a route again, or whose short id another peer has taken. */
    private void removeReplaced() {
        ForwardingSnapshot routes = peers.snapshot();
        BitSet forwarded = peers.kernelOnly();
        lost.all()
                .forEach((shortId, entry) -> {
                    long principal = routes.principal(shortId);
                    boolean isTaken =
                            principal != ForwardingSnapshot.NONE && principal != entry.name();
                    // For a moment, others may still report a route to a neighbour that has gone.
                    boolean isBack =
                            routes.nextHop(entry.name()) != ForwardingSnapshot.NONE
                                    && !forwarded.get(shortId);
                    if (isTaken || isBack) {
                        lost.remove(shortId);
                    }
                });
    }

    private void probe() {
        prober.probe(kernelOnly);
        lost.all()
                .forEach((shortId, entry) -> {
                    if (!kernelOnly.get(shortId)) {
                        peers.indexes().prepareTrial(entry.hop());
                        prober.probeByTrial(shortId);
                    }
                });
    }

    private void report() {
        removeReplaced();
        List<LostPeer> all = new ArrayList<>();
        lost.all()
                .forEach((shortId, entry) ->
                        all.add(
                                new LostPeer(
                                        entry.name(),
                                        peers.addressUnlessConnected(entry.hop()),
                                        entry.udpPort(),
                                        stateOf(shortId, kernelOnly))));
        if (hasReportedAny || !all.isEmpty()) {
            hasReportedAny = !all.isEmpty();
            listener.accept(all);
        }
    }

    private State stateOf(int shortId, BitSet forwarded) {
        if (forwarded.get(shortId)) {
            return names.containsKey(shortId) ? State.UNATTENDED : State.SILENT;
        }
        return names.containsKey(shortId) ? State.RETURNED : State.SUSPENDED;
    }
}
