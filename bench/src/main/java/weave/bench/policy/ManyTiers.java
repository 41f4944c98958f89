package weave.bench.policy;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Admin policies that select every container; NetworkPolicies would hide a Baseline. Each denies a
 * subnet and a port of other containers, and accepts its own domain names, half of them wildcards.
 * None decides the connections between the lab's containers.
 */
final class ManyTiers {
    static final int POLICIES = 100;
    static final int NAMES = 1000;

    private static final int NAMES_EACH = NAMES / POLICIES;
    private static final int FIRST_PORT = 30_000;

    private ManyTiers() {}

    /** A name that one of the patterns matches. */
    static String name(int index) {
        return "api.site-" + index + ".example.com";
    }

    static String yaml() {
        return IntStream.range(0, POLICIES).mapToObj(ManyTiers::yaml).collect(Collectors.joining());
    }

    private static String yaml(int index) {
        String names =
                IntStream.range(index * NAMES_EACH, (index + 1) * NAMES_EACH)
                        .mapToObj(one -> one % 2 == 0 ? name(one).replace("api", "*") : name(one))
                        .collect(Collectors.joining("', '", "'", "'"));
        return """
        ---
        apiVersion: policy.networking.k8s.io/v1alpha2
        kind: ClusterNetworkPolicy
        metadata: {name: tier-%1$d}
        spec:
          tier: Admin
          priority: %1$d
          subject: {namespaces: {}}
          ingress:
          - action: Deny
            from: [{namespaces: {}}]
            protocols: [{tcp: {destinationPort: {number: %2$d}}}]
          egress:
          - action: Deny
            to: [{networks: [10.200.%1$d.0/24]}]
          - action: Accept
            to: [{domainNames: [%3$s]}]
        """
                .formatted(index, FIRST_PORT + index, names);
    }
}
