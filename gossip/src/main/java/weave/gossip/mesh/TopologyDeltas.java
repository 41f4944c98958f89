package weave.gossip.mesh;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipException;
import weave.gossip.topology.Peer;
import weave.gossip.topology.PeerNews;
import weave.gossip.topology.Peers;
import weave.gossip.topology.TopologyException;
import weave.gossip.topology.UpdateResult;
import weave.gossip.wire.DeltaMessage;
import weave.gossip.wire.WireException;

/**
 * Exchanges the topology with neighbours that announce {@link #FEATURE}, too: only what has changed
 * instead of whole records, and digests instead of everything (docs/protocol/topology.md).
 */
final class TopologyDeltas implements NeighbourChannel {
    static final String CHANNEL = "topology-deltas";

    /** The key in the feature map. Its value is a list of words, {@link #FORM} the first. */
    static final String FEATURE = "WeavedTopology";

    private static final String FORM = "deltas";

    private final Peers peers;
    private final Topology topology;
    private final RecordRequests requests;

    TopologyDeltas(Peers peers, Topology topology, RecordRequests requests) {
        this.peers = peers;
        this.topology = topology;
        this.requests = requests;
    }

    /**
     * The value of the feature: that we take deltas of the topology, and the further channels on
     * which we take some.
     */
    static String announced(Set<String> further) {
        return further.isEmpty() ? FORM : FORM + " " + String.join(" ", new TreeSet<>(further));
    }

    /** The channels of ours on which a peer with these features takes deltas. */
    static Set<String> taken(Map<String, String> features, Set<String> ours) {
        Set<String> words =
                Set.copyOf(Arrays.asList(features.getOrDefault(FEATURE, "").split(" ")));
        Set<String> taken = new HashSet<>(ours);
        taken.retainAll(words);
        if (words.contains(FORM)) {
            taken.add(CHANNEL);
        }
        return Set.copyOf(taken);
    }

    @Override
    public void onGossip(GossipPeer from, byte[] data) throws GossipException {
        if (!from.takesDeltas(CHANNEL)) {
            return;
        }
        try {
            switch (DeltaMessage.decode(data, peers::isRelevant)) {
                case DeltaMessage.Digest digest -> compare(digest, from);
                case DeltaMessage.Summary summary -> answer(summary, from);
                case DeltaMessage.News news -> merge(news.news(), from);
                case DeltaMessage.Want want ->
                        say(from, DeltaData.records(peers, Set.copyOf(want.names())));
                case DeltaMessage.Records records ->
                        merged(peers.applyUpdate(records.records()), Map.of(), from);
            }
        } catch (WireException | TopologyException e) {
            throw new GossipException("topology deltas: " + e.getMessage());
        }
    }

    private void compare(DeltaMessage.Digest digest, GossipPeer from) {
        if (!digest.digest().equals(peers.digest())) {
            say(from, DeltaData.summary(peers));
        }
    }

    /**
     * Answers a summary: asks for records that are newer there, and tells those that are newer
     * here.
     */
    private void answer(DeltaMessage.Summary summary, GossipPeer from) throws TopologyException {
        Map<PeerName, Long> bases = new HashMap<>();
        for (PeerNews theirs : summary.records()) {
            peers.findRecorded(theirs.name())
                    .filter(ours -> isNewer(ours, theirs))
                    .ifPresent(ours -> bases.put(theirs.name(), theirs.version()));
        }
        if (!bases.isEmpty()) {
            say(from, DeltaData.news(peers, bases));
        }
        Set<PeerName> missed =
                summary.records().stream()
                        .map(PeerNews::name)
                        .filter(this::isMissed)
                        .collect(Collectors.toSet());
        if (!missed.isEmpty()) {
            say(from, DeltaData.wanted(peers, missed));
        }
        merge(summary.records(), from);
    }

    /**
     * Whether a known record links to an unknown peer. A held record outlives the collection of its
     * neighbours, and no later delta mentions them again.
     */
    private boolean isMissed(PeerName name) {
        return peers.findRecorded(name).isEmpty()
                && peers.recorded().stream().anyMatch(it -> it.connection(name).isPresent());
    }

    private static boolean isNewer(Peer ours, PeerNews theirs) {
        int order = Long.compareUnsigned(ours.version(), theirs.version());
        return order > 0 || order == 0 && Long.compareUnsigned(ours.uid(), theirs.uid()) > 0;
    }

    private void merge(List<PeerNews> news, GossipPeer from) throws TopologyException {
        if (news.isEmpty()) {
            return;
        }
        Map<PeerName, PeerNews> announced = new HashMap<>();
        news.forEach(item -> announced.put(item.name(), item));
        merged(peers.applyNews(news), announced, from);
    }

    /**
     * Follows a merge: passes on what was new, and asks for whole records that are needed.
     *
     * @param announced the items received, by peer
     */
    private void merged(UpdateResult result, Map<PeerName, PeerNews> announced, GossipPeer from) {
        topology.merged(result, from.remoteName());
        requests.request(result.wanted(), announced, from);
    }

    private static void say(GossipPeer to, DeltaData data) {
        to.gossip(CHANNEL, data);
    }
}
