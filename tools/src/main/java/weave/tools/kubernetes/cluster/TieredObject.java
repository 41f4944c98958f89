package weave.tools.kubernetes.cluster;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import weave.core.policy.TieredPolicy;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ObjectWatch;
import weave.tools.kubernetes.api.TierApi;
import weave.tools.policy.file.TieredPolicyParser;

/**
 * A ClusterNetworkPolicy from the API server.
 *
 * @param parseError its first part that could not be parsed, in one line; empty if there is none
 * @param json its name and spec, from which {@link #read} restores it
 */
record TieredObject(TieredPolicy policy, String parseError, String json) {
    /** Far more than any real cluster has; protects the daemon's memory. */
    private static final int POLICIES_MAX = 10_000;

    /** All policies of the cluster, in one version of the API. */
    static ObjectWatch.Kind<TieredObject> kind(String version, Interner interner) {
        return ObjectWatch.Kind.paged(
                TierApi.PLURAL, TierApi.path(version), POLICIES_MAX, in -> read(in, interner));
    }

    /** Parses the object at the current token. */
    static ObjectWatch.Item<TieredObject> read(JsonParser in, Interner interner)
            throws IOException {
        return ObjectMeta.withSpec(in, interner, (metadata, spec) -> of(metadata.name(), spec));
    }

    private static TieredObject of(String name, JsonNode spec) {
        TieredPolicyParser.Parsed parsed = TieredPolicyParser.policy(name, spec);
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        object.putObject("metadata").put("name", name);
        object.set("spec", spec);
        return new TieredObject(
                parsed.policy(),
                parsed.problems().stream()
                        .findFirst()
                        .map(text ->
                                ApiClient.oneLine("ClusterNetworkPolicy " + name + ": " + text))
                        .orElse(""),
                object.toString());
    }
}
