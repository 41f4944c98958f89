package weave.tools.kubernetes;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Which of the nodes this host is. */
public final class OwnNode {
    private OwnNode() {}

    /**
     * Finds it by its name, or else by the addresses that this host has now.
     *
     * @param name as the cluster has it, if somebody said so
     */
    public static Optional<ClusterNode> in(
            Map<String, ClusterNode> nodes, Optional<String> name, Set<String> ownAddresses) {
        Optional<ClusterNode> named = name.map(nodes::get);
        return named.isPresent()
                ? named
                : nodes.values().stream()
                        .filter(node -> node.addresses().stream().anyMatch(ownAddresses::contains))
                        .findFirst();
    }

    /** The address of each other node at which it is best reached. */
    public static List<String> others(
            Map<String, ClusterNode> nodes, Optional<ClusterNode> own, Set<String> ownAddresses) {
        return nodes.values().stream()
                .filter(node -> own.isEmpty() || !node.name().equals(own.get().name()))
                .flatMap(node -> node.addresses().stream().limit(1))
                .filter(address -> !ownAddresses.contains(address))
                .toList();
    }

    /** The addresses of this host. */
    public static Set<String> addresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(InetAddress::getHostAddress)
                    .collect(Collectors.toSet());
        } catch (SocketException _) {
            return new HashSet<>();
        }
    }
}
