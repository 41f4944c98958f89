package weave.tools.policy.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import weave.core.policy.PortSet;
import weave.tools.policy.file.PolicyFormatter;
import weave.tools.policy.report.EndVerdicts.Verdict;

/**
 * The output of {@code explain} for a connection or one of its backends.
 *
 * @param subject the first line, up to its outcome
 * @param blocksEgress whether the source's policies block the connection, or one to a backend
 * @param ports those that pass, if no port was asked for
 * @param details the lines below it, without their indentation
 */
record Explanation(
        String subject,
        Outcome outcome,
        boolean blocksEgress,
        Optional<PortSet> ports,
        List<String> details) {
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
                !leaves.isAllowed(),
                Optional.empty(),
                List.of("leaves:  " + leaves, "arrives: " + arrives));
    }

    static Explanation of(String subject, List<Explanation> parts) {
        return new Explanation(
                subject,
                Outcome.of(parts),
                parts.stream().anyMatch(Explanation::blocksEgress),
                Optional.empty(),
                parts.stream().flatMap(part -> part.lines().stream()).toList());
    }

    Explanation with(String detail) {
        List<String> all = new ArrayList<>(details);
        all.add(detail);
        return new Explanation(subject, outcome, blocksEgress, ports, all);
    }

    /** With other explanations below a heading. */
    Explanation withBlock(String heading, List<Explanation> parts) {
        List<String> all = new ArrayList<>(with(heading).details);
        parts.forEach(part -> part.lines().forEach(line -> all.add("  " + line)));
        return new Explanation(subject, outcome, blocksEgress, ports, all);
    }

    /** The same for all ports, of which these pass. */
    Explanation passing(PortSet passing) {
        Outcome result = passing.isEmpty() ? Outcome.BLOCKED : Outcome.PASSES;
        return new Explanation(subject, result, blocksEgress, Optional.of(passing), details);
    }

    /** The end of the first line. */
    String verdict() {
        return ports.map(passing ->
                        passing.isEmpty()
                                ? "nothing passes"
                                : "passes: " + PolicyFormatter.ports(passing))
                .orElse(outcome.text);
    }

    private List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(subject + ": " + verdict()));
        details.forEach(detail -> lines.add("  " + detail));
        return lines;
    }

    static String text(List<Explanation> all) {
        return all.stream()
                .flatMap(one -> one.lines().stream())
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
