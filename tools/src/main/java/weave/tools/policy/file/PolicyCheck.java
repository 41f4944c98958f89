package weave.tools.policy.file;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Peer;
import weave.core.policy.Selector;
import weave.core.policy.TieredPolicy;
import weave.core.policy.TieredPolicy.Tier;
import weave.tools.policy.file.TieredPolicyParser.Checked;

/** {@code weave policy check}: describes each policy of a file, and lists errors and warnings. */
public final class PolicyCheck implements PolicyFile.Listener {
    /** Errors, and warnings, that are printed; the rest are counted. */
    private static final int SHOWN_MAX = 100;

    /** With more subjects than this, any container is taken to be isolated. */
    private static final int ISOLATED_MAX = 10_000;

    private final Consumer<String> out;
    private final Consumer<String> err;
    private final Consumer<NamespacePolicy> parsed;
    private final List<Checked> tiered = new ArrayList<>();

    /** The tiered policies that are not enforced as written. */
    private final Set<String> faulty = new HashSet<>();

    /** Those that are only audited. */
    private final Set<String> audited = new HashSet<>();

    /** The subjects of the NetworkPolicies for egress. */
    private final Set<Peer.Workloads> isolated = new LinkedHashSet<>();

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

    /** Also passes each NetworkPolicy to {@code parsed}. */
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
        return run(file.toString(), PolicyFile.content(file), isStrict);
    }

    /** The same for content from anywhere, with its name for messages. */
    public boolean run(String file, PolicyFile.Content content, boolean isStrict) {
        try {
            PolicyFile.read(file, content, this);
        } catch (PolicyException unreadable) {
            errors++;
            err.accept(unreadable.getMessage());
        }
        tiered.sort(Comparator.comparing(Checked::policy, TieredPolicy.PRECEDENCE));
        describeTiers();
        if (errors == 0 && !tiered.isEmpty()) {
            analyseTiers(file);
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

    /** The ClusterNetworkPolicies that {@link #run} has read. */
    public List<TieredPolicy> tiered() {
        return tiered.stream().map(Checked::policy).toList();
    }

    private void describeTiers() {
        Tier tier = null;
        for (Checked one : tiered) {
            if (one.policy().tier() != tier) {
                tier = one.policy().tier();
                out.accept(PolicyFormatter.heading(tier));
            }
            if (audited.contains(one.policy().name())) {
                announceAudit(one.policy().name());
            }
            if (faulty.contains(one.policy().name())) {
                announceReplacement(one.policy().name());
            }
            PolicyFormatter.describe(one.policy(), one.subject())
                    .forEach(line -> out.accept(PolicyException.oneLine(line)));
        }
    }

    private void analyseTiers(String file) {
        boolean isComplete =
                TierAnalysis.run(
                        tiered,
                        List.copyOf(isolated),
                        (rule, text) ->
                                report(
                                        new PolicyProblem(
                                                PolicyProblem.Kind.DOUBTFUL,
                                                file + ", line " + rule.line() + ": ",
                                                rule.policy().name()
                                                        + ": "
                                                        + rule.path()
                                                        + " "
                                                        + text)));
        if (!isComplete) {
            out.accept(file + ": too many tiered rules to compare all with each other");
        }
    }

    @Override
    public void tiered(Checked checked, boolean isAudited) {
        policies++;
        if (isAudited) {
            audited.add(checked.policy().name());
        }
        checked.problems().forEach(this::report);
        tiered.add(new Checked(checked.policy(), checked.subject(), checked.lines(), List.of()));
        if (isFaulty(checked.problems())) {
            faulty.add(checked.policy().name());
        }
    }

    @Override
    public void policy(
            String name,
            List<NamespacePolicy> enforced,
            List<PolicyProblem> problems,
            boolean isAudited) {
        policies++;
        enforced.forEach(parsed);
        problems.forEach(this::report);
        if (isAudited) {
            announceAudit(name);
        }
        if (isFaulty(problems)) {
            announceReplacement(name);
        }
        for (NamespacePolicy policy : enforced) {
            if (policy.directions().contains(Direction.EGRESS)) {
                isolated.add(
                        isolated.size() < ISOLATED_MAX
                                ? subject(policy)
                                : new Peer.Workloads(Selector.ALL, Optional.empty()));
            }
            for (String line : PolicyFormatter.describe(policy)) {
                // Only invalid names and labels have control characters.
                out.accept(problems.isEmpty() ? line : PolicyException.oneLine(line));
            }
        }
    }

    private static Peer.Workloads subject(NamespacePolicy policy) {
        Map<String, String> name = Map.of(PolicyNamespaces.NAME_LABEL, policy.namespace());
        return new Peer.Workloads(
                policy.selector(),
                Optional.of(new Selector(name, List.of(), List.of(), List.of())));
    }

    private void report(PolicyProblem problem) {
        int count = problem.isError() ? ++errors : ++warnings;
        if (count <= SHOWN_MAX) {
            err.accept(problem.message());
        }
    }

    private static boolean isFaulty(List<PolicyProblem> problems) {
        return problems.stream().anyMatch(one -> one.kind() == PolicyProblem.Kind.FAULTY);
    }

    private void announceAudit(String name) {
        out.accept(PolicyException.oneLine(name) + " is only audited; without its annotation:");
    }

    private void announceReplacement(String name) {
        out.accept(PolicyException.oneLine(name) + " is faulty; the daemon enforces instead:");
    }

    @Override
    public void refused(PolicyException reason) {
        if (++errors <= SHOWN_MAX) {
            err.accept(reason.getMessage());
        }
    }
}
