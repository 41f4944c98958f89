package weave.tools.policy.file;

import static weave.tools.policy.file.MemoryBudget.OBJECT_BYTES;
import static weave.tools.policy.file.PolicyProblem.Kind.DOUBTFUL;
import static weave.tools.policy.file.PolicyProblem.Kind.FAULTY;
import static weave.tools.policy.file.PolicyProblem.Kind.IGNORED;
import static weave.tools.policy.file.PolicyProblem.Kind.NONCONFORMING;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.DomainPattern;
import weave.core.policy.Peer;
import weave.core.policy.PolicyPort;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.Selector;

/** Parses and validates the subject, peers and protocols of one ClusterNetworkPolicy. */
final class TieredRuleParser {
    private static final int ITEMS_MAX = 25;
    private static final String NAMED_PORT = "destinationNamedPort";
    private static final List<String> POD_PEERS = List.of("namespaces", "pods");
    private static final List<String> EGRESS_PEERS =
            List.of("namespaces", "pods", "nodes", "networks", "domainNames");

    private final PolicyParser parser;

    private final MemoryBudget budget;
    private final ProblemCollector problems;
    private final PolicyValidator validator;
    private final boolean allowsHostBits;

    TieredRuleParser(PolicyParser parser, ProblemCollector problems, boolean allowsHostBits) {
        this.parser = parser;
        this.budget = parser.budget();
        this.problems = problems;
        this.validator = PolicyValidator.ofCustomResource(problems);
        this.allowsHostBits = allowsHostBits;
    }

    /** An unreadable part rejects a file. In a cluster it is reported, and the result is empty. */
    <T> Optional<T> attempt(Supplier<T> part) {
        try {
            return Optional.of(part.get());
        } catch (PolicyException e) {
            if (!parser.isOfCluster()) {
                throw e;
            }
            problems.add(new PolicyProblem(FAULTY, "", e.getMessage()));
            return Optional.empty();
        }
    }

    /** Like {@link #attempt}, but also empty if the part reports a fault. */
    <T> Optional<T> ifSound(Supplier<T> part) {
        int faults = problems.count(FAULTY);
        return attempt(part).filter(_ -> problems.count(FAULTY) == faults);
    }

    void checkLength(PolicyField parent, String key) {
        parent.find(key)
                .filter(list -> list.node().children().size() > ITEMS_MAX)
                .ifPresent(list ->
                        problems.add(
                                NONCONFORMING,
                                list,
                                "%s has %d items: expected at most %d"
                                        .formatted(
                                                list.path(),
                                                list.node().children().size(),
                                                ITEMS_MAX)));
    }

    /** The items of a list that must have 1 to 25. */
    private Stream<PolicyField> items(PolicyField parent, String key) {
        Stream<PolicyField> items = parent.list(key);
        if (!parent.hasContent(key)) {
            problems.add(
                    FAULTY,
                    parent.findIncludingNull(key).orElse(parent),
                    "%s.%s is missing or empty: expected at least one item"
                            .formatted(parent.path(), key));
        }
        checkLength(parent, key);
        return items;
    }

    private Stream<PolicyField> set(PolicyField parent, String key) {
        Set<String> seen = new HashSet<>();
        List<PolicyField> items = items(parent, key).toList();
        for (PolicyField item : items) {
            if (!seen.add(item.text())) {
                problems.invalid(NONCONFORMING, item, "no duplicate");
            }
        }
        return items.stream();
    }

    /** The only field of a union; empty if it has none, several or an unknown one. */
    private Optional<PolicyField> oneOf(PolicyField union, List<String> keys) {
        List<PolicyField> present =
                union.children().filter(one -> one.node().type() != SyntaxNode.Type.NULL).toList();
        if (present.size() == 1 && keys.contains(present.getFirst().node().key())) {
            return Optional.of(present.getFirst());
        }
        problems.invalid(FAULTY, union, "exactly one of " + String.join(", ", keys));
        return Optional.empty();
    }

    /** Like {@link #oneOf}, but an unknown field is unreadable. */
    private Optional<PolicyField> oneOfKnown(PolicyField union, String... keys) {
        return oneOf(union.allowOnly(keys), List.of(keys));
    }

    Optional<Peer.Workloads> subject(PolicyField subject) {
        return oneOfKnown(subject, "namespaces", "pods").map(this::workloads);
    }

    /**
     * @param key {@code from} or {@code to}
     */
    List<Peer> peers(PolicyField rule, String key, boolean isAccept) {
        List<String> kinds = key.equals("from") ? POD_PEERS : EGRESS_PEERS;
        return budget.share(
                items(rule, key)
                        .flatMap(peer ->
                                oneOf(peer, kinds).stream()
                                        .flatMap(field -> peer(peer, field, isAccept)))
                        .toList());
    }

    private Stream<Peer> peer(PolicyField peer, PolicyField field, boolean isAccept) {
        return switch (field.node().key()) {
            case "nodes" -> Stream.of(budget.share(new Peer.Nodes(labels(field)), OBJECT_BYTES));
            case "networks" -> set(peer, "networks").map(this::network);
            case "domainNames" -> {
                if (!isAccept) {
                    problems.add(FAULTY, field, field.path() + " is supported only with Accept");
                }
                yield set(peer, "domainNames").map(this::domain);
            }
            default -> Stream.of(workloads(field));
        };
    }

