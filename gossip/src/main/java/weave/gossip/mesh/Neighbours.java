package weave.gossip.mesh;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.topology.Peers;

/** The connections that have been introduced and added, at most one to each peer. */
final class Neighbours {
    private final Map<PeerName, MeshConnection> connections = new LinkedHashMap<>();

    /** The last connection's authentication for each former neighbour, the oldest first. */
    private final LinkedHashMap<PeerName, Authentication> former = new LinkedHashMap<>();

    private final int limit;

    /**
     * @param limit the most connections; 0 for no limit
     */
    Neighbours(int limit) {
        this.limit = limit;
    }

    Optional<MeshConnection> find(PeerName name) {
        return Optional.ofNullable(connections.get(name));
    }

    /** A copy of all connections, in the order in which they were added. */
    List<MeshConnection> all() {
        return List.copyOf(connections.values());
    }

    /** Why there can be no further connection; empty if there can. */
    Optional<String> refusal() {
        return limit != 0 && connections.size() >= limit
                ? Optional.of("Connection limit reached (" + limit + ")")
                : Optional.empty();
    }

    void put(MeshConnection connection) {
        connections.put(connection.remoteName(), connection);
        former.remove(connection.remoteName());
    }

    /** Removes a connection; returns whether it was there. */
    boolean remove(MeshConnection connection) {
        if (!connections.remove(connection.remoteName(), connection)) {
            return false;
        }
        former.put(connection.remoteName(), connection.authentication());
        if (former.size() > Peers.COUNT_MAX) {
            former.pollFirstEntry();
        }
        return true;
    }

    /** The authentication of the current or the last connection to a peer. */
    Optional<Authentication> authentication(PeerName name) {
        return find(name)
                .map(MeshConnection::authentication)
                .or(() -> Optional.ofNullable(former.get(name)));
    }
}
