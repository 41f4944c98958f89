package weave.tools.policy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Policies;
import weave.core.policy.Workload;
import weave.tools.policy.file.LoadedPolicies;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.file.PolicyFile;
import weave.tools.policy.report.PolicyState;
import weave.tools.policy.report.PolicyStatus;

/** Builds policies and containers for tests. */
public final class Texts {
    private Texts() {}

    /** A policy in a namespace, from its spec as one line of YAML. */
    public static String file(String namespace, String name, String spec) {
        return """
        ---
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: %s, namespace: %s}
        spec: %s
        """
                .formatted(name, namespace, spec);
    }

    /**
     * A ClusterNetworkPolicy.
     *
     * @param subject a podSelector
     * @param rules such as {@code Deny {nodes: {}} @53 @54}, with UDP ports
     */
    public static String tiered(
            String name, String tier, int priority, String subject, String key, String... rules) {
        return """
        ---
        apiVersion: policy.networking.k8s.io/v1alpha2
        kind: ClusterNetworkPolicy
        metadata: {name: %s}
        spec: {tier: %s, priority: %d, subject: {pods: {podSelector: %s}}, %s: %s}
        """
                .formatted(
                        name,
                        tier,
                        priority,
                        subject,
                        key,
                        Stream.of(rules).map(rule -> rule(key, rule)).toList());
    }

    private static String rule(String key, String rule) {
        String[] parts = rule.split(" @", -1);
        String[] head = parts[0].split(" ", 2);
        List<String> ports =
                Stream.of(parts)
                        .skip(1)
                        .map(port -> "{udp: {destinationPort: {number: " + port + "}}}")
                        .toList();
        return "{action: %s, %s: [%s]%s}"
                .formatted(
                        head[0],
                        key.equals("ingress") ? "from" : "to",
                        head[1],
                        ports.isEmpty() ? "" : ", protocols: " + ports);
    }

    /** The cases in a resource of an API server's verdicts. */
    public static List<String> verdicts(String resource) throws IOException {
        try (InputStream in = Texts.class.getResourceAsStream(resource)) {
            String all = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return all.lines().filter(line -> !line.startsWith("#")).toList();
        }
    }

    public static List<NamespacePolicy> policies(String... files) {
        return load(String.join("", files)).policies();
    }

    /** Loads the text as the daemon would load a file named {@code f}. */
    public static LoadedPolicies load(String text) {
        return load(text.getBytes(StandardCharsets.UTF_8));
    }

    public static LoadedPolicies load(byte[] bytes) {
        LoadedPolicies loaded = new LoadedPolicies("f");
        try {
            PolicyFile.read("f", new ByteArrayInputStream(bytes), loaded);
        } catch (IOException e) {
            throw new PolicyException("f cannot be read: " + e.getMessage(), e);
        }
        return loaded;
    }

    public static List<AddressPrefix> addresses(String... texts) {
        return Stream.of(texts).map(one -> AddressPrefix.parse(one).orElseThrow()).toList();
    }

    /** A container whose label {@code app} is its name. */
    public static Workload workload(String namespace, String name, String... addresses) {
        return new Workload(namespace, name, Map.of("app", name), addresses(addresses), List.of());
    }

    /** The enforced state on a host that runs the first container, at port 7. */
    public static PolicyState state(List<NamespacePolicy> policies, Workload... everybody) {
        Policies all = new Policies(List.of(), policies, List.of(), Map.of());
        return new PolicyState(
                all,
                Map.of(7, everybody[0]),
                List.of(everybody),
                PolicyStatus.containers(all, List.of(everybody[0])),
                List.of(),
                Optional.empty(),
                2_600_000);
    }
}
