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

/** Policies and containers as tests write them. */
final class Texts {
    private Texts() {}

    /** A policy of a namespace, its spec as YAML of one line. */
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

    /** As the daemon loads a file named {@code f}. */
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

    /** A container whose label app is its name. */
    static Workload workload(String namespace, String name, String... addresses) {
        return new Workload(namespace, name, Map.of("app", name), addresses(addresses), List.of());
    }

    /** What is in force where the first container, at port 7, is of this host. */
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
