package weave.tools.policy.file;

import static weave.tools.policy.file.MemoryBudget.OBJECT_BYTES;
import static weave.tools.policy.file.MemoryBudget.REFERENCE_BYTES;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Peer;
import weave.core.policy.PolicyPort;
import weave.core.policy.PolicyRule;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.Selector;

/**
 * Parses NetworkPolicy objects of {@code networking.k8s.io/v1}. In files, selectors also support
 * {@code names}, {@code subnets} and {@code hostGroups}. It rejects input that has no meaning;
 * {@link PolicyValidator} finds the remaining mistakes.
 */
public final class PolicyParser {
    private static final String INGRESS = "ingress";
    private static final String EGRESS = "egress";
    private static final int PORT_MAX = 65_535;

    /** Compiling a pattern recurses once for each part. */
    private static final int GLOB_MAX = 1024;

    private static final Pattern GLOB_PART = Pattern.compile("[^*]+|\\*");
    private static final int PATTERN_BYTES = 320;
    private static final int PATTERN_STAR_BYTES = 120;
    private static final int RECORD_BYTES = 32;
    private static final int SMALL_MAX = 16;
    private static final int GLOBS_MAX = 1 << 12;

    private final MemoryBudget budget;
    private final boolean isOfCluster;

    /** Recent patterns by their glob, as patterns have no equality. */
    private final Map<String, Pattern> globs = new HashMap<>();

    /** For a file. */
    PolicyParser(MemoryBudget budget) {
        this(budget, false);
    }

    private PolicyParser(MemoryBudget budget, boolean isOfCluster) {
        this.budget = budget;
        this.isOfCluster = isOfCluster;
    }

    /** For one object of a cluster. */
    static PolicyParser forCluster() {
        return new PolicyParser(new MemoryBudget(), true);
    }

    MemoryBudget budget() {
        return budget;
    }

    boolean isOfCluster() {
        return isOfCluster;
    }

    /**
     * Parses a policy that an API server has validated.
     *
     * @param place its origin, for messages
     * @throws PolicyException if it is not a policy, or has an unknown field or value
     */
    public static NamespacePolicy policy(String place, JsonNode object) {
        PolicyParser parser = forCluster();
        try {
            return parser.policy(
                    PolicyField.root(place, SyntaxNode.of(place, object, parser.budget)));
        } catch (MemoryBudget.Exceeded e) {
            throw new PolicyException(place + ": " + e.getMessage(), e);
        }
    }

    NamespacePolicy policy(PolicyField object) {
        object.allowOnly("apiVersion", "kind", "metadata", "spec", "status");
        PolicyField metadata = object.required("metadata");
        String namespace =
                metadata.find("namespace")
                        .map(PolicyField::text)
                        .filter(text -> !text.isEmpty())
                        .orElse(PolicyNamespaces.DEFAULT);
        String name = metadata.text("name");
        PolicyField spec =
                object.withOwner(namespace + "/" + name)
                        .findIncludingNull("spec")
                        .orElseGet(() -> PolicyField.root("", SyntaxNode.object(0, List.of())))
                        .allowOnly("podSelector", "policyTypes", INGRESS, EGRESS);
        List<PolicyRule> ingress = rules(spec.list(INGRESS), "from");
        List<PolicyRule> egress = rules(spec.list(EGRESS), "to");
        // The record, and its place in lists and in the set of names.
        budget.retain(2L * RECORD_BYTES + MemoryBudget.bytesOf(name));
        return new NamespacePolicy(
                budget.share(namespace),
                name,
                spec.find("podSelector").map(this::selector).orElse(Selector.ALL),
                budget.share(directions(spec, !egress.isEmpty()), RECORD_BYTES),
                budget.share(
                        Map.of(Direction.INGRESS, ingress, Direction.EGRESS, egress),
                        3L * OBJECT_BYTES));
    }

    private static Set<Direction> directions(PolicyField spec, boolean hasEgress) {
        Set<Direction> directions = EnumSet.noneOf(Direction.class);
        for (PolicyField type : spec.list("policyTypes").toList()) {
            directions.add(
                    switch (type.text()) {
                        case "Ingress" -> Direction.INGRESS;
                        case "Egress" -> Direction.EGRESS;
                        default -> throw type.invalid("Ingress or Egress");
                    });
        }
        return directions.isEmpty() ? defaultDirections(hasEgress) : directions;
    }

    /** The API server's default for {@code policyTypes}. */
    public static Set<Direction> defaultDirections(boolean hasEgress) {
        return hasEgress ? EnumSet.allOf(Direction.class) : EnumSet.of(Direction.INGRESS);
    }

