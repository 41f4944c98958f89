package weave.gossip.query;

import weave.core.peer.PeerName;
import weave.gossip.topology.Peer;

/** A peer that is queried. A restart gives it another {@code uid}. */
record Recipient(PeerName name, long uid, String nickname) {
    static Recipient of(Peer peer) {
        return new Recipient(peer.name(), peer.uid(), peer.nickName());
    }
}
