package weave.tools.policy.source;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.core.policy.Node;

/**
 * Finds the peer that runs on a node of the cluster. Its name is no proof, because another cluster
 * in the mesh may have a node with the same name.
 */
public final class NodePeers {
    private NodePeers() {}

    /**
     * The one peer with an address of the node; among several, the one with its name. The name
     * alone counts only if the addresses of either are unknown.
     *
     * @param nodes the cluster's
     */
    public static Optional<PeerName> find(
            String name, List<Node> nodes, Map<PeerName, Node> peers) {
        Optional<Node> node = nodes.stream().filter(one -> one.name().equals(name)).findFirst();
        if (node.isEmpty()) {
            return Optional.empty();
        }
        var addresses = node.get().addresses();
        var found =
                peers.entrySet().stream()
                        .filter(one -> !Collections.disjoint(one.getValue().addresses(), addresses))
                        .toList();
        if (found.isEmpty()) {
            found =
                    peers.entrySet().stream()
                            .filter(one ->
                                    addresses.isEmpty() || one.getValue().addresses().isEmpty())
                            .filter(one -> one.getValue().name().equals(name))
                            .toList();
        } else if (found.size() > 1) {
            found = found.stream().filter(one -> one.getValue().name().equals(name)).toList();
        }
        return found.size() == 1 ? Optional.of(found.getFirst().getKey()) : Optional.empty();
    }
}
