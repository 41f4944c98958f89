package weave.tools.kubernetes.api;

import java.util.List;

/** Where the API server serves ClusterNetworkPolicy objects. */
public final class TierApi {
    public static final String GROUP = "policy.networking.k8s.io";
    public static final String PLURAL = "clusternetworkpolicies";

    /** In order of preference. */
    public static final List<String> VERSIONS = List.of("v1beta1", "v1alpha2");

    private TierApi() {}

    public static String path(String version) {
        return "/apis/" + GROUP + "/" + version + "/" + PLURAL;
    }
}
