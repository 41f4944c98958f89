package weave.kernel.vxlan;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.ProbeListener;
import weave.core.overlay.OverlayTraffic;
import weave.core.peer.PeerName;
import weave.kernel.vxlan.PathHealth.Response;
import weave.kernel.vxlan.device.Refusals;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.KernelTasks;
import weave.kernel.vxlan.maps.PeerEntries;
import weave.kernel.vxlan.maps.ProbeFrame;

/**
 * Probes connected neighbours through the programs that container frames pass, and applies each
 * one's {@link PathHealth}. Used by one thread, except {@link #list}.
 */
final class PathMonitor {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    /** The time between a probe and the first check for its response. */
    private static final int RESPONSE_MILLIS = 150;

    private static final int BUSY_MILLIS = 850;
    private static final int IDLE_MILLIS = 2_850;

    /** A response counts until this many further rounds have begun. */
    private static final int ROUNDS_LATE_MAX = PathHealth.MISSES_MAX;

    private static final class Target {
        final long peer;
        final ProbeListener listener;
        final PathHealth health;

        /** Starts at random against forgery. Even for the current path, odd for a trial. */
        int token = new SecureRandom().nextInt() & ~1;

        int lastResponse;
        boolean isPending;
        OverlayTraffic traffic = OverlayTraffic.NONE;

        /** Why the frame counts rule out the bypass; empty if they do not. */
        String mismatch = "";

        /** The short id under which {@link DatapathMaps#probed} names this neighbour. */
        int listedId = ForwardingSnapshot.NO_SHORT_ID;

        Target(long peer, ProbeListener listener, boolean isPlain) {
            this.peer = peer;
            this.listener = listener;
            this.health = new PathHealth(isPlain);
        }
    }

    private final DatapathMaps maps;
    private final PeerEntries peers;
    private final KernelTasks tasks;
    private final Refusals refusals;
    private final Consumer<byte[]> sender;
    private final Map<Long, Target> targets = new HashMap<>();
    private volatile List<String> steppedDown = List.of();
    private boolean isScheduled;

    /**
     * @param sender sends a frame into the {@code OutboundProgram}, which has run when it returns
     */
    PathMonitor(
            DatapathMaps maps,
            PeerEntries peers,
            KernelTasks tasks,
            Refusals refusals,
            Consumer<byte[]> sender) {
        this.maps = maps;
        this.peers = peers;
        this.tasks = tasks;
        this.refusals = refusals;
        this.sender = sender;
    }

    void watch(long peer, ProbeListener listener) {
        forget(peer);
        Target target = new Target(peer, listener, peers.isPlain(peer));
        targets.put(peer, target);
        // Heartbeats alone would establish the new connection, and frames would be lost again.
        if (peers.entryOf(peer).filter(entry -> entry.wasLost).isPresent()) {
            target.health.assumeLost();
            listener.probesLost(true);
        }
        describe();
        schedule(RESPONSE_MILLIS, true);
    }

    void forget(long peer) {
        Target target = targets.remove(peer);
        if (target != null) {
            peers.entryOf(peer).ifPresent(entry -> entry.wasLost = target.health.isLost());
            unlist(target);
            describe();
        }
    }

    /** Without probes nothing would ever end a plain path that the neighbour has inherited. */
    void stopProbing(long peer) {
        forget(peer);
        if (peers.isPlain(peer)) {
            peers.usePlainPath(peer, false);
        }
    }

    /** See {@link weave.core.fastdp.KernelDatapath#holdPlainPath}. */
    void holdPlainPath(long peer, String reason) {
        Target target = targets.get(peer);
        if (target != null) {
            target.mismatch = reason;
            apply(target);
            describe();
        }
    }

    /** One line for each neighbour that avoids the bypass because of lost probes or frames. */
    List<String> list() {
        return steppedDown;
    }

    private void schedule(int millis, boolean probesAll) {
        if (!isScheduled && !targets.isEmpty()) {
            isScheduled = true;
            tasks.runAfter(() -> round(probesAll), millis, TimeUnit.MILLISECONDS);
        }
    }

    private void round(boolean probesAll) {
        isScheduled = false;
        boolean isBusy = false;
        try {
            for (Target target : targets.values()) {
                refusals.attempt("probe neighbours", () -> step(target, probesAll));
                isBusy |= !probesAll && isBusy(target);
            }
        } finally {
            if (targets.values().stream().anyMatch(target -> target.isPending)) {
                schedule(RESPONSE_MILLIS, false);
            } else {
                schedule(isBusy || probesAll ? BUSY_MILLIS : IDLE_MILLIS, true);
            }
        }
    }

