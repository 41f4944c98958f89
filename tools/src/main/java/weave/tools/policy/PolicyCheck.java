package weave.tools.policy;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import weave.core.policy.NamespacePolicy;

/** {@code weave policy check}: describes each policy of a file, and lists errors and warnings. */
public final class PolicyCheck implements PolicyFile.Listener {
    /** Errors, and warnings, that are printed; the rest are counted. */
    private static final int SHOWN_MAX = 100;

    private final Consumer<String> out;
    private final Consumer<String> err;
    private final Consumer<NamespacePolicy> parsed;
    private int policies;
    private int errors;
    private int warnings;

    /**
     * @param out receives the descriptions and the summary, line by line
     * @param err receives errors and warnings
     */
    public PolicyCheck(Consumer<String> out, Consumer<String> err) {
        this(out, err, _ -> {});
    }

    /** Also passes each policy to {@code parsed}. */
    public PolicyCheck(
            Consumer<String> out, Consumer<String> err, Consumer<NamespacePolicy> parsed) {
        this.parsed = parsed;
        this.out = out;
        this.err = err;
    }

    /**
     * Returns whether the file passes.
     *
     * @param isStrict whether warnings fail it, too
     */
    public boolean run(Path file, boolean isStrict) {
        try {
            PolicyFile.read(file, this);
        } catch (PolicyException unreadable) {
            errors++;
            err.accept(unreadable.getMessage());
        }
        if (errors > SHOWN_MAX || warnings > SHOWN_MAX) {
            err.accept(
                    "%s: errors: %d, warnings: %d; only the first %d of each are shown"
                            .formatted(file, errors, warnings, SHOWN_MAX));
        }
        if (errors == 0) {
            String verdict = warnings == 0 ? "no mistake" : "warnings: " + warnings;
            out.accept(file + ": " + verdict + "; policies: " + policies);
        }
        return errors == 0 && (warnings == 0 || !isStrict);
    }

    @Override
    public void policy(String name, List<NamespacePolicy> enforced, List<PolicyProblem> problems) {
        policies++;
        enforced.forEach(parsed);
        for (PolicyProblem problem : problems) {
            int count = problem.isError() ? ++errors : ++warnings;
            if (count <= SHOWN_MAX) {
                err.accept(problem.message());
            }
        }
        if (problems.stream().anyMatch(one -> one.kind() == PolicyProblem.Kind.FAULTY)) {
            out.accept(PolicyException.oneLine(name) + " is faulty; the daemon enforces instead:");
        }
        for (NamespacePolicy policy : enforced) {
            for (String line : PolicyFormatter.describe(policy)) {
                // Only invalid names and labels have control characters.
                out.accept(problems.isEmpty() ? line : PolicyException.oneLine(line));
            }
        }
    }

    @Override
    public void refused(PolicyException reason) {
        if (++errors <= SHOWN_MAX) {
            err.accept(reason.getMessage());
        }
    }
}