    private Peer.Workloads workloads(PolicyField field) {
        Selector pods = Selector.ALL;
        Selector namespaces;
        if (field.node().key().equals("namespaces")) {
            namespaces = labels(field);
        } else {
            field.allowOnly("namespaceSelector", "podSelector");
            namespaces = field.find("namespaceSelector").map(this::labels).orElse(Selector.ALL);
            Optional<PolicyField> selector = field.find("podSelector");
            if (selector.isEmpty()) {
                problems.invalid(FAULTY, field, "a podSelector; {} selects all");
            } else {
                pods = checked(selector.get(), parser.selector(selector.get()));
            }
        }
        return budget.share(
                new Peer.Workloads(pods, Optional.of(namespaces), parser.isOfCluster()),
                2L * OBJECT_BYTES);
    }

    private Selector labels(PolicyField field) {
        return checked(field, parser.labels(field));
    }

    private Selector checked(PolicyField field, Selector selector) {
        validator.selector(field);
        if (Selection.isContradictory(selector)) {
            problems.add(IGNORED, field, field.path() + " contradicts itself and selects nothing");
        }
        return selector;
    }

    private Peer network(PolicyField field) {
        Peer.Block block = new Peer.Block(parser.prefix(field), List.of());
        validator.strictCidr(field, allowsHostBits);
        return budget.share(block, OBJECT_BYTES);
    }

    private Peer domain(PolicyField field) {
        DomainPattern pattern = DomainPattern.of(field.text());
        String domain = pattern.domain();
        if (!NameSyntax.isDomainPattern(field.text())) {
            problems.invalid(FAULTY, field, "a name like example.com or *.example.com");
        } else if (!NameSyntax.fitsDns(pattern)) {
            problems.add(
                    IGNORED,
                    field,
                    field.describe()
                            + ", which never matches: a DNS name has at most 253 characters, and"
                            + " 63 in a label");
        } else if (AddressPrefix.parseSingle(domain).isPresent()) {
            problems.add(
                    IGNORED,
                    field,
                    field.describe() + ", an address, which never matches as a name: use networks");
        } else if (NameSyntax.isInternalDomain(domain)) {
            problems.add(
                    DOUBTFUL,
                    field,
                    field.describe()
                            + ", but names never match the addresses of containers and services:"
                            + " use a pods peer");
        }
        return budget.share(
                new Peer.Domain(pattern), 2L * OBJECT_BYTES + MemoryBudget.bytesOf(domain));
    }

    /** None for all protocols and ports. */
    List<PolicyPort> ports(PolicyField rule, List<Peer> peers) {
        if (rule.find("protocols").isEmpty()) {
            validator.empty(DOUBTFUL, rule, "protocols", "which matches every port");
            return List.of();
        }
        boolean hasOnlyPods = peers.stream().allMatch(Peer.Workloads.class::isInstance);
        return parser.merged(
                items(rule, "protocols")
                        .flatMap(one -> oneOfKnown(one, "tcp", "udp", "sctp", NAMED_PORT).stream())
                        .flatMap(field ->
                                field.node().key().equals(NAMED_PORT)
                                        ? namedPort(field, hasOnlyPods)
                                        : numbers(field).stream().map(PolicyPort.Numbers::new)));
    }

    /** The pod's port of that name has the protocol. */
    private Stream<PolicyPort> namedPort(PolicyField field, boolean hasOnlyPods) {
        String name = field.text();
        problems.checkQuoted(field);
        if (name.isEmpty()) {
            problems.invalid(FAULTY, field, "the name of a port");
        } else if (!hasOnlyPods && !parser.isOfCluster()) {
            // The standard CRD lacks this rule, so a cluster's policy is enforced as written.
            problems.invalid(
                    FAULTY, field, "a number: networks, nodes and domainNames have no named ports");
        } else if (!NameSyntax.isPortName(name)) {
            problems.add(
                    IGNORED,
                    field,
                    field.describe() + ", which no port can be named: use destinationPort");
        } else {
            validator.portName(field);
        }
        return Arrays.stream(Protocol.values()).map(one -> new PolicyPort.Name(name, one));
    }

    private Optional<PortSet> numbers(PolicyField field) {
        Protocol protocol = Protocol.valueOf(field.node().key().toUpperCase(Locale.ROOT));
        Optional<PolicyField> port = field.allowOnly("destinationPort").find("destinationPort");
        if (port.isEmpty()) {
            problems.invalid(
                    field.node().children().isEmpty() ? NONCONFORMING : FAULTY,
                    field,
                    "a destinationPort; for all, {range: {start: 1, end: 65535}}");
            return Optional.of(PortSet.of(protocol));
        }
        if (port.get().node().type() == SyntaxNode.Type.INTEGER) {
            throw port.get().invalid("{number: " + port.get().node().text() + "}");
        }
        return oneOfKnown(port.get(), "number", "range").map(one -> numbers(protocol, one));
    }

    private PortSet numbers(Protocol protocol, PolicyField field) {
        if (field.node().key().equals("number")) {
            return PortSet.of(protocol, number(field), number(field));
        }
        int start = number(field.allowOnly("start", "end").required("start"));
        int end = number(field.required("end"));
        if (start > end) {
            throw field.invalid("a start that is less than the end");
        }
        if (start == end) {
            problems.invalid(NONCONFORMING, field, "number: " + start + " for a single port");
        }
        return PortSet.of(protocol, start, end);
    }

    private static int number(PolicyField port) {
        return PolicyParser.number(port, "a port, 1 to 65535");
    }
}
