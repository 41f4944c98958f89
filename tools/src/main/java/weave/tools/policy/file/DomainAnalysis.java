package weave.tools.policy.file;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.ClusterRule.Action;
import weave.core.policy.Peer;
import weave.core.policy.Protocol;
import weave.core.policy.TieredPolicy.Tier;

/** Finds lists of allowed domain names that restrict nothing, or whose lookups are denied. */
final class DomainAnalysis {
    private static final int DNS_PORT = 53;
    private static final Peer ALL_IPV4 = new Peer.Block(AddressPrefix.IPV4, List.of());

    private final PeerIndex index;
    private final List<AnalysedRule> egress;
    private final List<Peer.Workloads> isolated;
    private final BiConsumer<AnalysedRule, String> warnings;
    private final Rules externalDenies;
    private final Rules dnsDenies;
    private final Rules dnsExceptions;

    /** Some of the rules, in order. */
    private final class Rules {
        private final List<AnalysedRule> all;
        private final Map<Selection, List<AnalysedRule>> bySubject;

        Rules(Predicate<AnalysedRule> filter) {
            all = egress.stream().filter(filter).toList();
            bySubject = all.stream().collect(Collectors.groupingBy(AnalysedRule::subject));
        }

        /** For each subject that contains this one, its rules. */
        Stream<List<AnalysedRule>> forAllOf(Selection subject) {
            index.spend(index.containing(subject).size());
            return index.containing(subject).stream()
                    .filter(bySubject::containsKey)
                    .map(bySubject::get);
        }

        /**
         * Whether one may apply to a part of a subject.
         *
         * @param isInPlace if it holds for any of a list, it must for its first or last rule
         */
        boolean mayApply(Selection subject, Predicate<AnalysedRule> isInPlace) {
            return forAllOf(subject)
                            .flatMap(rules -> Stream.of(rules.getFirst(), rules.getLast()))
                            .anyMatch(isInPlace)
                    || all.stream()
                            .anyMatch(rule ->
                                    index.mayOverlap(subject, rule.subject())
                                            && isInPlace.test(rule));
        }
    }

    /**
     * @param egress the egress rules that can match, in order
     * @param isolated the subjects of the NetworkPolicies for egress
     */
    DomainAnalysis(
            PeerIndex index,
            List<AnalysedRule> egress,
            List<Peer.Workloads> isolated,
            BiConsumer<AnalysedRule, String> warnings) {
        this.index = index;
        this.egress = egress;
        this.isolated = isolated;
        this.warnings = warnings;
        externalDenies =
                new Rules(rule ->
                        rule.action() == Action.DENY
                                && rule.peers().stream().anyMatch(Peer.Block.class::isInstance));
        dnsDenies =
                new Rules(rule ->
                        rule.action() == Action.DENY
                                && rule.certainPorts().contains(Protocol.UDP, DNS_PORT)
                                && rule.peers().contains(ALL_IPV4));
        dnsExceptions =
                new Rules(rule ->
                        rule.action() != Action.DENY
                                && rule.possiblePorts().contains(Protocol.UDP, DNS_PORT)
                                && !rule.peers().stream().allMatch(Peer.Domain.class::isInstance));
    }

    /** Warns once for each policy. */
    void run() {
        String reported = null;
        for (AnalysedRule rule : egress) {
            if (rule.rule().connections().patterns().findAny().isPresent()
                    && !rule.policy().name().equals(reported)) {
                Optional<String> mistake = blockedLookups(rule).or(() -> missingDeny(rule));
                if (mistake.isPresent()) {
                    warnings.accept(rule, mistake.get());
                    reported = rule.policy().name();
                }
            }
        }
    }

    private Optional<String> blockedLookups(AnalysedRule rule) {
        return dnsDenies
                .forAllOf(rule.subject())
                .map(List::getFirst)
                .min(Comparator.comparingInt(AnalysedRule::order))
                .filter(deny ->
                        !dnsExceptions.mayApply(rule.subject(), one -> one.order() < deny.order()))
                .filter(deny -> deny.policy().tier() == Tier.ADMIN || !mayBeIsolated(rule))
                .map(deny ->
                        "has domainNames, but "
                                + deny.reference(rule)
                                + " also denies DNS: accept UDP and TCP port 53 of the resolver"
                                + " before it");
    }

    private Optional<String> missingDeny(AnalysedRule rule) {
        // An earlier Deny of everything has its own warning.
        boolean isRestricted =
                externalDenies.mayApply(rule.subject(), deny -> deny.order() > rule.order())
                        || dnsDenies.forAllOf(rule.subject()).findAny().isPresent()
                        || (rule.policy().tier() == Tier.ADMIN && mayBeIsolated(rule));
        return isRestricted
                ? Optional.empty()
                : Optional.of(
                        "has domainNames, but no later rule denies other destinations: add a Deny"
                                + " of the networks 0.0.0.0/0 and ::/0");
    }

    private boolean mayBeIsolated(AnalysedRule rule) {
        return isolated.stream()
                .anyMatch(pods -> index.mayOverlap(rule.subject(), index.add(pods)));
    }
}
