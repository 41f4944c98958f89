package weave.tools.cluster;

import weave.tools.kubernetes.TierDefinition;

/** Installs the CRD of ClusterNetworkPolicy, and removes it with all its objects. */
final class TieredPolicies implements AutoCloseable {
    static final String API_VERSION = TierDefinition.GROUP + "/" + TierDefinition.ALPHA;

    private final Cluster cluster;

    TieredPolicies(Cluster cluster) {
        this.cluster = cluster;
        cluster.applyOnServer(TierDefinition.serving(TierDefinition.ALPHA));
        cluster.kubectl("wait --for=condition=Established --timeout=120s " + definition());
    }

    private static String definition() {
        return "crd/" + TierDefinition.NAME;
    }

    /** A policy in YAML, as one of several documents. */
    static String yaml(String name, String spec) {
        return "---\napiVersion: %s\nkind: ClusterNetworkPolicy\nmetadata: {name: %s}\nspec:\n%s"
                .formatted(API_VERSION, name, spec.indent(2));
    }

    @Override
    public void close() {
        cluster.kubectl("delete --ignore-not-found " + definition());
    }
}
