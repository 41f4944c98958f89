package weave.gossip.mesh;

import java.util.List;
import weave.core.peer.PeerName;

/**
 * Which neighbour knows which of this host's passwords. It has labels, and nothing derived from a
 * password.
 *
 * @param labels of the passwords, in the order in which they are dialled with
 * @param acceptsUnencrypted whether peers without a password are admitted too
 * @param indirectPeers the number of peers in the mesh that are no neighbours
 */
public record KeyringStatus(
        List<String> labels,
        boolean acceptsUnencrypted,
        List<Neighbour> neighbours,
        int indirectPeers) {
    public KeyringStatus {
        labels = List.copyOf(labels);
        neighbours = List.copyOf(neighbours);
    }

    /**
     * One connected peer.
     *
     * @param labels of our passwords that it knows; none if the connection is unencrypted
     * @param sendsProofs whether it can prove a password without reconnecting
     * @param hybrid whether ML-KEM went into the connection's keys
     */
    public record Neighbour(
            PeerName name,
            String nickName,
            List<String> labels,
            boolean sendsProofs,
            boolean hybrid) {
        public Neighbour {
            labels = List.copyOf(labels);
        }
    }
}
