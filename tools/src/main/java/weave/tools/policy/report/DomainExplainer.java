package weave.tools.policy.report;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.Direction;
import weave.core.policy.DomainPattern;
import weave.core.policy.Judgement.Match;
import weave.core.policy.Network;
import weave.core.policy.PortSet;
import weave.core.policy.Remote;
import weave.core.policy.Side;
import weave.core.policy.Workload;
import weave.kernel.endpoint.LearnedName;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.source.ResolverSettings;

/** The domain names that count for a connection, and why a domain rule does not allow it. */
final class DomainExplainer {
    private final PolicyState state;
    private final ConnectionEnd source;
    private final ConnectionEnd destination;
    private final Network network;

    /** The source's egress side, if it has domain rules. */
    private final Optional<Side> side;

    private final Optional<String> unsupported;
    private final List<LearnedName> learned;

    private final LearnedNames tables;

    /** The source's port, if it may have resolved the destination. */
    private final Optional<Integer> resolving;

    /** Those about the source, if the destination is outside the overlay. */
    private final List<Finding> findings;

    DomainExplainer(
            PolicyState state,
            LearnedNames names,
            ConnectionEnd source,
            ConnectionEnd destination) {
        this.state = state;
        this.source = source;
        this.destination = destination;
        network = state.enforced().network();
        side =
                source.workload()
                        .map(one -> state.policies().side(one, Direction.EGRESS))
                        .filter(Side::hasDomainNames);
        Optional<Integer> port = side.flatMap(_ -> localPort());
        unsupported = port.flatMap(_ -> names.unsupported().get());
        tables = names;
        resolving =
                localPort()
                        .filter(_ ->
                                state.readsNames() && !destination.isDomain() && isLearnable());
        learned =
                resolving
                        .filter(_ -> side.isPresent())
                        .map(index -> names.of(index, destination.address()))
                        .orElse(List.of());
        Optional<String> subject =
                source.workload()
                        .filter(_ -> source.isLocalContainer() && isLearnable())
                        .map(Workload::fullName);
        findings =
                names.egressFindings().get().stream()
                        .filter(one -> subject.equals(Optional.of(one.subject())))
                        .toList();
    }

    private Optional<Integer> localPort() {
        return state.localByPort().entrySet().stream()
                .filter(entry -> entry.getValue().addresses().contains(source.address()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private boolean isLearnable() {
        return network.isLearnable(destination.address());
    }

    /** The names that allow a new connection. */
    List<String> names() {
        if (unsupported.isPresent()) {
            return List.of();
        }
        return destination.isDomain()
                ? List.of(destination.label())
                : LearnedNames.current(learned);
    }

    /**
     * Adds the notes on domain names.
     *
     * @param asked the ports of the question
     */
    Explanation annotate(Explanation plain, PortSet asked) {
        Optional<LearnedNames.Needed> needed =
                resolving.flatMap(port ->
                        tables.needed(
                                port,
                                destination.address(),
                                name ->
                                        side.flatMap(rules -> allowing(rules, List.of(name), asked))
                                                .isPresent()));
        Optional<String> obstacle =
                side.filter(_ -> plain.blocksEgress() || asked.isAll())
                        .flatMap(rules -> obstacle(rules, asked, needed))
                        .or(() ->
                                needed.filter(_ -> plain.blocksEgress())
                                        .map(one -> "the source has resolved it as " + one.name()));
        Explanation result = obstacle.map(text -> plain.with("note: " + text)).orElse(plain);
        for (Finding finding : findings) {
            result = result.with("note: " + finding.message() + " (" + finding.reason() + ")");
        }
        if (destination.isDomain()) {
            return result.with(
                    "note: evaluated as a domain name that resolves to an outside address; a rule"
                            + " for that address may decide first");
        }
        return asked.isAll() && !names().isEmpty()
                ? result.with("note: the source has resolved it as " + printable(names()))
                : result;
    }

    private Optional<String> obstacle(
            Side rules, PortSet asked, Optional<LearnedNames.Needed> needed) {
        if (destination.isDomain()) {
            return unsupported.flatMap(why ->
                    allowing(rules, List.of(destination.label()), asked).map(_ -> noSupport(why)));
        }
        Optional<String> expired =
                needed.filter(LearnedNames.Needed::isExpired)
                        .map(one ->
                                "the source's DNS answer for "
                                        + one.name()
                                        + " has expired; established connections continue, and"
                                        + " new ones need a new query or a longer "
                                        + ResolverSettings.GRACE_FLAG);
        if (expired.isPresent() || asked.isAll() && !(isLearnable() && names().isEmpty())) {
            return expired;
        }
        return allowing(rules, examples(), asked)
                .map(match ->
                        unsupported.map(DomainExplainer::noSupport).orElse(unused(match, needed)));
    }

    private static String noSupport(String why) {
        return "domain names allow nothing on this host: " + why;
    }

    private String unused(Match match, Optional<LearnedNames.Needed> needed) {
        String reason;
        if (!isLearnable()) {
            reason = "names never allow overlay, service, node, link-local or multicast addresses";
        } else if (!source.isLocalContainer()) {
            reason = "only the source's host knows which it has resolved; run explain there";
        } else if (needed.isEmpty()) {
            reason = "the source has not resolved this address under one, at a trusted resolver";
        } else {
            Stream<String> all =
                    Stream.concat(
                            names().stream().map(LearnedNames::printable),
                            Stream.of(needed.get().name()));
            reason =
                    "the source has resolved this address only as "
                            + all.distinct().collect(Collectors.joining(", "));
        }
        return RuleText.of(match) + " allows domain names, but " + reason;
    }

    /** The domain rule that would allow more of the asked ports if these names counted. */
    private Optional<Match> allowing(Side rules, List<String> assumed, PortSet asked) {
        Remote remote = network.remote(destination.address());
        PortSet added =
                rules.allowed(remote.named(assumed))
                        .minus(rules.allowed(remote.named(names())))
                        .common(asked);
        return added.isEmpty()
                ? Optional.empty()
                : rules.judge(remote.named(assumed), Judgements.oneOf(added)).decision();
    }

    /** One name for each domain rule; a wildcard matches its own text. */
    private List<String> examples() {
        return state.policies()
                .tieredRules()
                .flatMap(rule -> rule.connections().patterns().limit(1))
                .map(DomainPattern::toString)
                .distinct()
                .toList();
    }

    private static String printable(List<String> names) {
        return String.join(", ", names.stream().map(LearnedNames::printable).toList());
    }
}
