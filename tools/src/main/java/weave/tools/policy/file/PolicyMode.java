package weave.tools.policy.file;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.tools.support.EditDistance;

/** The annotation that says whether a policy is enforced or only audited. */
public final class PolicyMode {
    public static final String ANNOTATION = "weaved.org/mode";
    public static final String AUDIT = "audit";

    /** What the annotation may be. With any other value, a policy is enforced. */
    public static final String EXPECTED = AUDIT + " or enforce";

    private static final int TYPOS_MAX = 2;

    private static final Pattern SIMILAR = Pattern.compile("weaved?(\\.[a-z]+)?[/.](mode|audit)");

    private PolicyMode() {}

    public static boolean isValid(String value) {
        return value.equals(AUDIT) || value.equals("enforce");
    }

    /** Whether another key was probably meant to be the annotation's. */
    public static boolean isMisspelt(String key, String value) {
        String lower = key.toLowerCase(Locale.ROOT);
        return !key.equals(ANNOTATION)
                && (SIMILAR.matcher(lower).matches()
                        || (lower.equals("mode") && value.equals(AUDIT))
                        || EditDistance.isAtMost(TYPOS_MAX, lower, ANNOTATION));
    }

    static boolean isAudited(PolicyField object) {
        return find(object.required("metadata"), "annotations")
                .filter(mode -> mode.node().text().equals(AUDIT))
                .isPresent();
    }

    private static Optional<PolicyField> find(PolicyField metadata, String map) {
        return metadata.find(map).flatMap(entries -> entries.findIncludingNull(ANNOTATION));
    }

    /** Refuses an annotation on a list, whose items would otherwise be enforced by surprise. */
    static void refuseOnList(PolicyField list) {
        Optional<PolicyField> mode =
                list.find("metadata").flatMap(meta -> find(meta, "annotations"));
        if (mode.isPresent()) {
            throw mode.get().invalid("it on each item of the list");
        }
    }

    /** Reports the mistakes that leave a policy enforced although its author meant to audit it. */
    static void check(PolicyField metadata, ProblemCollector problems) {
        String ignored =
                " has no effect, so the policy is enforced: write the annotation "
                        + ANNOTATION
                        + ": "
                        + AUDIT;
        find(metadata, "annotations")
                .filter(mode -> !isValid(mode.node().text()))
                .ifPresent(mode ->
                        problems.invalid(
                                PolicyProblem.Kind.NONCONFORMING,
                                mode,
                                EXPECTED + ", so the policy is enforced"));
        Stream.concat(
                        find(metadata, "labels").stream(),
                        metadata.find("annotations").stream()
                                .flatMap(PolicyField::children)
                                .filter(one -> isMisspelt(one.node().key(), one.node().text())))
                .forEach(
                        one -> problems.add(PolicyProblem.Kind.IGNORED, one, one.path() + ignored));
    }
}
