package weave.tools.flows.directory;

import java.util.Map;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.topology.Peer;
import weave.gossip.topology.Peers;
import weave.tools.workload.registry.WorkloadListener;

/** The nicknames of the peers that announce workloads, readable on any thread. */
final class Nicknames implements WorkloadListener {
    private final Peers peers;
    private volatile Map<PeerName, String> byPeer;

    /**
     * @param peers of a mesh that has not started yet
     */
    Nicknames(Peers peers) {
        this.peers = peers;
        this.byPeer = copy(peers);
    }

    @Override
    public void remoteChanged() {
        byPeer = copy(peers);
    }

    private static Map<PeerName, String> copy(Peers peers) {
        return peers.all().stream().collect(Collectors.toMap(Peer::name, Peer::nickName));
    }

    /** The peer's name if it has no nickname. */
    String of(PeerName peer) {
        String nickname = byPeer.getOrDefault(peer, "");
        return nickname.isEmpty() ? peer.toString() : nickname;
    }
}
