package weave.tools.policy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Policies;
import weave.core.policy.Workload;

/** Builds policies and containers for tests. */
final class Texts {
    private Texts() {}

    /** A policy in a namespace, from its spec as one line of YAML. */
    static String file(String namespace, String name, String spec) {
        return """
        ---
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: %s, namespace: %s}
        spec: %s
        """
                .formatted(name, namespace, spec);
    }

    static List<NamespacePolicy> policies(String... files) {
        return load(String.join("", files)).policies();
    }

    /** Loads the text as the daemon would load a file named {@code f}. */
    static LoadedPolicies load(String text) {
        return load(text.getBytes(StandardCharsets.UTF_8));
    }

    static LoadedPolicies load(byte[] bytes) {
        LoadedPolicies loaded = new LoadedPolicies("f");
        try {
            PolicyFile.read("f", new ByteArrayInputStream(bytes), loaded);
        } catch (IOException e) {
            throw new PolicyException("f cannot be read: " + e.getMessage(), e);
        }
        return loaded;
    }

    static List<AddressPrefix> addresses(String... texts) {
        return Stream.of(texts).map(one -> AddressPrefix.parse(one).orElseThrow()).toList();
    }

    /** A container whose label {@code app} is its name. */
    static Workload workload(String namespace, String name, String... addresses) {
        return new Workload(namespace, name, Map.of("app", name), addresses(addresses), List.of());
    }

    /** The enforced state on a host that runs the first container, at port 7. */
    static PolicyState state(List<NamespacePolicy> policies, Workload... everybody) {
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
