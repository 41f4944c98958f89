package weave.tools.policy.file;

import static weave.tools.policy.file.PolicyProblem.Kind.FAULTY;
import static weave.tools.policy.file.PolicyProblem.Kind.IGNORED;
import static weave.tools.policy.file.PolicyProblem.Kind.NONCONFORMING;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import weave.core.policy.ClusterRule;
import weave.core.policy.ClusterRule.Action;
import weave.core.policy.Direction;
import weave.core.policy.Peer;
import weave.core.policy.PolicyPort;
import weave.core.policy.PolicyRule;
import weave.core.policy.Selector;
import weave.core.policy.TieredPolicy;
import weave.core.policy.TieredPolicy.Tier;
import weave.tools.support.TerminalText;

/**
 * Parses and validates ClusterNetworkPolicy objects. Each faulty part fails closed: an Accept rule
 * that depends on it is dropped, and any other rule denies all that the part might have matched.
 */
public final class TieredPolicyParser {
    private static final String V1BETA1 = "policy.networking.k8s.io/v1beta1";
    static final List<String> API_VERSIONS = List.of("policy.networking.k8s.io/v1alpha2", V1BETA1);

    public static final String EFFECT_OF_FAULT =
            "the affected Accept rules allow nothing, and the other affected rules deny";

    /** The priority of a policy whose place is unknown: before all valid ones. */
    private static final int PRIORITY_UNKNOWN = -1;

    private static final int PRIORITY_MAX = 1000;
    private static final int RULE_NAME_MAX = 100;
    private static final int RULE_BYTES = 80;
    private static final int POLICY_BYTES = 256;
    private static final PolicyRule EVERYTHING = new PolicyRule(List.of(), List.of());
    private static final Peer.Workloads EVERY_POD =
            new Peer.Workloads(Selector.ALL, Optional.empty());

    private final MemoryBudget budget;
    private final ProblemCollector problems = new ProblemCollector();
    private final TieredRuleParser parts;
    private final List<Integer> lines = new ArrayList<>();

    /**
     * A policy of a cluster.
     *
     * @param policy what to enforce
     * @param problems one line for each part that was not understood, and so fails closed
     */
    public record Parsed(TieredPolicy policy, List<String> problems) {}

    /**
     * A policy of a file.
     *
     * @param policy what to enforce
     * @param lines those of the policy's rules
     */
    public record Checked(
            TieredPolicy policy,
            Peer.Workloads subject,
            List<Integer> lines,
            List<PolicyProblem> problems) {}

    /**
     * What the rules of one policy have in common.
     *
     * @param isSound whether the policy's subject and place are certain
     */
    private record Scope(String policy, Peer.Workloads subject, boolean isSound) {}

    private TieredPolicyParser(PolicyParser selectors, boolean allowsHostBits) {
        this.budget = selectors.budget();
        this.parts = new TieredRuleParser(selectors, problems, allowsHostBits);
    }

    /** Parses the {@code spec} of a cluster's object, of any version. Never throws. */
    public static Parsed policy(String name, JsonNode spec) {
        TieredPolicyParser parser = new TieredPolicyParser(PolicyParser.forCluster(), true);
        try {
            PolicyField field =
                    new PolicyField("", "", "spec", SyntaxNode.of("spec", spec, parser.budget));
            Checked checked = parser.spec(name, field);
            return new Parsed(
                    checked.policy(),
                    checked.problems().stream()
                            .filter(problem -> problem.kind() == FAULTY)
                            .map(problem -> PolicyException.oneLine(problem.text()))
                            .toList());
        } catch (PolicyException | MemoryBudget.Exceeded e) {
            Scope scope = new Scope(name, EVERY_POD, false);
            List<ClusterRule> rules =
                    List.of(denyAll(scope, Direction.INGRESS), denyAll(scope, Direction.EGRESS));
            return new Parsed(
                    new TieredPolicy(name, Tier.ADMIN, PRIORITY_UNKNOWN, rules),
                    List.of(e.getMessage()));
        }
    }

    /**
     * Parses an object of a file.
     *
     * @throws PolicyException for an unknown field other than a peer, or a value of a wrong type
     */
    static Checked policy(PolicyParser selectors, PolicyField object) {
        object.allowOnly("apiVersion", "kind", "metadata", "spec", "status");
        String name = object.required("metadata").text("name");
        PolicyField named = object.withOwner(name);
        boolean isBeta =
                named.find("apiVersion").filter(at -> at.node().text().equals(V1BETA1)).isPresent();
        TieredPolicyParser parser = new TieredPolicyParser(selectors, !isBeta);
        new MetadataValidator(parser.problems).checkClusterScoped(named);
        return parser.spec(name, named.required("spec"));
    }

