package weave.tools.policy.report;

import java.util.List;
import java.util.Optional;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Network;
import weave.core.policy.Node;
import weave.core.policy.Service;
import weave.core.policy.Service.Backend;

/**
 * The path of a client's connection through a frontend: the node that translates it, the backends
 * that it can get, and the source address that they see.
 *
 * @param entry the node that translates it; empty if that is a remote container's unknown node
 * @param isAtClient whether the client runs on that node
 */
record ServicePath(
        ConnectionEnd client,
        ConnectionEnd frontend,
        Service service,
        Optional<Node> entry,
        boolean isAtClient,
        PolicyState.Enforced enforced) {

    /** A client outside the cluster enters at the node that has the address, or else here. */
    static ServicePath of(
            ConnectionEnd client,
            ConnectionEnd frontend,
            Service service,
            PolicyState.Enforced enforced) {
        Network network = enforced.network();
        Optional<Node> home = client.isLocalContainer() ? network.localNode() : client.node();
        boolean isInside = client.isContainer() || client.node().isPresent();
        if (isInside && service.kind() != Service.Kind.NODE_PORT) {
            return new ServicePath(client, frontend, service, home, true, enforced);
        }
        Optional<Node> entry = frontend.node().or(network::localNode);
        // Packets to an address of this node that is behind NAT leave it and come back.
        boolean isBehindNat =
                frontend.isLocalNode()
                        && !network.frontendsAt(frontend.address()).contains(service);
        boolean isAtClient = isInside && entry.equals(home) && !isBehindNat;
        return new ServicePath(client, frontend, service, entry, isAtClient, enforced);
    }

    /** Whether the entry node sees a container's own address, which kube-proxy recognises. */
    private boolean isFromContainer() {
        return client.isContainer() && (isAtClient || isToBridge());
    }

    private boolean isToBridge() {
        return entry.filter(node -> node.bridgeAddresses().contains(frontend.address()))
                .isPresent();
    }

    /** The backends that receive new connections. */
    List<Backend> backends() {
        boolean isRestricted =
                service.isNodeLocal()
                        && (service.kind() == Service.Kind.CLUSTER_IP
                                || !(isAtClient || isFromContainer()));
        return isRestricted && entry.isPresent()
                ? service.eligibleOn(entry.get().name())
                : service.eligible();
    }

    /** Whether the client is the host of a backend, and so exempt from its policies. */
    boolean isFromHostOf(Backend backend, ConnectionEnd end) {
        return isAtClient
                && client.node().isPresent()
                && (end.isLocalContainer()
                        ? client.isLocalNode()
                        : client.node().get().name().equals(backend.node()));
    }

    /** The address against which the backend's ingress rules are evaluated. */
    AddressPrefix source(ConnectionEnd backend) {
        boolean keepsAddress =
                service.kind() == Service.Kind.CLUSTER_IP
                        ? client.isContainer()
                        : service.isNodeLocal() && isFromContainer();
        // Our programs know the true client of a masqueraded connection between local containers.
        boolean isWithinHost =
                isAtClient && client.isLocalContainer() && backend.isLocalContainer();
        if (keepsAddress || isWithinHost) {
            return client.address();
        }
        boolean isForwardedUnchanged =
                !isAtClient
                        && service.isNodeLocal()
                        && service.kind() != Service.Kind.CLUSTER_IP
                        && enforced.keepsClientAddresses();
        if (isForwardedUnchanged) {
            return arrivingAddress();
        }
        return entry.map(node -> hostSource(node, backend.address())).orElse(client.address());
    }

    /** A container's host masquerades what it sends to another node's address. */
    private AddressPrefix arrivingAddress() {
        return enforced.network()
                .localNode()
                .filter(_ -> client.isLocalContainer())
                .flatMap(this::nodeAddress)
                .orElse(client.address());
    }

    private AddressPrefix hostSource(Node node, AddressPrefix backend) {
        return EndVerdicts.bridgeAddress(node, backend)
                .or(() -> nodeAddress(node))
                .orElse(client.address());
    }

    private Optional<AddressPrefix> nodeAddress(Node node) {
        return node.addresses().stream()
                .filter(address -> address.isIpv4() == client.address().isIpv4())
                .findFirst();
    }
}
