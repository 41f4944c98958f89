package weave.gossip.topology;

import java.util.Collection;

/**
 * Stands in few bytes for all records that a peer has, and their versions. Peers with the same
 * records have the same digest.
 *
 * @param count the number of records
 * @param hash the hash of their names, incarnations and versions
 */
public record PeersDigest(int count, long hash) {
    static PeersDigest of(Collection<Peer> peers) {
        long hash = 0;
        for (Peer peer : peers) {
            // A sum, because the order must not matter.
            hash += Mixing.mix(Mixing.mix(peer.name().value(), peer.uid()), peer.version());
        }
        return new PeersDigest(peers.size(), hash);
    }
}
