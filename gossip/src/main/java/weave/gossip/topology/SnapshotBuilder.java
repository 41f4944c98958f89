package weave.gossip.topology;

import java.util.BitSet;
import java.util.List;
import weave.core.control.ForwardingSnapshot;
import weave.core.peer.PeerName;

/**
 * Turns routes into the snapshot that the dataplane reads, which has only the tables over
 * established links.
 */
public final class SnapshotBuilder {
    private SnapshotBuilder() {}

    /**
     * Makes a snapshot.
     *
     * @param version higher than that of the previous snapshot
     * @param known the database, for the short ids; may be newer than the routes
     */
    public static ForwardingSnapshot build(long version, Routes routes, Peers known) {
        PeerName self = routes.self();
        ForwardingSnapshot.Builder builder = new ForwardingSnapshot.Builder(version, self.value());
        List<PeerName> peers = routes.recorded();
        List<long[]> broadcasts = routes.broadcasts();
        for (int i = 0; i < peers.size(); i++) {
            PeerName peer = peers.get(i);
            if (routes.exclusion().all().contains(peer)) {
                builder.exclude(peer.value());
                continue;
            }
            if (!peer.equals(self)) {
                builder.route(peer.value(), routes.nextHopAt(i).value());
            }
            if (broadcasts.get(i).length > 0) {
                builder.broadcast(peer.value(), broadcasts.get(i));
            }
        }
        for (Peer peer : known.all()) {
            if (peer.hasShortId()) {
                boolean principal = known.shortIds().isPrincipal(peer);
                builder.shortId(peer.name().value(), peer.shortId(), principal);
            }
        }
        revokedShortIds(known).stream().forEach(builder::revokeShortId);
        return builder.build();
    }

    /** Whether {@code snapshot} still has the right short ids for its peers. */
    public static boolean hasShortIdsOf(Peers known, ForwardingSnapshot snapshot) {
        for (Peer peer : known.all()) {
            long name = peer.name().value();
            int shortId = peer.hasShortId() ? peer.shortId() : ForwardingSnapshot.NO_SHORT_ID;
            boolean principal = known.shortIds().isPrincipal(peer);
            if (snapshot.shortId(name) != shortId
                    || principal != (snapshot.principal(shortId) == name)) {
                return false;
            }
        }
        return revokedShortIds(known).equals(snapshot.revokedShortIds());
    }

    private static BitSet revokedShortIds(Peers known) {
        BitSet shortIds = new BitSet();
        known.exclusion().revoked().stream()
                .flatMap(name -> known.findRecorded(name).stream())
                .filter(known.shortIds()::isPrincipal)
                .forEach(peer -> shortIds.set(peer.shortId()));
        return shortIds;
    }
}
