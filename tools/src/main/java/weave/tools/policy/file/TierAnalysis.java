package weave.tools.policy.file;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.ClusterRule;
import weave.core.policy.ClusterRule.Action;
import weave.core.policy.Direction;
import weave.core.policy.Peer;
import weave.core.policy.PortSet;
import weave.core.policy.TieredPolicy.Tier;
import weave.tools.policy.file.TieredPolicyParser.Checked;

/**
 * Finds the mistakes that lie in the order of valid tiered rules: shadowed rules, and conflicts of
 * equal priority. It reports only what holds whichever containers exist.
 */
final class TierAnalysis {
    private static final int REFERENCES_MAX = 3;
    private static final int STEPS_PER_RULE = 20;

    private final PeerIndex index;
    private final BiConsumer<AnalysedRule, String> warnings;

    /** The rules of one direction that are not shadowed, in order. */
    private final List<AnalysedRule> effective = new ArrayList<>();

    /** By subject, the rules of higher priority in the current tier. */
    private Map<Selection, RuleTable> earlier = new HashMap<>();

    private TierAnalysis(PeerIndex index, BiConsumer<AnalysedRule, String> warnings) {
        this.index = index;
        this.warnings = warnings;
    }

    /**
     * @param policies in the order of evaluation
     * @param isolated the subjects of the NetworkPolicies for egress
     * @param warnings receives a rule, and what to say after its path
     * @return false if the policies are too large to compare all rules
     */
    static boolean run(
            List<Checked> policies,
            List<Peer.Workloads> isolated,
            BiConsumer<AnalysedRule, String> warnings) {
        PeerIndex index = new PeerIndex();
        try {
            List<AnalysedRule> ingress = rules(policies, Direction.INGRESS, index);
            List<AnalysedRule> egress = rules(policies, Direction.EGRESS, index);
            TierAnalysis in = new TierAnalysis(index, warnings);
            TierAnalysis out = new TierAnalysis(index, warnings);
            in.findShadowed(ingress);
            out.findShadowed(egress);
            new DomainAnalysis(index, out.effective, isolated, warnings).run();
            in.findConflicts();
            out.findConflicts();
            new MasqueradingAnalysis(index, out.effective, warnings).run(in.effective);
            return true;
        } catch (PeerIndex.Exhausted _) {
            return false;
        }
    }

    private static List<AnalysedRule> rules(
            List<Checked> policies, Direction direction, PeerIndex index) {
        List<AnalysedRule> all = new ArrayList<>();
        for (Checked checked : policies) {
            Selection subject = index.add(checked.subject());
            int first = all.size();
            // A selector that contradicts itself has its own warning.
            for (int i = 0; i < checked.lines().size() && !subject.isEmpty(); i++) {
                ClusterRule rule = checked.policy().rules().get(i);
                if (rule.direction() == direction) {
                    index.spend(STEPS_PER_RULE);
                    rule.connections().peers().forEach(index::add);
                    int line = checked.lines().get(i);
                    all.add(
                            new AnalysedRule(
                                    checked.policy(),
                                    subject,
                                    rule,
                                    all.size(),
                                    all.size() - first,
                                    line));
                }
            }
        }
        return all;
    }

    /** Splits rules into runs of equal priority, and those into policies. */
    private static List<List<List<AnalysedRule>>> byPriority(List<AnalysedRule> rules) {
        List<List<List<AnalysedRule>>> groups = new ArrayList<>();
        AnalysedRule previous = null;
        for (AnalysedRule rule : rules) {
            if (previous == null || !rule.hasPriorityOf(previous)) {
                groups.add(new ArrayList<>());
            }
            if (previous == null || !rule.isOf(previous.policy())) {
                groups.getLast().add(new ArrayList<>());
            }
            groups.getLast().getLast().add(rule);
            previous = rule;
        }
        return groups;
    }

    private void findShadowed(List<AnalysedRule> rules) {
        Tier tier = Tier.ADMIN;
        for (List<List<AnalysedRule>> group : byPriority(rules)) {
            if (group.getFirst().getFirst().policy().tier() != tier) {
                tier = Tier.BASELINE;
                keepFinalDecisions();
            }
            int first = effective.size();
            group.forEach(this::findShadowedInPolicy);
            effective
                    .subList(first, effective.size())
                    .forEach(rule -> remember(rule, rule.certainPorts()));
        }
    }

    private void remember(AnalysedRule rule, PortSet ports) {
        earlier.computeIfAbsent(rule.subject(), _ -> new RuleTable(index)).add(rule, ports);
    }

    /** Of the Admin tier, only what no earlier Pass may skip is kept from the Baseline tier. */
    private void keepFinalDecisions() {
        earlier = new HashMap<>();
        PortSet passed = PortSet.NONE;
        int passes = 0;
        for (List<List<AnalysedRule>> group : byPriority(effective)) {
            for (AnalysedRule rule : group.stream().flatMap(List::stream).toList()) {
                if (rule.action() == Action.PASS) {
                    index.spend(passes++ / STEPS_PER_RULE);
                    passed = passed.plus(rule.possiblePorts());
                }
            }
            for (AnalysedRule rule : group.stream().flatMap(List::stream).toList()) {
                if (rule.action() != Action.PASS) {
                    index.spend(passes / STEPS_PER_RULE);
                    remember(rule, rule.certainPorts().minus(passed));
                }
            }
        }
    }

