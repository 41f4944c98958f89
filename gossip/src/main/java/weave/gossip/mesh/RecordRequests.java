package weave.gossip.mesh;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import weave.core.peer.PeerName;
import weave.gossip.topology.PeerNews;
import weave.gossip.topology.Peers;

/**
 * Requests whole records from neighbours. Several announce the same record, but only one is asked.
 *
 * <p>While many peers join, neighbours announce different versions within milliseconds. Requests
 * for peers that frames cannot reach yet are then collected, and only the newest version is
 * fetched. The record of such a peer cannot break a route, so no failover waits for it.
 */
final class RecordRequests {
    /** How many records of unreachable peers are requested at once, before collecting starts. */
    static final int BURST = 16;

    private final Peers peers;
    private final Predicate<PeerName> isReachable;
    private final ControlLoop loop;
    private final long askAgainNanos;
    private final Delayed batch;

    /** The recent requests, the oldest first. */
    private final Map<PeerName, Request> sent = new LinkedHashMap<>();

    private Map<PeerName, Offer> collected = new HashMap<>();

    private record Request(long version, long nanos) {}

    private record Offer(long uid, long version, GossipPeer neighbour) {}

    RecordRequests(
            MeshTimes times, ControlLoop loop, Peers peers, Predicate<PeerName> isReachable) {
        this.peers = peers;
        this.isReachable = isReachable;
        this.loop = loop;
        this.askAgainNanos = times.askAgain();
        this.batch =
                new Delayed(loop, times.batchInterval(peers.self().name()), this::sendCollected);
    }

    /**
     * @param announced the items received; none for a peer that was only mentioned
     */
    void request(Set<PeerName> names, Map<PeerName, PeerNews> announced, GossipPeer from) {
        forgetExpired();
        boolean isBurst = sent.size() + names.size() > BURST;
        Set<PeerName> due = new HashSet<>();
        for (PeerName name : names) {
            PeerNews item = announced.getOrDefault(name, PeerNews.announcement(name, 0, 0));
            if (isBurst && !isReachable.test(name)) {
                collected.merge(
                        name, new Offer(item.uid(), item.version(), from), RecordRequests::newer);
                batch.request();
            } else if (register(name, item.version())) {
                due.add(name);
            }
        }
        send(from, due);
    }

    /** Collects only for {@code delayNanos} for a period. */
    void expedite(long delayNanos, long periodNanos) {
        batch.shorten(delayNanos, periodNanos);
    }

    void stop() {
        batch.cancel();
    }

    private void sendCollected() {
        forgetExpired();
        Map<GossipPeer, Set<PeerName>> due = new LinkedHashMap<>();
        collected.forEach((name, offer) -> {
            if (isMissing(name, offer) && register(name, offer.version())) {
                due.computeIfAbsent(offer.neighbour(), _ -> new HashSet<>()).add(name);
            }
        });
        collected = new HashMap<>();
        due.forEach(this::send);
    }

    /** Whether ours is still a placeholder, or older than the offer. */
    private boolean isMissing(PeerName name, Offer offer) {
        return peers.findRecorded(name)
                .filter(ours ->
                        ours.uid() == 0 || peers.isRelevant(name, offer.uid(), offer.version()))
                .isPresent();
    }

    /** Notes a request; returns false if the response to an equal one is still expected. */
    private boolean register(PeerName name, long version) {
        Request before = sent.get(name);
        if (before != null && Long.compareUnsigned(before.version(), version) >= 0) {
            return false;
        }
        sent.remove(name);
        sent.put(name, new Request(version, loop.nanoTime()));
        return true;
    }

    private void forgetExpired() {
        long now = loop.nanoTime();
        Iterator<Request> oldest = sent.values().iterator();
        while (oldest.hasNext() && now - oldest.next().nanos() >= askAgainNanos) {
            oldest.remove();
        }
    }

    private void send(GossipPeer neighbour, Set<PeerName> names) {
        if (!names.isEmpty()) {
            neighbour.gossip(TopologyDeltas.CHANNEL, DeltaData.wanted(peers, names));
        }
    }

    private static Offer newer(Offer first, Offer second) {
        return Long.compareUnsigned(second.version(), first.version()) > 0 ? second : first;
    }
}
