package weave.tools.policy.file;

/**
 * The egress rules that keep a pod from other pods' NodePorts and load balancer addresses. The
 * pod's own node translates those addresses except other nodes' NodePorts, so egress policy sees
 * either the backend or another node.
 */
public final class ClosingRules {
    /** Kubernetes' default range. */
    static final int FIRST_NODE_PORT = 30_000;

    static final int LAST_NODE_PORT = 32_767;

    private static final String PORTS =
            "{destinationPort: {range: {start: "
                    + FIRST_NODE_PORT
                    + ", end: "
                    + LAST_NODE_PORT
                    + "}}}";

    static final String NODE_PORTS =
            "{action: Deny, to: [{nodes: {}}], protocols: [{tcp: "
                    + PORTS
                    + "}, {udp: "
                    + PORTS
                    + "}]}";

    private ClosingRules() {}

    /** Both rules, for targets in one namespace. */
    public static String forNamespace(String namespace) {
        return "egress: [{action: Deny, to: [{namespaces: {matchLabels: {%s: \"%s\"}}}]}, %s]"
                .formatted(PolicyNamespaces.NAME_LABEL, namespace, NODE_PORTS);
    }
}