    private void findShadowedInPolicy(List<AnalysedRule> rules) {
        RuleTable own = new RuleTable(index);
        List<Selection> subjects = index.containing(rules.getFirst().subject());
        index.spend(subjects.size());
        List<RuleTable> tables =
                Stream.concat(
                                subjects.stream().filter(earlier::containsKey).map(earlier::get),
                                Stream.of(own))
                        .toList();
        for (AnalysedRule rule : rules) {
            Optional<String> shadow = shadow(rule, tables, Integer.MAX_VALUE);
            if (shadow.isPresent()) {
                warnings.accept(rule, "never matches: " + shadow.get());
                continue;
            }
            if (rule.peers().stream().allMatch(Peer.Domain.class::isInstance)) {
                shadow(rule, tables, 1)
                        .ifPresent(why -> warnings.accept(rule, "never matches over IPv4: " + why));
            }
            effective.add(rule);
            own.add(rule, rule.certainPorts());
        }
    }

    /**
     * Names the rules that together take all of a rule's connections.
     *
     * @param families how many address families count
     */
    private Optional<String> shadow(AnalysedRule rule, List<RuleTable> tables, int families) {
        PortSet ports = rule.possiblePorts();
        List<List<?>> shadowed = new ArrayList<>();
        for (Peer peer : rule.peers()) {
            for (List<?> keys : index.containingByFamily(peer).stream().limit(families).toList()) {
                PortSet left = ports;
                for (RuleTable table : tables) {
                    left = table.left(keys, left);
                }
                if (!left.isEmpty()) {
                    return Optional.empty();
                }
                shadowed.add(keys);
            }
        }
        List<String> references =
                shadowed.stream()
                        .flatMap(keys ->
                                firstMatches(
                                        tables.stream().flatMap(table -> table.entries(keys)),
                                        ports)
                                        .stream())
                        .map(entry -> entry.rule().reference(rule))
                        .distinct()
                        .limit(REFERENCES_MAX + 1)
                        .toList();
        return Optional.of(
                "its connections are taken first by "
                        + String.join(", ", references.stream().limit(REFERENCES_MAX).toList())
                        + (references.size() > REFERENCES_MAX ? " and others" : ""));
    }

    /** The rules that take some of these ports, each with its share. */
    private List<RuleTable.Entry> firstMatches(Stream<RuleTable.Entry> entries, PortSet ports) {
        List<RuleTable.Entry> matches = new ArrayList<>();
        PortSet left = ports;
        for (RuleTable.Entry entry :
                entries.sorted(Comparator.comparingInt(one -> one.rule().order())).toList()) {
            index.spend(1 + matches.size() / STEPS_PER_RULE);
            PortSet taken = entry.ports().common(left);
            if (!taken.isEmpty()) {
                matches.add(new RuleTable.Entry(entry.rule(), taken));
                left = left.minus(taken);
            }
        }
        return matches;
    }

    /** One policy's rules. */
    private record Contender(List<AnalysedRule> rules, Set<Action> actions, RuleTable table) {}

    private void findConflicts() {
        for (List<List<AnalysedRule>> group : byPriority(effective)) {
            if (group.size() > 1 && actions(group.stream().flatMap(List::stream)).size() > 1) {
                findConflicts(group);
            }
        }
    }

    private static Set<Action> actions(Stream<AnalysedRule> rules) {
        return rules.map(AnalysedRule::action).collect(Collectors.toUnmodifiableSet());
    }

    private void findConflicts(List<List<AnalysedRule>> policies) {
        Map<Selection, List<Contender>> bySubject = new LinkedHashMap<>();
        for (List<AnalysedRule> rules : policies) {
            RuleTable table = new RuleTable(index);
            rules.forEach(rule -> table.add(rule, rule.certainPorts()));
            bySubject
                    .computeIfAbsent(rules.getFirst().subject(), _ -> new ArrayList<>())
                    .add(new Contender(rules, actions(rules.stream()), table));
        }
        bySubject.forEach((subject, contenders) -> {
            for (int i = 0; i < contenders.size(); i++) {
                Contender one = contenders.get(i);
                List<Contender> before = contenders.subList(0, i);
                index.spend(index.containing(subject).size());
                index.containing(subject).stream()
                        .map(wide ->
                                wide.equals(subject)
                                        ? before
                                        : bySubject.getOrDefault(wide, List.of()))
                        .flatMap(List::stream)
                        .flatMap(other -> conflict(one, other).stream())
                        .findFirst()
                        .ifPresent(this::report);
            }
        });
    }

    private record Conflict(AnalysedRule one, AnalysedRule other) {}

    /** Two rules that would treat some connections differently, if their policies were alone. */
    private Optional<Conflict> conflict(Contender one, Contender other) {
        index.spend(1);
        if (one.actions().size() == 1 && one.actions().equals(other.actions())) {
            return Optional.empty();
        }
        return Stream.concat(one.rules().stream(), other.rules().stream())
                .flatMap(rule -> rule.peers().stream())
                .flatMap(peer -> index.containingByFamily(peer).stream())
                .flatMap(keys -> conflict(one.table(), other.table(), keys).stream())
                .findFirst();
    }

    private Optional<Conflict> conflict(RuleTable one, RuleTable other, List<?> peers) {
        index.spend(STEPS_PER_RULE);
        List<RuleTable.Entry> others = firstMatches(other.entries(peers), PortSet.ALL);
        for (RuleTable.Entry mine : firstMatches(one.entries(peers), PortSet.ALL)) {
            index.spend(others.size());
            for (RuleTable.Entry theirs : others) {
                if (mine.rule().action() != theirs.rule().action()
                        && !mine.ports().common(theirs.ports()).isEmpty()) {
                    return Optional.of(new Conflict(mine.rule(), theirs.rule()));
                }
            }
        }
        return Optional.empty();
    }

    private void report(Conflict conflict) {
        warnings.accept(
                conflict.one(),
                "conflicts with "
                        + conflict.other().reference(conflict.one())
                        + ", which has the same priority and another action; weaved orders them"
                        + " by policy name: give them different priorities");
    }
}
