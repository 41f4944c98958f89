package weave.core.policy;

import java.util.List;

/**
 * A frontend of a service: an address and port that the host translates to those of a backend.
 * Policies refer to backends only, but packets leave a container with the frontend's address.
 *
 * @param address a single address; for a {@link Kind#NODE_PORT}, {@link AddressPrefix#IPV4} or
 *     {@link AddressPrefix#IPV6}, which stands for every node address of that family
 * @param port of the frontend
 * @param backends all endpoints, whatever their readiness
 * @param name {@code namespace/name}; empty if unknown
 * @param isNodeLocal whether the traffic policy for this kind of frontend is {@code Local}
 */
public record Service(
        AddressPrefix address,
        Protocol protocol,
        int port,
        List<Backend> backends,
        String name,
        Kind kind,
        boolean isNodeLocal) {

    /** An unnamed ClusterIP. */
    public Service(AddressPrefix address, Protocol protocol, int port, List<Backend> backends) {
        this(address, protocol, port, backends, "", Kind.CLUSTER_IP, false);
    }

    /** The origin of a frontend's address, in order of precedence. */
    public enum Kind {
        CLUSTER_IP,

        /** An external IP or the address of a load balancer. */
        EXTERNAL,
        NODE_PORT
    }

    /** The readiness of an endpoint. */
    public enum State {
        READY,

        /** Terminating but serving: receives new connections while no endpoint is ready. */
        DRAINING,

        /** Keeps its established connections, and receives no new ones. */
        UNREADY
    }

    /**
     * An endpoint and its target port.
     *
     * @param node the name of its node; empty if unknown
     */
    public record Backend(AddressPrefix address, int port, State state, String node) {
        /** A ready endpoint on an unknown node. */
        public Backend(AddressPrefix address, int port) {
            this(address, port, State.READY, "");
        }
    }

    /** The backends that receive new connections if the traffic policy is {@code Cluster}. */
    public List<Backend> eligible() {
        return eligible(backends);
    }

    /** The backends that receive new connections on a node if the policy is {@code Local}. */
    public List<Backend> eligibleOn(String node) {
        return eligible(backends.stream().filter(one -> one.node.equals(node)).toList());
    }

    private static List<Backend> eligible(List<Backend> all) {
        List<Backend> ready = all.stream().filter(one -> one.state == State.READY).toList();
        return ready.isEmpty()
                ? all.stream().filter(one -> one.state == State.DRAINING).toList()
                : ready;
    }
}
