package weave.kernel.vxlan;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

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
     * @param sender sends a frame into the {@link OutboundProgram}, which has run when it returns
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
        targets.put(peer, new Target(peer, listener, peers.isPlain(peer)));
        describe();
        schedule(RESPONSE_MILLIS, true);
    }

    void forget(long peer) {
        targets.remove(peer);
        describe();
    }

    /** One line for each neighbour that does not use the bypass because of lost probes. */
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
        boolean isPlain = target.health.isPlain();
        if (isPlain != peers.isPlain(target.peer)) {
            peers.usePlainPath(target.peer, isPlain);
            describe();
            String name = PeerName.format(target.peer);
            String line =
                    isPlain ? plainLine(target.peer) : "the bypass to " + name + " works again";
            LOG.log(Level.INFO, "fast datapath: " + line);
        }
    }

    /** Only the last response is recorded, so the probe by the bypass is sent last. */
    private void probe(Target target, int shortId) {
        PathHealth health = target.health;
        target.token += 2;
        if (health.wantsTrial() && !health.isPlain()) {
            sendTrial(target, shortId, ProbeFrame.PLAIN_PATH);
        }
        sender.accept(ProbeFrame.request(shortId, target.token));
        if (health.isPlain()) {
            sendTrial(target, shortId, ProbeFrame.BYPASS_PATH);
        }
        target.isPending = true;
    }

    private void sendTrial(Target target, int shortId, int path) {
        peers.prepareTrial(target.peer, path == ProbeFrame.PLAIN_PATH);
        sender.accept(ProbeFrame.request(shortId, target.token + 1, path));
    }

    private Response response(Target target, int shortId) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(DatapathMaps.PROBE_LENGTH, Long.BYTES);
            maps.probes().lookup(arena.allocateFrom(JAVA_INT, shortId), entry);
            int token = entry.get(JAVA_INT, DatapathMaps.PROBE_TOKEN);
            boolean isNew =
                    token != target.lastResponse
                            && entry.get(JAVA_LONG, DatapathMaps.PROBE_NAME) == target.peer
                            && Integer.compareUnsigned(
                                            target.token - (token & ~1), 2 * ROUNDS_LATE_MAX)
                                    <= 0;
            target.lastResponse = token;
            if (!isNew) {
                return Response.NONE;
            }
            return (token & 1) == 0 ? Response.CURRENT : Response.TRIAL;
        }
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
                targets.keySet().stream()
                        .filter(peers::isPlain)
                        .sorted()
                        .map(PathMonitor::plainLine)
                        .toList();
    }

    private static String plainLine(long peer) {
        return "plain kernel path to " + PeerName.format(peer) + ": probes by the bypass are lost";
    }
}
