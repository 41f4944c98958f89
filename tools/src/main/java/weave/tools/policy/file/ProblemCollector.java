package weave.tools.policy.file;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import weave.tools.policy.file.PolicyProblem.Kind;

/** Collects the problems of one policy: the first few of each kind. */
final class ProblemCollector {
    static final String LABEL_VALUE =
            "a label value: up to 63 letters, digits, '-', '_' and '.', with a letter or digit at"
                    + " each end";

    private static final int PER_KIND_MAX = 20;

    private final List<PolicyProblem> all = new ArrayList<>();
    private final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);

    void add(Kind kind, PolicyField at, String text) {
        add(new PolicyProblem(kind, at.position(), at.owner() + text));
    }

    void add(PolicyProblem problem) {
        if (counts.merge(problem.kind(), 1, Integer::sum) <= PER_KIND_MAX) {
            all.add(problem);
        }
    }

    /** Includes those that were not kept. */
    int count(Kind kind) {
        return counts.getOrDefault(kind, 0);
    }

    /** Reports an invalid value, and what is expected instead. */
    void invalid(Kind kind, PolicyField at, String expected) {
        add(kind, at, at.describe() + ": expected " + expected + hint(at.node().text()));
    }

    /** Reports an invalid label key. */
    void invalidKey(Kind kind, PolicyField at, String key) {
        add(
                kind,
                at,
                "%s has an invalid key: expected one like tier or example.com/tier%s"
                        .formatted(at.path(), hint(key)));
    }

    /** Reports text that {@code kubectl} would read as a boolean or a number. */
    void checkQuoted(PolicyField text) {
        if (text.node().type() == SyntaxNode.Type.AMBIGUOUS_TEXT) {
            invalid(Kind.NONCONFORMING, text, "quotes: kubectl reads it as a boolean or number");
        }
    }

    /** Curly quotes, dashes and no-break spaces from pasted text are hard to see. */
    private static String hint(String text) {
        return text.codePoints()
                .filter(letter -> letter > '~')
                .limit(1)
                .mapToObj(letter -> "; it contains U+%04X %s".formatted(letter, name(letter)))
                .findFirst()
                .orElse("");
    }

    private static String name(int letter) {
        return Character.isDefined(letter) ? Character.getName(letter) : "(unassigned)";
    }

    List<PolicyProblem> all() {
        return List.copyOf(all);
    }
}
