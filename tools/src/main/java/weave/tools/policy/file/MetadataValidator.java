package weave.tools.policy.file;

import static weave.tools.policy.file.PolicyProblem.Kind.DOUBTFUL;
import static weave.tools.policy.file.PolicyProblem.Kind.FAULTY;
import static weave.tools.policy.file.PolicyProblem.Kind.IGNORED;
import static weave.tools.policy.file.PolicyProblem.Kind.NONCONFORMING;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import weave.tools.support.EditDistance;

/** Checks a policy's {@code apiVersion} and {@code metadata} as the API server does. */
final class MetadataValidator {
    private static final String API_VERSION = "networking.k8s.io/v1";
    private static final int ANNOTATIONS_MAX = 256 << 10;
    private static final List<String> OWNER = List.of("apiVersion", "kind", "name", "uid");

    /** The edit distance up to which a key counts as a misspelt "namespace". */
    private static final int TYPOS_MAX = 3;

    /** Fields of the spec that wrong indentation has moved into the metadata. */
    private static final Set<String> MISPLACED =
            Set.of("spec", "podSelector", "policyTypes", "ingress", "egress");

    private final ProblemCollector problems;

    MetadataValidator(ProblemCollector problems) {
        this.problems = problems;
    }

    void check(PolicyField object) {
        apiVersion(object, List.of(API_VERSION));
        object.find("status")
                .ifPresent(status -> problems.invalid(NONCONFORMING, status, "no status"));
        PolicyField metadata = object.required("metadata");
        metadata.children().forEach(field -> field(metadata, field));
        PolicyMode.check(metadata, problems);
    }

    /** For a ClusterNetworkPolicy, which may have a status. */
    void checkClusterScoped(PolicyField object) {
        apiVersion(object, TieredPolicyParser.API_VERSIONS);
        PolicyField metadata = object.required("metadata");
        object.find("status").stream()
                .flatMap(PolicyField::children)
                .filter(field -> !field.node().key().equals("conditions"))
                .forEach(field -> problems.invalid(NONCONFORMING, field, "only conditions"));
        metadata.children().forEach(field -> clusterScopedField(metadata, field));
        PolicyMode.check(metadata, problems);
    }

    private void clusterScopedField(PolicyField metadata, PolicyField field) {
        if (isMisplaced(field)) {
            throw field.invalid("it in spec");
        }
        boolean isNamespace = field.node().key().equals("namespace");
        if (!isNamespace && !isMisspeltNamespace(field)) {
            field(metadata, field);
        } else if (!isNamespace || !isUnset(field)) {
            problems.add(
                    isNamespace ? IGNORED : NONCONFORMING,
                    field,
                    field.path() + " has no effect: select namespaces in spec.subject");
        }
    }

    private void apiVersion(PolicyField object, List<String> known) {
        Optional<PolicyField> version = object.find("apiVersion");
        String expected = String.join(" or ", known);
        if (version.isEmpty()) {
            problems.add(NONCONFORMING, object, "apiVersion is missing: expected " + expected);
        } else if (!known.contains(version.get().node().text())) {
            problems.invalid(NONCONFORMING, version.get(), expected);
        }
    }

