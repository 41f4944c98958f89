package weave.tools.policy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import weave.tools.policy.EndVerdicts.Verdict;

/**
 * The output of {@code explain} for a connection or one of its backends.
 *
 * @param subject the first line, up to its outcome
 * @param details the lines below it, without their indentation
 */
record Explanation(String subject, Outcome outcome, List<String> details) {
    /** The end of the first line, which scripts read. */
    enum Outcome {
        PASSES("passes"),
        BLOCKED("does not pass"),
        MIXED("depends on the backend");

        private final String text;

        Outcome(String text) {
            this.text = text;
        }

        static Outcome of(Collection<Explanation> parts) {
            List<Outcome> all = parts.stream().map(Explanation::outcome).distinct().toList();
            return all.isEmpty() ? BLOCKED : all.size() == 1 ? all.getFirst() : MIXED;
        }

        String text() {
            return text;
        }
    }

    static Explanation of(String subject, Verdict leaves, Verdict arrives) {
        return new Explanation(
                subject,
                leaves.isAllowed() && arrives.isAllowed() ? Outcome.PASSES : Outcome.BLOCKED,
                List.of("leaves:  " + leaves, "arrives: " + arrives));
    }

    static Explanation of(String subject, List<Explanation> parts) {
        return new Explanation(
                subject,
                Outcome.of(parts),
                parts.stream().flatMap(part -> part.lines().stream()).toList());
    }

    Explanation with(String detail) {
        List<String> all = new ArrayList<>(details);
        all.add(detail);
        return new Explanation(subject, outcome, all);
    }

    private List<String> lines() {
        return lines(outcome.text);
    }

    private List<String> lines(String end) {
        List<String> lines = new ArrayList<>(List.of(subject + ": " + end));
        details.forEach(detail -> lines.add("  " + detail));
        return lines;
    }

    String text() {
        return text(outcome.text);
    }

    /** With another end of the first line. */
    String text(String end) {
        return lines(end).stream().collect(Collectors.joining("\n", "", "\n"));
    }
}