    private List<PolicyRule> rules(Stream<PolicyField> rules, String peers) {
        return budget.share(
                rules.map(rule -> rule(rule.allowOnly(peers, "ports"), peers)).toList());
    }

    private PolicyRule rule(PolicyField rule, String peers) {
        return budget.share(
                new PolicyRule(
                        budget.share(rule.list(peers).map(this::peer).toList()),
                        merged(rule.list("ports").map(PolicyParser::port))),
                OBJECT_BYTES);
    }

    /** Merges numeric ports into one set, since there may be thousands. */
    List<PolicyPort> merged(Stream<PolicyPort> all) {
        List<PolicyPort> ports = new ArrayList<>();
        List<PortSet> numbers = new ArrayList<>();
        all.forEach(one -> {
            switch (one) {
                case PolicyPort.Numbers some -> numbers.add(some.ports());
                case PolicyPort.Name name ->
                        ports.add(
                                budget.share(
                                        name, OBJECT_BYTES + MemoryBudget.bytesOf(name.name())));
            }
        });
        if (!numbers.isEmpty()) {
            long bytes = 2L * OBJECT_BYTES + 2L * Integer.BYTES * numbers.size();
            ports.addFirst(budget.share(new PolicyPort.Numbers(PortSet.of(numbers)), bytes));
        }
        return budget.share(ports);
    }

    private Peer peer(PolicyField peer) {
        peer.allowOnly("podSelector", "namespaceSelector", "ipBlock");
        Optional<PolicyField> block = peer.find("ipBlock");
        Optional<Selector> pods = peer.find("podSelector").map(this::selector);
        Optional<Selector> namespaces = peer.find("namespaceSelector").map(this::labels);
        if (block.isPresent()) {
            if (pods.isPresent() || namespaces.isPresent()) {
                throw peer.invalid("either ipBlock or selectors");
            }
            return block(block.get().allowOnly("cidr", "except"));
        }
        if (pods.isEmpty() && namespaces.isEmpty()) {
            throw peer.invalid("podSelector, namespaceSelector or ipBlock");
        }
        return budget.share(
                new Peer.Workloads(pods.orElse(Selector.ALL), namespaces, isOfCluster),
                RECORD_BYTES);
    }

    private Peer block(PolicyField block) {
        AddressPrefix prefix =
                prefix(block.find("cidr").orElseThrow(() -> block.invalid("a cidr")));
        List<AddressPrefix> holes =
                block.list("except")
                        .map(hole -> {
                            AddressPrefix inner = prefix(hole);
                            if (!prefix.contains(inner)) {
                                throw hole.invalid("a range within " + prefix);
                            }
                            return inner;
                        })
                        .toList();
        return budget.share(new Peer.Block(prefix, budget.share(holes)), OBJECT_BYTES);
    }

    AddressPrefix prefix(PolicyField text) {
        return AddressPrefix.parse(text.text())
                .map(prefix -> budget.share(prefix, RECORD_BYTES))
                .orElseThrow(() -> text.invalid("a range like 10.0.0.0/8 or fd00::/8"));
    }

    private static PolicyPort port(PolicyField port) {
        port.allowOnly("protocol", "port", "endPort");
        Protocol protocol =
                port.find("protocol")
                        .map(text ->
                                Protocol.of(text.text())
                                        .orElseThrow(() -> text.invalid("TCP, UDP or SCTP")))
                        .orElse(Protocol.TCP);
        Optional<PolicyField> number = port.find("port");
        Optional<PolicyField> end = port.find("endPort");
        if (number.isEmpty()) {
            if (end.isPresent()) {
                throw port.invalid("a port together with endPort");
            }
            return new PolicyPort.Numbers(PortSet.of(protocol));
        }
        if (number.get().node().isText()) {
            if (number.get().text().matches("[0-9]*")) {
                throw number.get().invalid("a port as a number without quotes, or its name");
            }
            if (end.isPresent()) {
                throw port.invalid("a numeric port together with endPort");
            }
            return new PolicyPort.Name(number.get().text(), protocol);
        }
        int first = number(number.get());
        int last = end.map(PolicyParser::number).orElse(first);
        if (last < first) {
            throw port.invalid("an endPort that is not less than the port");
        }
        return new PolicyPort.Numbers(PortSet.of(protocol, first, last));
    }

    private static int number(PolicyField port) {
        return number(port, "a port, 1 to 65535, or its name");
    }

