package weave.tools.kubernetes;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A minimal CustomResourceDefinition of ClusterNetworkPolicy, which validates nothing. */
public final class TierDefinition {
    public static final String GROUP = "policy.networking.k8s.io";
    public static final String NAME = "clusternetworkpolicies." + GROUP;
    public static final String ALPHA = "v1alpha2";
    public static final String BETA = "v1beta1";

    private TierDefinition() {}

    /**
     * The definition in JSON. Objects are stored as {@link #ALPHA}, whether or not it is served.
     */
    public static String serving(String... served) {
        String versions =
                Stream.of(ALPHA, BETA)
                        .map(one ->
                                """
                                {"name": "%s", "served": %b, "storage": %b,
                                 "schema": {"openAPIV3Schema": {"type": "object",
                                 "x-kubernetes-preserve-unknown-fields": true}}}\
                                """
                                        .formatted(
                                                one,
                                                List.of(served).contains(one),
                                                one.equals(ALPHA)))
                        .collect(Collectors.joining(","));
        return """
        {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
         "metadata": {"name": "%s",
           "annotations": {"api-approved.kubernetes.io": "unapproved, only for tests"}},
         "spec": {"group": "%s", "scope": "Cluster", "versions": [%s],
           "names": {"kind": "ClusterNetworkPolicy", "plural": "clusternetworkpolicies"}}}
        """
                .formatted(NAME, GROUP, versions);
    }
}
