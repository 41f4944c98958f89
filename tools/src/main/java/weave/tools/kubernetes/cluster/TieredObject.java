package weave.tools.kubernetes.cluster;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.TieredPolicy;
import weave.tools.daemon.findings.Finding;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ObjectWarning;
import weave.tools.kubernetes.api.ObjectWatch;
import weave.tools.kubernetes.api.TierApi;
import weave.tools.policy.file.PolicyMode;
import weave.tools.policy.file.TieredPolicyParser;

/**
 * A ClusterNetworkPolicy from the API server.
 *
 * @param parseError its first part that could not be parsed, in one line; empty if there is none
 * @param json its name, mode and spec, from which {@link #read} restores it
 */
record TieredObject(TieredPolicy policy, String parseError, PolicyMeta meta, String json) {
    /** Far more than any real cluster has; protects the daemon's memory. */
    private static final int POLICIES_MAX = 10_000;

    /** All policies of the cluster, in one version of the API. */
    static ObjectWatch.Kind<TieredObject> kind(String version, Interner interner) {
        return ObjectWatch.Kind.paged(
                TierApi.PLURAL,
                TierApi.path(version),
                POLICIES_MAX,
                in -> read(in, version, interner));
    }

    /** Parses the object at the current token. */
    static ObjectWatch.Item<TieredObject> read(JsonParser in, String version, Interner interner)
            throws IOException {
        return PolicyMeta.read(
                in,
                interner,
                TierApi.GROUP + "/" + version,
                (metadata, meta, spec) -> of(metadata.name(), meta, spec));
    }

    /**
     * @param shortfalls by the names of policies
     */
    Stream<ObjectWarning> warnings(Map<String, Finding> shortfalls) {
        return meta.warnings(
                "ClusterNetworkPolicy",
                "",
                policy.name(),
                parseError.isEmpty() ? "" : parseError + "; " + effectOfFault(),
                Optional.ofNullable(shortfalls.get(policy.name())));
    }

    /** Only a faulty rule has no peers. */
    private String effectOfFault() {
        String closed =
                policy.rules().stream()
                        .filter(rule -> rule.connections().peers().isEmpty())
                        .map(rule -> rule.direction().name().toLowerCase(Locale.ROOT))
                        .distinct()
                        .collect(Collectors.joining(" and "));
        return closed.isEmpty()
                ? TieredPolicyParser.EFFECT_OF_FAULT
                : "the policy denies all " + closed + " of its pods that no earlier rule decides";
    }

    private static TieredObject of(String name, PolicyMeta meta, JsonNode spec) {
        TieredPolicyParser.Parsed parsed = TieredPolicyParser.policy(name, spec);
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = object.putObject("metadata").put("name", name).put("uid", meta.uid());
        meta.mode()
                .ifPresent(
                        mode -> metadata.putObject("annotations").put(PolicyMode.ANNOTATION, mode));
        object.set("spec", spec);
        return new TieredObject(
                parsed.policy(),
                parsed.problems().stream()
                        .findFirst()
                        .map(text ->
                                ApiClient.oneLine("ClusterNetworkPolicy " + name + ": " + text))
                        .orElse(""),
                meta,
                object.toString());
    }
}