    private void field(PolicyField metadata, PolicyField field) {
        switch (field.node().key()) {
            case "name" -> {
                problems.checkQuoted(field);
                if (!NameSyntax.isObjectName(field.text())) {
                    problems.invalid(NONCONFORMING, field, "up to 253 of a-z, 0-9, '-' and '.'");
                }
            }
            case "namespace" -> namespace(field);
            case "labels" -> map(field, NameSyntax::isLabelKey, NameSyntax::isLabelValue);
            case "annotations" -> annotations(field);
            case "generateName" -> {
                if (type(field, SyntaxNode.Type.TEXT, "a string")
                        && !NameSyntax.isObjectName(field.text() + "x")) {
                    problems.invalid(NONCONFORMING, field, "the start of a name");
                }
            }
            case "selfLink", "uid", "resourceVersion" ->
                    type(field, SyntaxNode.Type.TEXT, "a string");
            case "creationTimestamp", "deletionTimestamp" -> timestamp(field);
            case "generation", "deletionGracePeriodSeconds" ->
                    type(field, SyntaxNode.Type.INTEGER, "a number");
            case "finalizers" ->
                    list(
                            field,
                            one -> NameSyntax.isLabelKey(one.node().text()),
                            "a name like example.com/x");
            case "ownerReferences" ->
                    list(
                            field,
                            one -> OWNER.stream().allMatch(key -> one.find(key).isPresent()),
                            String.join(", ", OWNER));
            case "managedFields" ->
                    list(field, one -> one.node().type() == SyntaxNode.Type.OBJECT, "an object");
            default ->
                    problems.add(
                            isMisplaced(field) || isMisspeltNamespace(field)
                                    ? FAULTY
                                    : NONCONFORMING,
                            field,
                            field.path()
                                    + " is not a field of "
                                    + metadata.path()
                                    + ": expected name, namespace, labels or annotations");
        }
    }

    private void namespace(PolicyField field) {
        if (isUnset(field)) {
            problems.add(DOUBTFUL, field, field.path() + " is empty, which means default");
        } else if (NameSyntax.isNamespace(field.text())) {
            problems.checkQuoted(field);
        } else {
            problems.invalid(FAULTY, field, "up to 63 of a-z, 0-9 and '-'");
        }
    }

    private void timestamp(PolicyField field) {
        try {
            if (type(field, SyntaxNode.Type.TEXT, "a time") && !isUnset(field)) {
                var _ = OffsetDateTime.parse(field.text());
            }
        } catch (DateTimeParseException _) {
            problems.invalid(NONCONFORMING, field, "a time like 2025-01-31T12:00:00Z");
        }
    }

    private void list(PolicyField list, Predicate<PolicyField> isValid, String expected) {
        if (type(list, SyntaxNode.Type.LIST, "a list")) {
            list.children()
                    .filter(isValid.negate())
                    .forEach(element -> problems.invalid(NONCONFORMING, element, expected));
        }
    }

    private void annotations(PolicyField field) {
        map(field, NameSyntax::isAnnotationKey, _ -> true);
        long length =
                field.node().children().stream()
                        .mapToLong(one -> one.key().length() + (long) one.text().length())
                        .sum();
        if (length > ANNOTATIONS_MAX) {
            problems.invalid(NONCONFORMING, field, "at most 256 KB");
        }
    }

    private void map(PolicyField map, Predicate<String> isKey, Predicate<String> isValue) {
        if (type(map, SyntaxNode.Type.OBJECT, "keys with their values")) {
            map.children()
                    .forEach(entry -> {
                        if (!isKey.test(entry.node().key())) {
                            problems.invalidKey(NONCONFORMING, entry, entry.node().key());
                        }
                        if (type(entry, SyntaxNode.Type.TEXT, "a quoted string")
                                && !isValue.test(entry.text())) {
                            problems.invalid(NONCONFORMING, entry, ProblemCollector.LABEL_VALUE);
                        }
                    });
        }
    }

    /** Returns whether the field has this type, and reports a mismatch. */
    private boolean type(PolicyField field, SyntaxNode.Type type, String expected) {
        if (field.node().type() != type && !isUnset(field)) {
            problems.invalid(NONCONFORMING, field, expected);
        }
        return field.node().type() == type;
    }

    private static boolean isUnset(PolicyField field) {
        return field.node().type() == SyntaxNode.Type.NULL
                || (field.node().isText() && field.text().isEmpty());
    }

    static boolean isMisplaced(PolicyField field) {
        return MISPLACED.contains(field.node().key());
    }

    static boolean isMisspeltNamespace(PolicyField field) {
        String key = field.node().key();
        String lower = key.toLowerCase(Locale.ROOT);
        return !key.equals("namespace")
                && (lower.equals("ns")
                        || lower.contains("namespace")
                        || EditDistance.isAtMost(TYPOS_MAX, lower, "namespace"));
    }
}
