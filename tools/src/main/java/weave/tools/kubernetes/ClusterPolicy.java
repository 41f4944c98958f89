package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Selector;
import weave.tools.policy.PolicyParser;

/**
 * A NetworkPolicy as the cluster has it.
 *
 * @param refusal why it was not understood, in one line; empty if it was
 */
record ClusterPolicy(NamespacePolicy policy, String parseError) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String SELECTOR = "podSelector";

    /** Nobody has so many; the daemon's memory is not for them. */
    private static final int POLICIES_MAX = 100_000;

    /** All policies of the cluster. */
    static ObjectWatch.Kind<ClusterPolicy> kind(Interner interner) {
        return new ObjectWatch.Kind<>(
                "networkpolicies",
                "/apis/networking.k8s.io/v1/networkpolicies",
                "",
                ObjectWatch.Kind.PAGE_USUAL,
                POLICIES_MAX,
                in -> read(in, interner));
    }

    /** Reads the object that begins here. */
    static ObjectWatch.Item<ClusterPolicy> read(JsonParser in, Interner interner)
            throws IOException {
        Metadata[] metadata = {Metadata.NONE};
        JsonNode[] spec = {JsonNodeFactory.instance.objectNode()};
        Fields.of(
                in,
                field -> {
                    switch (field) {
                        case "metadata" -> metadata[0] = Metadata.read(in, interner);
                        case "spec" -> spec[0] = JSON.readTree(in);
                        default -> {
                            // What it is.
                        }
                    }
                });
        String name = metadata[0].name();
        return new ObjectWatch.Item<>(
                metadata[0].namespace(),
                name,
                metadata[0].version(),
                name.isEmpty()
                        ? Optional.empty()
                        : Optional.of(of(metadata[0], spec[0]).interned(interner)));
    }

    private static ClusterPolicy of(Metadata metadata, JsonNode spec) {
        try {
            return new ClusterPolicy(parse(metadata, spec), "");
        } catch (RuntimeException e) {
            String why = ApiClient.oneLine(String.valueOf(e.getMessage()));
            return new ClusterPolicy(closed(metadata, spec), why);
        }
    }

    private static NamespacePolicy parse(Metadata metadata, JsonNode spec) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        object.putObject("metadata")
                .put("namespace", metadata.namespace())
                .put("name", metadata.name());
        object.set("spec", spec);
        return PolicyParser.policy("policy", object);
    }

    /** Isolates whom the policy means, and allows nothing: what it allows is not known. */
    private static NamespacePolicy closed(Metadata metadata, JsonNode spec) {
        return new NamespacePolicy(
                metadata.namespace(),
                metadata.name(),
                selector(metadata, spec),
                directions(spec),
                Map.of());
    }

    /** Everybody if the selector is what was not understood. */
    private static Selector selector(Metadata metadata, JsonNode spec) {
        try {
            ObjectNode only = JsonNodeFactory.instance.objectNode();
            only.set(SELECTOR, spec.path(SELECTOR));
            return parse(metadata, only).selector();
        } catch (RuntimeException _) {
            return Selector.ALL;
        }
    }

    /** Both if it names others than there are. */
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
                ? PolicyParser.directionsLeftOut(!spec.path("egress").isEmpty())
                : directions;
    }

    /** Many namespaces have the same policies. */
    private ClusterPolicy interned(Interner interner) {
        return new ClusterPolicy(
                new NamespacePolicy(
                        policy.namespace(),
                        policy.name(),
                        interner.intern(policy.selector()),
                        interner.intern(policy.directions()),
                        interner.intern(policy.rules())),
                parseError);
    }
}
