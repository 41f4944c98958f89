package weave.tools.kubernetes.cluster;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.JsonFields;
import weave.tools.kubernetes.api.ObjectWarning;
import weave.tools.kubernetes.api.ObjectWatch;
import weave.tools.policy.file.PolicyMode;

/**
 * The metadata that only policies need.
 *
 * @param mode the value of {@link PolicyMode#ANNOTATION}; empty without it
 * @param misspelt the key of an annotation that was probably meant to be that one; otherwise empty
 */
record PolicyMeta(String apiVersion, String uid, Optional<String> mode, String misspelt) {
    private static final JsonMapper JSON = new JsonMapper();

    /** Builds a policy. */
    @FunctionalInterface
    interface Parser<T> {
        T parse(ObjectMeta metadata, PolicyMeta more, JsonNode spec);
    }

    /** Parses the policy at the current token. */
    static <T> ObjectWatch.Item<T> read(
            JsonParser in, Interner interner, String apiVersion, Parser<T> parser)
            throws IOException {
        JsonNode[] spec = {JsonNodeFactory.instance.objectNode()};
        Map<String, String> texts = new HashMap<>();
        ObjectMeta metadata =
                ObjectMeta.ofObject(
                        in,
                        interner,
                        field -> {
                            if (field.equals("spec")) {
                                spec[0] = JSON.readTree(in);
                            }
                        },
                        field -> {
                            if (field.equals("uid")) {
                                texts.put("uid", in.getValueAsString(""));
                            } else if (field.equals("annotations")) {
                                readAnnotations(in, texts);
                            }
                        });
        PolicyMeta more =
                new PolicyMeta(
                        apiVersion,
                        texts.getOrDefault("uid", ""),
                        Optional.ofNullable(texts.get("mode")),
                        texts.getOrDefault("misspelt", ""));
        return metadata.item(
                metadata.name().isEmpty()
                        ? Optional.empty()
                        : Optional.of(parser.parse(metadata, more, spec[0])));
    }

    private static void readAnnotations(JsonParser in, Map<String, String> texts)
            throws IOException {
        JsonFields.forEachField(
                in,
                key -> {
                    if (key.equals(PolicyMode.ANNOTATION)) {
                        texts.put("mode", ApiClient.oneLine(in.getValueAsString("")));
                    } else if (PolicyMode.isMisspelt(key, in.getValueAsString(""))) {
                        texts.put("misspelt", key);
                    }
                });
    }

    boolean isAudited() {
        return mode.filter(PolicyMode.AUDIT::equals).isPresent();
    }

    /** Why the policy is enforced although its author may have meant to audit it. */
    Optional<String> modeMistake() {
        if (mode.isEmpty() && !misspelt.isEmpty()) {
            return Optional.of(
                    "the annotation "
                            + misspelt
                            + " has no effect: write "
                            + PolicyMode.ANNOTATION);
        }
        return mode.filter(value -> !PolicyMode.isValid(value))
                .map(value ->
                        "the annotation %s is \"%s\": expected %s"
                                .formatted(PolicyMode.ANNOTATION, value, PolicyMode.EXPECTED));
    }

    /**
     * What a policy's author must be told.
     *
     * @param fault the part that could not be parsed, and its effect; empty if there is none
     * @param shortfall why this node cannot enforce it
     */
    Stream<ObjectWarning> warnings(
            String kind, String namespace, String name, String fault, Optional<Finding> shortfall) {
        if (fault.isEmpty() && shortfall.isEmpty() && mode.isEmpty() && misspelt.isEmpty()) {
            return Stream.empty();
        }
        ObjectWarning.Target target =
                new ObjectWarning.Target(apiVersion, kind, namespace, name, uid);
        return Stream.of(
                        Optional.of(fault)
                                .filter(text -> !text.isEmpty())
                                .map(text ->
                                        new ObjectWarning(
                                                target,
                                                Reasons.POLICY_INVALID,
                                                text
                                                        + (isAudited()
                                                                ? ", once it is no longer audited"
                                                                : ""),
                                                false)),
                        modeMistake()
                                .map(text ->
                                        new ObjectWarning(
                                                target,
                                                Reasons.POLICY_NONCONFORMING,
                                                text + "; the policy is enforced",
                                                false)),
                        shortfall.map(one ->
                                new ObjectWarning(
                                        target,
                                        one.reason(),
                                        one.message()
                                                + (one.remedy().isEmpty()
                                                        ? ""
                                                        : ": " + one.remedy()),
                                        true)))
                .flatMap(Optional::stream);
    }
}
