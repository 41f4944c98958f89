package weave.tools.kubernetes.cluster;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Selector;
import weave.tools.daemon.findings.Finding;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ObjectWarning;
import weave.tools.kubernetes.api.ObjectWatch;
import weave.tools.policy.file.PolicyParser;

/**
 * A NetworkPolicy from the API server.
 *
 * @param parseError why it could not be parsed, in one line; empty if it was
 */
record ClusterPolicy(NamespacePolicy policy, String parseError, PolicyMeta meta) {
    private static final String SELECTOR = "podSelector";

    /** Far more than any real cluster has; protects the daemon's memory. */
    private static final int POLICIES_MAX = 100_000;

    /** All policies of the cluster. */
    static ObjectWatch.Kind<ClusterPolicy> kind(Interner interner) {
        return ObjectWatch.Kind.paged(
                "networkpolicies",
                "/apis/networking.k8s.io/v1/networkpolicies",
                POLICIES_MAX,
                in -> read(in, interner));
    }

    /** Parses the object at the current token. */
    static ObjectWatch.Item<ClusterPolicy> read(JsonParser in, Interner interner)
            throws IOException {
        return PolicyMeta.read(
                in,
                interner,
                "networking.k8s.io/v1",
                (metadata, meta, spec) -> of(metadata, meta, spec).interned(interner));
    }

    /**
     * @param shortfalls by the names of policies
     */
    Stream<ObjectWarning> warnings(Map<String, Finding> shortfalls) {
        return meta.warnings(
                "NetworkPolicy",
                policy.namespace(),
                policy.name(),
                parseError.isEmpty()
                        ? ""
                        : parseError + "; it isolates its pods and allows nothing",
                Optional.ofNullable(shortfalls.get(policy.fullName())));
    }

    /**
     * The first parse error, its consequence and the number of others, in one line.
     *
     * @param parseErrors has an empty text for each policy without an error
     */
    static Optional<String> summary(Stream<String> parseErrors, String consequence) {
        List<String> errors = parseErrors.filter(error -> !error.isEmpty()).sorted().toList();
        String others = errors.size() > 1 ? " (and " + (errors.size() - 1) + " more)" : "";
        return errors.stream().findFirst().map(error -> error + "; " + consequence + others);
    }

    private static ClusterPolicy of(ObjectMeta metadata, PolicyMeta meta, JsonNode spec) {
        try {
            return new ClusterPolicy(parse(metadata, spec), "", meta);
        } catch (RuntimeException e) {
            String error = ApiClient.oneLine(String.valueOf(e.getMessage()));
            return new ClusterPolicy(denyAll(metadata, spec), error, meta);
        }
    }

    private static NamespacePolicy parse(ObjectMeta metadata, JsonNode spec) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        object.putObject("metadata")
                .put("namespace", metadata.namespace())
                .put("name", metadata.name());
        object.set("spec", spec);
        return PolicyParser.policy("policy", object);
    }

    /** Isolates the selected pods and allows nothing, since the intended rules are unknown. */
    private static NamespacePolicy denyAll(ObjectMeta metadata, JsonNode spec) {
        return new NamespacePolicy(
                metadata.namespace(),
                metadata.name(),
                selector(metadata, spec),
                directions(spec),
                Map.of());
    }

    /** Selects all pods if the selector itself cannot be parsed. */
    private static Selector selector(ObjectMeta metadata, JsonNode spec) {
        try {
            ObjectNode only = JsonNodeFactory.instance.objectNode();
            only.set(SELECTOR, spec.path(SELECTOR));
            return parse(metadata, only).selector();
        } catch (RuntimeException _) {
            return Selector.ALL;
        }
    }

    /** Both directions if {@code policyTypes} has an unknown value. */
    private static Set<Direction> directions(JsonNode spec) {
        Set<Direction> directions = EnumSet.noneOf(Direction.class);
        for (JsonNode type : spec.path("policyTypes")) {
            switch (type.asText()) {
                case "Ingress" -> directions.add(Direction.INGRESS);
                case "Egress" -> directions.add(Direction.EGRESS);
                default -> {
                    return EnumSet.allOf(Direction.class);
                }
            }
        }
        return directions.isEmpty()
                ? PolicyParser.defaultDirections(!spec.path("egress").isEmpty())
                : directions;
    }

    /** Saves memory, since many namespaces have identical policies. */
    private ClusterPolicy interned(Interner interner) {
        return new ClusterPolicy(
                new NamespacePolicy(
                        policy.namespace(),
                        policy.name(),
                        interner.intern(policy.selector()),
                        interner.intern(policy.directions()),
                        interner.intern(policy.rules())),
                parseError,
                meta);
    }
}