    private Checked spec(String name, PolicyField spec) {
        if (spec.node().type() != SyntaxNode.Type.OBJECT) {
            throw spec.invalid("an object with tier, priority and subject");
        }
        parts.attempt(() -> spec.allowOnly("tier", "priority", "subject", "ingress", "egress"));
        Optional<Tier> tier = parts.attempt(() -> tier(spec.required("tier")));
        Optional<Integer> priority = parts.attempt(() -> priority(spec.required("priority")));
        Peer.Workloads subject = subject(spec);
        Scope scope = new Scope(name, subject, problems.count(FAULTY) == 0);
        List<ClusterRule> rules = new ArrayList<>();
        for (Direction direction : Direction.values()) {
            String key = key(direction);
            Optional<List<PolicyField>> fields = parts.attempt(() -> spec.list(key).toList());
            if (fields.isEmpty()) {
                add(rules, denyAll(scope, direction), spec);
                continue;
            }
            parts.checkLength(spec, key);
            for (PolicyField field : fields.get()) {
                rule(scope, direction, field).ifPresent(rule -> add(rules, rule, field));
            }
        }
        if (!spec.hasContent("ingress") && !spec.hasContent("egress")) {
            problems.add(IGNORED, spec, "spec has no rules, so it has no effect: add a Deny rule");
        }
        budget.retain(POLICY_BYTES + MemoryBudget.bytesOf(name));
        return new Checked(
                new TieredPolicy(
                        name,
                        tier.orElse(Tier.ADMIN),
                        tier.flatMap(_ -> priority).orElse(PRIORITY_UNKNOWN),
                        List.copyOf(rules)),
                subject,
                List.copyOf(lines),
                problems.all());
    }

    private void add(List<ClusterRule> rules, ClusterRule rule, PolicyField at) {
        budget.retain(RULE_BYTES);
        rules.add(rule);
        lines.add(at.node().line());
    }

    private static String key(Direction direction) {
        return direction.name().toLowerCase(Locale.ROOT);
    }

    private static Tier tier(PolicyField tier) {
        return switch (tier.node().text()) {
            case "Admin" -> Tier.ADMIN;
            case "Baseline" -> Tier.BASELINE;
            default -> throw tier.invalid("Admin or Baseline");
        };
    }

    private int priority(PolicyField field) {
        String expected = "a number from 0 to " + PRIORITY_MAX;
        if (field.node().type() != SyntaxNode.Type.INTEGER) {
            throw field.invalid(expected);
        }
        int priority = Integer.parseInt(field.node().text());
        if (priority < 0 || priority > PRIORITY_MAX) {
            problems.invalid(NONCONFORMING, field, expected);
        }
        return priority;
    }

    /** A faulty subject selects every pod that it may have been meant for. */
    private Peer.Workloads subject(PolicyField spec) {
        int faults = problems.count(FAULTY);
        Peer.Workloads subject =
                parts.attempt(() -> parts.subject(spec.required("subject")))
                        .flatMap(pods -> pods)
                        .orElse(EVERY_POD);
        return problems.count(FAULTY) == faults
                ? subject
                : new Peer.Workloads(
                        Quarantine.widened(subject.selector()),
                        subject.namespaces().map(Quarantine::widened));
    }

    private Optional<ClusterRule> rule(Scope scope, Direction direction, PolicyField rule) {
        String peersKey = direction == Direction.INGRESS ? "from" : "to";
        boolean isKnown =
                parts.attempt(() -> rule.allowOnly("name", "action", peersKey, "protocols"))
                        .isPresent();
        String name = parts.attempt(() -> name(rule)).orElseGet(() -> position(rule));
        Optional<Action> action = parts.attempt(() -> action(rule.required("action")));
        boolean isAccept = action.equals(Optional.of(Action.ACCEPT));
        Optional<List<Peer>> peers =
                parts.ifSound(() -> parts.peers(rule, peersKey, isAccept)).filter(_ -> isKnown);
        Optional<List<PolicyPort>> ports =
                parts.ifSound(() -> parts.ports(rule, peers.orElse(List.of())));
        boolean isSound =
                scope.isSound() && action.isPresent() && peers.isPresent() && ports.isPresent();
        if (!isSound && isAccept) {
            return Optional.empty();
        }
        PolicyRule connections =
                peers.map(some -> new PolicyRule(some, ports.orElse(List.of()))).orElse(EVERYTHING);
        return Optional.of(
                new ClusterRule(
                        scope.policy(),
                        budget.share(name),
                        scope.subject().selector(),
                        scope.subject().namespaces(),
                        direction,
                        isSound ? action.get() : Action.DENY,
                        budget.share(connections, MemoryBudget.OBJECT_BYTES)));
    }

    private static ClusterRule denyAll(Scope scope, Direction direction) {
        return new ClusterRule(
                scope.policy(),
                key(direction),
                scope.subject().selector(),
                scope.subject().namespaces(),
                direction,
                Action.DENY,
                EVERYTHING);
    }

    private String name(PolicyField rule) {
        Optional<PolicyField> field = rule.find("name").filter(name -> !name.text().isEmpty());
        if (field.isEmpty()) {
            return position(rule);
        }
        String name = field.get().text();
        problems.checkQuoted(field.get());
        if (name.codePointCount(0, name.length()) > RULE_NAME_MAX) {
            problems.invalid(
                    NONCONFORMING, field.get(), "at most " + RULE_NAME_MAX + " characters");
        }
        return TerminalText.oneLine(name);
    }

    private static String position(PolicyField rule) {
        return rule.path().substring("spec.".length());
    }

    private static Action action(PolicyField action) {
        return switch (action.node().text()) {
            case "Accept" -> Action.ACCEPT;
            case "Deny" -> Action.DENY;
            case "Pass" -> Action.PASS;
            default -> throw action.invalid("Accept, Deny or Pass");
        };
    }
}