    private void step(Target target, boolean isDue) {
        PathHealth health = target.health;
        boolean wasLost = health.isLost();
        int shortId = peers.probeIdOf(target.peer);
        boolean canProbe = shortId != ForwardingSnapshot.NO_SHORT_ID;
        listAs(target, shortId);
        if (!canProbe) {
            health.suspend();
        } else if (target.isPending || wasLost) {
            evaluate(target, shortId);
        }
        target.isPending = false;
        if (health.isLost() != wasLost) {
            target.listener.probesLost(health.isLost());
        }
        if (canProbe && (isDue || health.isUndecided())) {
            probe(target, shortId);
        }
    }

    private void evaluate(Target target, int shortId) {
        Response response = response(target, shortId);
        if (target.isPending || response != Response.NONE) {
            target.health.record(response);
        }
        apply(target);
    }

    private void apply(Target target) {
        boolean isPlain = target.health.isPlain() || !target.mismatch.isEmpty();
        if (isPlain != peers.isPlain(target.peer)) {
            peers.usePlainPath(target.peer, isPlain);
            describe();
            String name = PeerName.format(target.peer);
            String line = isPlain ? plainLine(target) : "using the bypass to " + name + " again";
            LOG.log(Level.INFO, "fast datapath: " + line);
        }
    }

    /** Has the programs respond directly to the neighbour's probes. */
    private void listAs(Target target, int shortId) {
        if (shortId != target.listedId) {
            unlist(target);
            if (shortId != ForwardingSnapshot.NO_SHORT_ID) {
                writeProbed(shortId, peers.entryOf(target.peer).orElseThrow().index);
                target.listedId = shortId;
            }
        }
    }

    private void unlist(Target target) {
        int shortId = target.listedId;
        target.listedId = ForwardingSnapshot.NO_SHORT_ID;
        if (shortId != ForwardingSnapshot.NO_SHORT_ID
                && targets.values().stream().noneMatch(other -> other.listedId == shortId)) {
            writeProbed(shortId, 0);
        }
    }

    private void writeProbed(int shortId, int index) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment key = arena.allocateFrom(JAVA_INT, shortId);
            maps.probed().update(key, arena.allocateFrom(JAVA_INT, index));
        }
    }

    /** Only the last response is recorded, so the probe by the bypass is sent last. */
    private void probe(Target target, int shortId) {
        PathHealth health = target.health;
        target.token += 2;
        if (health.wantsTrial() && !health.isPlain()) {
            sendBy(target, shortId, true, target.token + 1);
        }
        if (peers.snapshot().nextHop(target.peer) == target.peer) {
            sender.accept(ProbeFrame.request(shortId, target.token));
        } else {
            // Frames take a detour, and only a direct probe can tell when they may return.
            sendBy(target, shortId, peers.isPlain(target.peer), target.token);
        }
        if (health.isPlain()) {
            sendBy(target, shortId, false, target.token + 1);
        }
        target.isPending = true;
    }

    private void sendBy(Target target, int shortId, boolean isPlain, int token) {
        peers.prepareTrial(target.peer, isPlain);
        int path = isPlain ? ProbeFrame.PLAIN_PATH : ProbeFrame.BYPASS_PATH;
        sender.accept(ProbeFrame.request(shortId, token, path));
    }

    private Response response(Target target, int shortId) {
        ProbeResponse last = ProbeResponse.last(maps, shortId);
        int token = last.token();
        int age = target.token - (token & ~1);
        boolean isNew =
                token != target.lastResponse
                        && last.name() == target.peer
                        && Integer.compareUnsigned(age, 2 * ROUNDS_LATE_MAX) <= 0;
        target.lastResponse = token;
        if (!isNew) {
            return Response.NONE;
        }
        return (token & 1) == 0 ? Response.CURRENT : Response.TRIAL;
    }

    private boolean isBusy(Target target) {
        int shortId = peers.probeIdOf(target.peer);
        if (shortId == ForwardingSnapshot.NO_SHORT_ID) {
            return false;
        }
        OverlayTraffic before = target.traffic;
        target.traffic = peers.trafficOf(shortId);
        return target.health.isLost() || !target.traffic.equals(before);
    }

    private void describe() {
        steppedDown =
                targets.values().stream()
                        .filter(target -> peers.isPlain(target.peer))
                        .map(PathMonitor::plainLine)
                        .sorted()
                        .toList();
    }

    private static String plainLine(Target target) {
        String why = target.mismatch.isEmpty() ? "probes by the bypass are lost" : target.mismatch;
        return "plain kernel path to " + PeerName.format(target.peer) + ": " + why;
    }
}
