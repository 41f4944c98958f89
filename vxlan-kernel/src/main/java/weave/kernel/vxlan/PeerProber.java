package weave.kernel.vxlan;

import java.security.SecureRandom;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.KernelDatapath;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.ProbeFrame;

/**
 * Probes the peers that the daemon has no route to, and finds those whose kernel forwards without a
 * daemon. Used by one thread.
 */
final class PeerProber {
    /** A peer stays unattended for this long after its last response that said so. */
    private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(KernelDatapath.GRACE_SECONDS);

    /** A response counts until this many further requests have been sent. */
    private static final int ROUNDS_LATE_MAX = 8;

    private record Sighting(long name, long atNanos) {}

    private final DatapathMaps maps;
    private final long self;
    private final Consumer<byte[]> sender;
    private final Map<Integer, Sighting> unattended = new HashMap<>();
    private final Map<Integer, Integer> lastTokens = new HashMap<>();

    /** The state in the last response from each probed short id. */
    private final Map<Integer, Integer> states = new HashMap<>();

    /** For how many rounds each has been probed, up to a limit. */
    private final Map<Integer, Integer> rounds = new HashMap<>();

    /** Starts at random, so that a host off the path cannot forge a response. */
    private int token = new SecureRandom().nextInt();

    /**
     * @param sender sends a frame into the {@code OutboundProgram}
     */
    PeerProber(DatapathMaps maps, long self, Consumer<byte[]> sender) {
        this.maps = maps;
        this.self = self;
        this.sender = sender;
    }

    /**
     * Reads the responses so far.
     *
     * @param targets the short ids of the peers that are probed
     * @return the names of the unattended ones, by short id
     */
    Map<Integer, Long> collect(BitSet targets, long nowNanos) {
        unattended.keySet().removeIf(shortId -> !targets.get(shortId));
        states.keySet().removeIf(shortId -> !targets.get(shortId));
        rounds.keySet().removeIf(shortId -> !targets.get(shortId));
        for (int shortId : targets.stream().toArray()) {
            rounds.merge(shortId, 1, (before, one) -> Math.min(before + one, ROUNDS_LATE_MAX + 1));
            ProbeResponse response = ProbeResponse.last(maps, shortId);
            if (isNew(shortId, response.token())) {
                accept(shortId, response, nowNanos);
            }
        }
        unattended.values().removeIf(sighting -> nowNanos - sighting.atNanos() > HOLD_NANOS);
        Map<Integer, Long> names = new HashMap<>();
        unattended.forEach((shortId, sighting) -> names.put(shortId, sighting.name()));
        return names;
    }

    private boolean isNew(int shortId, int echoed) {
        Integer before = lastTokens.put(shortId, echoed);
        return Integer.compareUnsigned(token - echoed, ROUNDS_LATE_MAX) <= 0
                && (before == null || before != echoed);
    }

    private void accept(int shortId, ProbeResponse response, long nowNanos) {
        states.put(shortId, response.state());
        long name = response.name();
        boolean isName = name != ForwardingSnapshot.NONE && name >>> 48 == 0 && name != self;
        if (response.state() == ProbeFrame.UNATTENDED && isName) {
            unattended.put(shortId, new Sighting(name, nowNanos));
        }
    }

    /** Whether the last response since probing began had this state. */
    boolean hasState(int shortId, int state) {
        return states.getOrDefault(shortId, -1) == state;
    }

    /** Whether a peer that once responded to probes has not done so since this probing began. */
    boolean hasFallenSilent(int shortId, long name) {
        return rounds.getOrDefault(shortId, 0) > ROUNDS_LATE_MAX
                && !states.containsKey(shortId)
                && name != ForwardingSnapshot.NONE
                && ProbeResponse.last(maps, shortId).name() == name;
    }

    /** Begins a round, and sends a request to each of the peers with these short ids. */
    void probe(BitSet targets) {
        token++;
        targets.stream().forEach(shortId -> sender.accept(ProbeFrame.request(shortId, token)));
    }

    /** Sends a further request of this round by the trial entry, for a peer without a route. */
    void probeByTrial(int shortId) {
        sender.accept(ProbeFrame.request(shortId, token, ProbeFrame.PLAIN_PATH));
    }
}
