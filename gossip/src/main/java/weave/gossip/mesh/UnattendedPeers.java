package weave.gossip.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipSender;
import weave.gossip.topology.PeerRecord;
import weave.gossip.topology.Peers;

/**
 * The peers that have left the topology while their kernels keep forwarding. Their workloads still
 * run, so other features keep what they know of them. Used on the control loop.
 */
public final class UnattendedPeers {
    private static final Logger LOG = System.getLogger(MeshRouter.LOGGER);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** How long a lost peer's daemon has to exit, and its kernel to respond. */
    static final long PROBING_NANOS = 5 * SECOND;

    static final long ANNOUNCE_NANOS = 10 * SECOND;
    static final long HEARSAY_NANOS = 3 * ANNOUNCE_NANOS;

    private record Loss(PeerRecord peer, long atNanos) {}

    private final ControlLoop loop;
    private final Predicate<PeerName> isInTopology;
    private final Consumer<PeerName> expel;
    private final GossipSender sender;
    private final Delayed tick;
    private final List<Runnable> changeListeners = new ArrayList<>();
    private final List<Consumer<List<PeerRecord>>> releaseListeners = new ArrayList<>();

    /** Removed from the topology, and not yet reported to {@link #onReleased}. */
    private final Map<PeerName, Loss> losses = new HashMap<>();

    /** When another host last announced each peer. */
    private final Map<PeerName, Long> announced = new HashMap<>();

    private Set<PeerName> probed = Set.of();
    private Set<PeerName> current = Set.of();
    private Set<PeerName> awaited = Set.of();
    private Set<PeerName> revoked = Set.of();
    private Predicate<PeerName> isOwner = _ -> false;
    private Set<PeerName> sent = Set.of();
    private long sentNanos;
    private boolean isProbing;

    /**
     * @param expel has the overlays stop forwarding to a peer
     */
    UnattendedPeers(
            ControlLoop loop,
            Predicate<PeerName> isInTopology,
            Consumer<PeerName> expel,
            BiFunction<String, GossipChannel, GossipSender> register) {
        this.loop = loop;
        this.isInTopology = isInTopology;
        this.expel = expel;
        this.tick = new Delayed(loop, SECOND, this::update);
        this.sender =
                register.apply(
                        UnattendedChannel.NAME, new UnattendedChannel(() -> probed, this::heard));
    }

    /** Declares that this host probes lost peers. Call it before the mesh starts. */
    public void expectProbeResults() {
        isProbing = true;
    }

    /** Replaces the peers whose kernels tell this host's probes that no daemon runs. */
    public void probed(Set<PeerName> peers) {
        probed = without(peers, revoked);
        update();
    }

    /** Sets how to tell whether a peer owns address ranges. */
    public void ownersBy(Predicate<PeerName> test) {
        isOwner = test;
    }

    public boolean isOwner(PeerName peer) {
        return isOwner.test(peer);
    }

    /** Replaces the lost peers to which this host resumes forwarding if their kernels respond. */
    public void awaited(Set<PeerName> peers) {
        Set<PeerName> next = without(peers, revoked);
        if (!next.equals(awaited)) {
            awaited = next;
            List.copyOf(changeListeners).forEach(Runnable::run);
        }
    }

    /** Whether a peer is unattended, or may turn out to be when the network returns. */
    public boolean mayBeUnattended(PeerName peer) {
        return current.contains(peer) || (awaited.contains(peer) && !isInTopology.test(peer));
    }

    /** Whether any peer {@link #mayBeUnattended}. */
    public boolean mayAnyBeUnattended() {
        return !current.isEmpty() || awaited.stream().anyMatch(this::mayBeUnattended);
    }

    /** Stops forwarding to a peer until it connects again. */
    public void cutOff(PeerName peer) {
        expel.accept(peer);
        announced.remove(peer);
        awaited(without(awaited, Set.of(peer)));
        probed(without(probed, Set.of(peer)));
    }

    private static Set<PeerName> without(Set<PeerName> peers, Set<PeerName> excluded) {
        return peers.stream()
                .filter(one -> !excluded.contains(one))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The unattended peers, by this host's probes or those of another host. */
    public Set<PeerName> all() {
        return current;
    }

    /** Adds a listener for changes of {@link #all} and of the awaited peers. */
    public void onChange(Runnable listener) {
        changeListeners.add(listener);
    }

    /**
     * Adds a listener for peers that have left the topology and are not, or no longer, unattended.
     */
    public void onReleased(Consumer<List<PeerRecord>> listener) {
        releaseListeners.add(listener);
    }

    void removed(List<PeerRecord> peers) {
        long now = loop.nanoTime();
        peers.forEach(peer -> losses.put(peer.name(), new Loss(peer, now)));
        update();
    }

    /** Replaces the revoked peers. None of them is unattended, whatever probes or hosts say. */
    void exclude(Set<PeerName> peers) {
        if (!peers.equals(revoked)) {
            revoked = peers;
            awaited(awaited);
            probed(probed);
        }
    }

    void stop() {
        tick.cancel();
    }

    private void heard(Set<PeerName> peers) {
        for (PeerName peer : peers) {
            if (announced.size() < Peers.COUNT_MAX || announced.containsKey(peer)) {
                announced.put(peer, loop.nanoTime());
            }
        }
        update();
    }

    private void update() {
        long now = loop.nanoTime();
        announced.values().removeIf(atNanos -> now - atNanos > HEARSAY_NANOS);
        announced.keySet().removeIf(isInTopology.or(revoked::contains));
        losses.keySet().removeIf(isInTopology);
        setCurrent(
                Stream.concat(probed.stream(), announced.keySet().stream())
                        .filter(isInTopology.negate())
                        .collect(Collectors.toUnmodifiableSet()));
        release(now);
        announce(now);
        if (!current.isEmpty() || !losses.isEmpty()) {
            tick.request();
        }
    }

    private void setCurrent(Set<PeerName> next) {
        if (next.equals(current)) {
            return;
        }
        next.stream()
                .filter(peer -> !current.contains(peer))
                .forEach(peer ->
                        LOG.log(Level.INFO, "peer " + peer + " forwards without its daemon"));
        current = next;
        List.copyOf(changeListeners).forEach(Runnable::run);
    }

    private void release(long now) {
        List<PeerRecord> released =
                losses.values().stream()
                        .filter(loss ->
                                !isProbing
                                        || now - loss.atNanos() >= PROBING_NANOS
                                        || revoked.contains(loss.peer().name()))
                        .map(Loss::peer)
                        .filter(peer -> !current.contains(peer.name()))
                        .toList();
        if (!released.isEmpty()) {
            released.forEach(peer -> losses.remove(peer.name()));
            List.copyOf(releaseListeners).forEach(listener -> listener.accept(released));
        }
    }

    /** Skipped while another host announces the same peers, so that few hosts broadcast. */
    private void announce(long now) {
        boolean isDue = !sent.containsAll(probed) || now - sentNanos >= ANNOUNCE_NANOS;
        boolean isCovered =
                probed.stream()
                        .map(announced::get)
                        .allMatch(at -> at != null && now - at < ANNOUNCE_NANOS + 2 * SECOND);
        if (isDue && !isCovered) {
            sent = probed;
            sentNanos = now;
            sender.broadcast(new PeerList(probed));
        }
    }
}
