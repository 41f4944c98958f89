package weave.tools.policy.file;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.ClusterRule;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Peer;
import weave.core.policy.PolicyPort;
import weave.core.policy.PolicyRule;
import weave.core.policy.PortSet;
import weave.core.policy.Selector;
import weave.core.policy.TieredPolicy;

/**
 * Describes a policy in words. A single dash in YAML makes the difference between "web in ops" and
 * "web, or anything in ops".
 */
public final class PolicyFormatter {
    private PolicyFormatter() {}

    /** The description's lines; the first names the selected containers. */
    public static List<String> describe(NamespacePolicy policy) {
        List<String> lines = new ArrayList<>();
        lines.add(
                policy.fullName()
                        + ": for "
                        + containers(policy.selector())
                        + (policy.namespace().equals(Quarantine.EVERY_NAMESPACE)
                                ? " in every namespace"
                                : " in namespace " + policy.namespace()));
        for (Direction direction : new TreeSet<>(policy.directions())) {
            String verb = direction == Direction.INGRESS ? "take connections" : "connect";
            String towards = direction == Direction.INGRESS ? "from" : "to";
            List<PolicyRule> rules = policy.rules().getOrDefault(direction, List.of());
            if (rules.isEmpty()) {
                lines.add("  they " + verb + " " + towards + " nobody");
            }
            for (PolicyRule rule : rules) {
                lines.add(
                        "  they may "
                                + verb
                                + " "
                                + towards
                                + " "
                                + rule(policy.namespace(), rule, PolicyFormatter::port));
            }
        }
        return lines;
    }

    /** The line above the policies of a tier. */
    static String heading(TieredPolicy.Tier tier) {
        return switch (tier) {
            case ADMIN ->
                    "Admin tier, before all NetworkPolicies; the first matching rule decides:";
            case BASELINE ->
                    "Baseline tier, where no NetworkPolicy isolates; the first matching rule"
                            + " decides:";
        };
    }

    /** The description's lines; the first names the selected containers. */
    static List<String> describe(TieredPolicy policy, Peer.Workloads subject) {
        List<String> lines = new ArrayList<>();
        lines.add(
                "%s, priority %d: for %s in %s"
                        .formatted(
                                policy.name(),
                                policy.priority(),
                                containers(subject.selector()),
                                namespaces(
                                        "",
                                        subject.namespaces().or(() -> Optional.of(Selector.ALL)))));
        for (ClusterRule rule : policy.rules()) {
            lines.add(
                    "  %s: %s connections %s %s"
                            .formatted(
                                    rule.name(),
                                    rule.action().name().toLowerCase(Locale.ROOT),
                                    rule.direction() == Direction.INGRESS ? "from" : "to",
                                    rule("", rule.connections(), PolicyFormatter::tieredPort)));
        }
        return lines;
    }

    /** A name stands for one port of each protocol. */
    private static String tieredPort(PolicyPort port) {
        return port instanceof PolicyPort.Name name ? "port \"" + name.name() + "\"" : port(port);
    }

    private static String rule(String home, PolicyRule rule, Function<PolicyPort, String> port) {
        String peers =
                rule.peers().isEmpty()
                        ? "anybody"
                        : rule.peers().stream()
                                .map(peer -> peer(home, peer))
                                .collect(Collectors.joining(", or "));
        return rule.ports().isEmpty()
                ? peers
                : peers
                        + ", on "
                        + rule.ports().stream()
                                .map(port)
                                .distinct()
                                .collect(Collectors.joining(", "));
    }

    private static String peer(String home, Peer peer) {
        return switch (peer) {
            case Peer.Nodes nodes ->
                    nodes.selector().equals(Selector.ALL)
                            ? "all nodes"
                            : "nodes with " + conditions(nodes.selector());
            case Peer.Domain domain -> domain.pattern().toString();
            case Peer.UnknownPods _ -> "pods that are not known yet";
            case Peer.UnknownGroups some ->
                    peer(home, some.containers()) + " on hosts whose groups are unknown";
            case Peer.Block block ->
                    block.prefix()
                            + (block.holes().isEmpty()
                                    ? ""
                                    : " without "
                                            + block.holes().stream()
                                                    .map(AddressPrefix::toString)
                                                    .collect(Collectors.joining(", ")));
            case Peer.Workloads some ->
                    containers(some.selector()) + " in " + namespaces(home, some.namespaces());
        };
    }

    private static String namespaces(String home, Optional<Selector> wanted) {
        return wanted.map(selector ->
                        selector.equals(Selector.ALL)
                                ? "any namespace"
                                : "namespaces with " + conditions(selector))
                .orElse("namespace " + home);
    }

    private static String containers(Selector selector) {
        String conditions = conditions(selector);
        return conditions.isEmpty() ? "all containers" : "containers with " + conditions;
    }

    private static String conditions(Selector selector) {
        return Stream.of(
                        selector.labels().entrySet().stream()
                                .map(label -> label.getKey() + "=" + label.getValue())
                                .sorted(),
                        selector.terms().stream().map(PolicyFormatter::term),
                        anyOf(
                                "a name like ",
                                selector.names().stream().map(PolicyParser::globText)),
                        anyOf("an address in ", selector.subnets().stream().map(Object::toString)),
                        anyOf("a host in group ", selector.hostGroups().stream()))
                .flatMap(parts -> parts)
                .collect(Collectors.joining(" and "));
    }

    private static Stream<String> anyOf(String what, Stream<String> values) {
        String all = values.collect(Collectors.joining(" or "));
        return all.isEmpty() ? Stream.of() : Stream.of(what + all);
    }

    private static String term(Selector.Term term) {
        String values = String.join(",", new TreeSet<>(term.values()));
        return switch (term.operator()) {
            case IN -> term.key() + " in (" + values + ")";
            case NOT_IN -> term.key() + " not in (" + values + ")";
            case EXISTS -> "any " + term.key();
            case DOES_NOT_EXIST -> "no " + term.key();
        };
    }

    private static String port(PolicyPort port) {
        return switch (port) {
            case PolicyPort.Numbers numbers -> ports(numbers.ports());
            case PolicyPort.Name name -> name.protocol() + " port \"" + name.name() + "\"";
        };
    }

    /** Formats ports like {@code TCP/80, UDP/53}. */
    public static String ports(PortSet ports) {
        if (ports.isAll()) {
            return "every port and protocol";
        }
        String listed =
                ports.ranges().stream()
                        .map(PortSet.Range::toString)
                        .collect(Collectors.joining(", "));
        String others = ports.containsOthers() ? "what has no ports" : "";
        return listed + (listed.isEmpty() || others.isEmpty() ? "" : ", and ") + others;
    }
}
