package weave.tools.hosts;

/** The policies that {@link BoundaryModel} describes, for the containers of {@link BoundaryLab}. */
record BoundaryPolicies(
        Container isolated, Container friend, Container denied, Container jailed, Container named) {
    static final String NAME = "receivers.test";

    /** No rule has this name. The IPv4 addresses are resolved through it. */
    static final String ALIAS = "alias.test";

    String networkPolicies() {
        return """
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: isolated}
        spec:
          podSelector: {subnets: [%1$s/32]}
          ingress:
          - from: [{ipBlock: {cidr: %2$s/32}}, {ipBlock: {cidr: "fd48::%2$s/128"}}]
          - from: [{ipBlock: {cidr: %3$s/32}}, {ipBlock: {cidr: "fd48::%3$s/128"}}]
        ---
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: jailed}
        spec: {podSelector: {subnets: [%4$s/32]}, policyTypes: [Egress]}
        """
                .formatted(isolated.ip(), friend.ip(), denied.ip(), jailed.ip());
    }

    /** The isolated receiver never reaches the Baseline tier, which would deny the friend. */
    String tiers() {
        String byName = "{action: Accept, to: [{domainNames: [" + NAME + "]}]}";
        String anywhere = "to: [{networks: [0.0.0.0/0, '::/0']}]";
        return policy(
                        "admin",
                        "Admin",
                        pods(isolated),
                        "ingress: [%s, %s]".formatted(from("Pass", friend), from("Deny", denied)))
                + policy("baseline", "Baseline", "{namespaces: {}}", ingress("Deny", denied))
                + policy("unreached", "Baseline", pods(isolated), ingress("Deny", friend))
                + policy("unresolved", "Admin", pods(jailed), "egress: [" + byName + "]")
                + policy(
                        "named",
                        "Admin",
                        pods(named),
                        """
                        egress: [%s, {action: Accept, %2$s, protocols: [{udp: {destinationPort: \
                        {number: 53}}}]}, {action: Deny, %2$s}]\
                        """
                                .formatted(byName, anywhere));
    }

    private static String ingress(String action, Container peer) {
        return "ingress: [" + from(action, peer) + "]";
    }

    private static String from(String action, Container peer) {
        return "{action: %s, from: [%s]}".formatted(action, pods(peer));
    }

    private static String pods(Container container) {
        return "{pods: {namespaceSelector: {}, podSelector: {subnets: [%s/32]}}}"
                .formatted(container.ip());
    }

    private static String policy(String name, String tier, String subject, String rules) {
        return """
        ---
        apiVersion: policy.networking.k8s.io/v1alpha2
        kind: ClusterNetworkPolicy
        metadata: {name: %s}
        spec: {tier: %s, priority: 1, subject: %s, %s}
        """
                .formatted(name, tier, subject, rules);
    }
}
