package weave.tools.policy.file;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.TieredPolicy;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.policy.file.PolicyProblem.Kind;

/** The result of loading a file: the policies to enforce, and a finding for each bad one. */
public final class LoadedPolicies implements PolicyFile.Listener {
    /** The limit for each kind; one more finding counts the rest. */
    private static final int FINDINGS_MAX = 10;

    private final String file;
    private final String remedy;
    private final List<NamespacePolicy> policies = new ArrayList<>();
    private final List<TieredPolicy> tiered = new ArrayList<>();
    private final List<NamespacePolicy> auditedPolicies = new ArrayList<>();
    private final List<TieredPolicy> auditedTiered = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();
    private final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
    private Optional<String> firstError = Optional.empty();

    public LoadedPolicies(String file) {
        this(file, "correct the file; for all problems: weave policy check " + file);
    }

    /**
     * @param remedy that of each finding
     */
    public LoadedPolicies(String file, String remedy) {
        this.file = file;
        this.remedy = remedy;
    }

    @Override
    public void policy(
            String name,
            List<NamespacePolicy> enforced,
            List<PolicyProblem> problems,
            boolean isAudited) {
        (isAudited ? auditedPolicies : policies).addAll(enforced);
        report(name, problems, "the policy isolates its containers and allows nothing", isAudited);
    }

    @Override
    public void tiered(TieredPolicyParser.Checked checked, boolean isAudited) {
        (isAudited ? auditedTiered : tiered).add(checked.policy());
        report(
                checked.policy().name(),
                checked.problems(),
                TieredPolicyParser.EFFECT_OF_FAULT,
                isAudited);
    }

    private void report(
            String name, List<PolicyProblem> problems, String effectOfFault, boolean isAudited) {
        Optional<PolicyProblem> worst =
                problems.stream()
                        .filter(problem -> problem.kind() != Kind.DOUBTFUL)
                        .max(Comparator.comparing(PolicyProblem::kind));
        if (firstError.isEmpty()) {
            firstError = worst.filter(PolicyProblem::isError).map(PolicyProblem::message);
        }
        if (worst.isPresent()
                && counts.merge(worst.get().kind(), 1, Integer::sum) <= FINDINGS_MAX) {
            String subject = PolicyException.oneLine(PolicyField.truncate(name));
            Kind kind = worst.get().kind();
            String effect = kind == Kind.FAULTY ? "; " + effectOfFault : "";
            String message = worst.get().message();
            findings.add(
                    isAudited && worst.get().isError()
                            ? Finding.warn(
                                    Reasons.POLICY_NONCONFORMING,
                                    subject,
                                    message + "; the policy is only audited",
                                    remedy)
                            : finding(kind, subject, message + effect));
        }
    }

    @Override
    public void refused(PolicyException reason) {
        throw reason;
    }

    private Finding finding(Kind kind, String subject, String message) {
        return switch (kind) {
            case FAULTY -> Finding.fail(Reasons.POLICY_INVALID, subject, message, remedy);
            case NONCONFORMING ->
                    Finding.warn(
                            Reasons.POLICY_NONCONFORMING,
                            subject,
                            message + "; the policy is enforced as written",
                            remedy);
            case IGNORED, DOUBTFUL ->
                    Finding.warn(Reasons.POLICY_INEFFECTIVE, subject, message, remedy);
        };
    }

    public List<NamespacePolicy> policies() {
        return List.copyOf(policies);
    }

    public List<TieredPolicy> tiered() {
        return List.copyOf(tiered);
    }

    public AuditedPolicies audited() {
        return new AuditedPolicies(List.copyOf(auditedPolicies), List.copyOf(auditedTiered));
    }

    /** The first problem for which {@code weave policy check} fails. */
    public Optional<String> firstError() {
        return firstError;
    }

    public List<Finding> findings() {
        List<Finding> all = new ArrayList<>(findings);
        counts.forEach((kind, count) -> {
            if (count > FINDINGS_MAX) {
                String rest = (count - FINDINGS_MAX) + " more policies have this kind of problem";
                all.add(finding(kind, file, file + ": " + rest));
            }
        });
        return List.copyOf(all);
    }
}
