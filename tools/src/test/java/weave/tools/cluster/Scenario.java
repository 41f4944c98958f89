package weave.tools.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.tools.cluster.PolicyModel.Policy;

/**
 * The cluster's objects in one round of {@link DifferentialIT}, with their addresses in one family.
 *
 * @param namespaces the labels of each namespace
 * @param gateway the node through which the outside reaches pod, service and external addresses
 */
record Scenario(
        Map<String, Map<String, String>> namespaces,
        List<Node> nodes,
        List<Pod> pods,
        List<Service> services,
        List<Policy> policies,
        TierModel tiers,
        Node gateway) {
    /** Every pod serves these ports by TCP and UDP. */
    static final List<Integer> POD_PORTS = List.of(80, 81, 8080);

    /** Nodes and the outside serve this one. */
    static final int HOST_PORT = 9100;

    enum Transport {
        TCP,
        UDP;

        /** The name of a container's or a service's port with this protocol. */
        String portName() {
            return this == TCP ? "stream" : "datagram";
        }
    }

    /** A network namespace with clients and servers. */
    sealed interface Host {
        String name();

        String address();
    }

    record Outside(String name, String address) implements Host {
        static Outside in(Family family) {
            return new Outside("outside", family.outside());
        }
    }

    record Node(String name, String address, String bridgeAddress) implements Host {}

    /**
     * @param address empty until the pod runs
     */
    record Pod(
            String namespace,
            String name,
            Node node,
            Map<String, String> labels,
            Map<Transport, Integer> namedPorts,
            boolean isReady,
            String address)
            implements Host {
        Pod at(String newAddress) {
            return new Pod(namespace, name, node, labels, namedPorts, isReady, newAddress);
        }

        Pod on(Node newNode) {
            return new Pod(namespace, name, newNode, labels, namedPorts, isReady, address);
        }

        Pod labelled(Map<String, String> newLabels) {
            return new Pod(namespace, name, node, newLabels, namedPorts, isReady, address);
        }
    }

    enum Exposure {
        CLUSTER_IP,
        NODE_PORT,
        EXTERNAL_IP,
        LOAD_BALANCER
    }

    /**
     * The mutable part of a service.
     *
     * @param app the label of its pods
     * @param targetPort empty for the pods' named ports
     */
    record Routing(
            String app,
            Optional<Integer> targetPort,
            boolean isInternalLocal,
            boolean isExternalLocal,
            boolean hasAffinity) {}

    /** The values that the API server chooses for a service. */
    record Allocation(String clusterIp, Map<Transport, Integer> nodePorts) {
        static final Allocation PENDING = new Allocation("", Map.of());
    }

    /** A service with one port number for both protocols. */
    record Service(
            String namespace,
            String name,
            Exposure exposure,
            int port,
            Optional<Integer> externalHost,
            Routing routing,
            Allocation allocation) {
        List<String> externalAddresses() {
            return Family.ofCluster().stream()
                    .map(family -> family.external(externalHost.orElseThrow()))
                    .toList();
        }

        Service with(Routing newRouting, Allocation newAllocation) {
            return new Service(
                    namespace, name, exposure, port, externalHost, newRouting, newAllocation);
        }
    }

    record Backend(Pod pod, int port) {}

    /** The service's endpoints, ready or not. */
    List<Backend> backends(Service service, Transport transport) {
        Routing routing = service.routing();
        return pods.stream()
                .filter(pod -> pod.namespace().equals(service.namespace()))
                .filter(pod -> routing.app().equals(pod.labels().get("app")))
                .flatMap(pod ->
                        routing
                                .targetPort()
                                .or(() -> Optional.ofNullable(pod.namedPorts().get(transport)))
                                .map(port -> new Backend(pod, port))
                                .stream())
                .toList();
    }

    Scenario withAddresses(List<Pod> running, List<Service> allocated) {
        return new Scenario(namespaces, nodes, running, allocated, policies, tiers, gateway);
    }

    Scenario withPolicies(List<Policy> newPolicies, TierModel newTiers) {
        return new Scenario(namespaces, nodes, pods, services, newPolicies, newTiers, gateway);
    }

    Family family() {
        return Family.of(gateway.address());
    }

    /** With the same nodes in another family. Pods and services still need their addresses. */
    Scenario on(List<Node> twins) {
        List<Pod> moved =
                pods.stream().map(pod -> pod.on(twins.get(nodes.indexOf(pod.node())))).toList();
        return new Scenario(
                namespaces,
                twins,
                moved,
                services,
                policies,
                tiers,
                twins.get(nodes.indexOf(gateway)));
    }
}
