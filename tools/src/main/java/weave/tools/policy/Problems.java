package weave.tools.policy;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import weave.tools.policy.PolicyProblem.Kind;

/** Collects the problems of one policy: the first few of each kind. */
final class Problems {
    static final String LABEL_VALUE =
            "a label value: up to 63 letters, digits, '-', '_' and '.', with a letter or digit at"
                    + " each end";

    private static final int PER_KIND_MAX = 20;

    private final List<PolicyProblem> all = new ArrayList<>();
    private final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);

    void add(Kind kind, Fields at, String text) {
        if (counts.merge(kind, 1, Integer::sum) <= PER_KIND_MAX) {
            all.add(new PolicyProblem(kind, at.position(), at.owner() + text));
        }
    }

    /** Reports a value, and what is accepted instead. */
    void want(Kind kind, Fields at, String wanted) {
        add(kind, at, at.described() + ": want " + wanted + hint(at.node().text()));
    }

    /** Reports an invalid label key. */
    void key(Kind kind, Fields at, String key) {
        add(
                kind,
                at,
                "%s has an invalid key: want one like tier or example.com/tier%s"
                        .formatted(at.path(), hint(key)));
    }

    /** Reports text that {@code kubectl} would read as a boolean or a number. */
    void quotes(Fields text) {
        if (text.node().type() == SyntaxNode.Type.AMBIGUOUS_TEXT) {
            want(Kind.NONCONFORMING, text, "it in quotes: kubectl reads it as a boolean or number");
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