    static int number(PolicyField port, String expected) {
        int number =
                port.node().type() == SyntaxNode.Type.INTEGER
                        ? Integer.parseInt(port.node().text())
                        : 0;
        if (number < 1 || number > PORT_MAX) {
            throw port.invalid(expected);
        }
        return number;
    }

    /** Parses a container selector, which may also match names, subnets and host groups. */
    Selector selector(PolicyField selector) {
        selector.allowOnly("matchLabels", "matchExpressions", "names", "subnets", "hostGroups");
        return selector(
                selector,
                selector.list("names").map(this::name).toList(),
                selector.list("subnets").map(this::prefix).toList(),
                selector.list("hostGroups").map(PolicyField::text).map(budget::share).toList());
    }

    Selector labels(PolicyField selector) {
        return selector(
                selector.allowOnly("matchLabels", "matchExpressions"),
                List.of(),
                List.of(),
                List.of());
    }

    private Selector selector(
            PolicyField selector,
            List<Pattern> names,
            List<AddressPrefix> subnets,
            List<String> hostGroups) {
        return budget.share(
                new Selector(
                        selector.find("matchLabels").map(this::matchLabels).orElse(Map.of()),
                        budget.share(selector.list("matchExpressions").map(this::term).toList()),
                        budget.share(names),
                        budget.share(subnets),
                        budget.share(hostGroups)),
                RECORD_BYTES);
    }

    private Map<String, String> matchLabels(PolicyField all) {
        if (all.node().type() != SyntaxNode.Type.OBJECT) {
            throw all.invalid("labels with their values");
        }
        Map<String, String> labels = new HashMap<>();
        all.children()
                .forEach(label -> {
                    if (label.node().type() == SyntaxNode.Type.NULL) {
                        throw all.missing(label.node().key());
                    }
                    labels.put(budget.share(label.node().key()), budget.share(label.text()));
                });
        // Map.copyOf probes linearly, which is slow for many similar keys.
        return labels.size() <= SMALL_MAX
                ? budget.share(
                        Map.copyOf(labels), OBJECT_BYTES + 4L * REFERENCE_BYTES * labels.size())
                : budget.share(labels, 2L * OBJECT_BYTES * labels.size());
    }

    private Selector.Term term(PolicyField term) {
        term.allowOnly("key", "operator", "values");
        Selector.Operator operator =
                switch (term.text("operator")) {
                    case "In" -> Selector.Operator.IN;
                    case "NotIn" -> Selector.Operator.NOT_IN;
                    case "Exists" -> Selector.Operator.EXISTS;
                    case "DoesNotExist" -> Selector.Operator.DOES_NOT_EXIST;
                    default -> throw term.invalid("In, NotIn, Exists or DoesNotExist as operator");
                };
        Set<String> values =
                term.list("values")
                        .map(PolicyField::text)
                        .map(budget::share)
                        .collect(Collectors.toSet());
        boolean hasValues =
                operator == Selector.Operator.IN || operator == Selector.Operator.NOT_IN;
        if (values.isEmpty() == hasValues) {
            throw term.invalid(
                    hasValues ? "values for its operator" : "no values for its operator");
        }
        return budget.share(
                new Selector.Term(
                        budget.share(term.text("key")),
                        operator,
                        values.size() <= SMALL_MAX ? Set.copyOf(values) : values),
                2L * OBJECT_BYTES * (1 + values.size()));
    }

    private Pattern name(PolicyField name) {
        if (name.text().length() > GLOB_MAX) {
            throw name.invalid("a name of at most " + GLOB_MAX + " characters");
        }
        if (globs.size() == GLOBS_MAX) {
            globs.clear();
        }
        return globs.computeIfAbsent(
                name.text(),
                text -> {
                    long stars = text.chars().filter(letter -> letter == '*').count();
                    budget.retain(
                            PATTERN_BYTES
                                    + (Integer.BYTES + 1L) * text.length()
                                    + PATTERN_STAR_BYTES * stars);
                    return glob(text);
                });
    }

    /** Compiles a name in which {@code *} matches any text. */
    static Pattern glob(String name) {
        return Pattern.compile(
                GLOB_PART
                        .matcher(name)
                        .replaceAll(part ->
                                part.group().equals("*")
                                        ? ".*"
                                        : Matcher.quoteReplacement(Pattern.quote(part.group()))));
    }

    /** The inverse of {@link #glob}. */
    static String globText(Pattern glob) {
        return Pattern.compile("\\\\Q(.*?)\\\\E|\\.\\*")
                .matcher(glob.pattern())
                .replaceAll(part ->
                        part.group(1) == null ? "*" : Matcher.quoteReplacement(part.group(1)));
    }
}
