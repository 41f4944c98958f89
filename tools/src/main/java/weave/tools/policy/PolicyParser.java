package weave.tools.policy;

import static weave.tools.policy.MemoryBudget.OBJECT_BYTES;
import static weave.tools.policy.MemoryBudget.REFERENCE_BYTES;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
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
 * Reads NetworkPolicy objects of {@code networking.k8s.io/v1}. In files, selectors know two things
 * more than Kubernetes' do: {@code names} and {@code subnets}. It refuses what has no meaning;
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

    /** Recent patterns by their glob, as patterns have no equality. */
    private final Map<String, Pattern> globs = new HashMap<>();

    PolicyParser(MemoryBudget budget) {
        this.budget = budget;
    }

    /**
     * Reads one that an API server has validated.
     *
     * @param place where it stands, for messages
     * @throws PolicyException if it is none, or has what is not known here
     */
    public static NamespacePolicy policy(String place, JsonNode object) {
        MemoryBudget budget = new MemoryBudget();
        try (JsonParser parser = object.traverse()) {
            TokenStream in = new TokenStream(parser, budget, () -> {});
            in.next();
            return new PolicyParser(budget).policy(Fields.root(place, SyntaxNode.read(in, "", 0)));
        } catch (IOException | MemoryBudget.Exceeded e) {
            throw new PolicyException(place + ": " + e.getMessage(), e);
        }
    }

    NamespacePolicy policy(Fields object) {
        object.only("apiVersion", "kind", "metadata", "spec", "status");
        Fields metadata = object.required("metadata");
        String namespace =
                metadata.find("namespace")
                        .map(Fields::text)
                        .filter(text -> !text.isEmpty())
                        .orElse(PolicyControl.DEFAULT_NAMESPACE);
        String name = metadata.text("name");
        Fields spec =
                object.of(namespace + "/" + name)
                        .written("spec")
                        .orElseGet(() -> Fields.root("", SyntaxNode.object(0, List.of())))
                        .only("podSelector", "policyTypes", INGRESS, EGRESS);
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

    private static Set<Direction> directions(Fields spec, boolean hasEgress) {
        Set<Direction> directions = EnumSet.noneOf(Direction.class);
        for (Fields type : spec.list("policyTypes").toList()) {
            directions.add(
                    switch (type.text()) {
                        case "Ingress" -> Direction.INGRESS;
                        case "Egress" -> Direction.EGRESS;
                        default -> throw type.wrong("Ingress or Egress");
                    });
        }
        return directions.isEmpty() ? directionsLeftOut(hasEgress) : directions;
    }

    /** What the API server fills in. */
    public static Set<Direction> directionsLeftOut(boolean hasEgress) {
        return hasEgress ? EnumSet.allOf(Direction.class) : EnumSet.of(Direction.INGRESS);
    }

    private List<PolicyRule> rules(Stream<Fields> rules, String peers) {
        return budget.share(rules.map(rule -> rule(rule.only(peers, "ports"), peers)).toList());
    }

    private PolicyRule rule(Fields rule, String peers) {
        return budget.share(
                new PolicyRule(
                        budget.share(rule.list(peers).map(this::peer).toList()),
                        ports(rule.list("ports"))),
                OBJECT_BYTES);
    }

    /** Those with numbers become one: there may be thousands. */
    private List<PolicyPort> ports(Stream<Fields> all) {
        List<PolicyPort> ports = new ArrayList<>();
        List<PortSet> numbers = new ArrayList<>();
        all.forEach(one -> {
            switch (port(one)) {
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

    private Peer peer(Fields peer) {
        peer.only("podSelector", "namespaceSelector", "ipBlock");
        Optional<Fields> block = peer.find("ipBlock");
        Optional<Selector> pods = peer.find("podSelector").map(this::selector);
        Optional<Selector> namespaces = peer.find("namespaceSelector").map(this::labels);
        if (block.isPresent()) {
            if (pods.isPresent() || namespaces.isPresent()) {
                throw peer.wrong("either ipBlock or selectors");
            }
            return block(block.get().only("cidr", "except"));
        }
        if (pods.isEmpty() && namespaces.isEmpty()) {
            throw peer.wrong("podSelector, namespaceSelector or ipBlock");
        }
        return budget.share(
                new Peer.Workloads(pods.orElse(Selector.ALL), namespaces), RECORD_BYTES);
    }

    private Peer block(Fields block) {
        AddressPrefix prefix = prefix(block.find("cidr").orElseThrow(() -> block.wrong("a cidr")));
        List<AddressPrefix> holes =
                block.list("except")
                        .map(hole -> {
                            AddressPrefix inner = prefix(hole);
                            if (!prefix.contains(inner)) {
                                throw hole.wrong("a part of " + prefix);
                            }
                            return inner;
                        })
                        .toList();
        return budget.share(new Peer.Block(prefix, budget.share(holes)), OBJECT_BYTES);
    }

    private AddressPrefix prefix(Fields text) {
        return AddressPrefix.parse(text.text())
                .map(prefix -> budget.share(prefix, RECORD_BYTES))
                .orElseThrow(() -> text.wrong("a range like 10.0.0.0/8 or fd00::/8"));
    }

    private static PolicyPort port(Fields port) {
        port.only("protocol", "port", "endPort");
        Protocol protocol =
                port.find("protocol")
                        .map(text ->
                                Protocol.of(text.text())
                                        .orElseThrow(() -> text.wrong("TCP, UDP or SCTP")))
                        .orElse(Protocol.TCP);
        Optional<Fields> number = port.find("port");
        Optional<Fields> end = port.find("endPort");
        if (number.isEmpty()) {
            if (end.isPresent()) {
                throw port.wrong("a port for endPort to begin with");
            }
            return new PolicyPort.Numbers(PortSet.of(protocol));
        }
        if (number.get().node().isText()) {
            if (number.get().text().matches("[0-9]*")) {
                throw number.get().wrong("a port as a number without quotes, or its name");
            }
            if (end.isPresent()) {
                throw port.wrong("a number as port where there is an endPort");
            }
            return new PolicyPort.Name(number.get().text(), protocol);
        }
        int first = number(number.get());
        int last = end.map(PolicyParser::number).orElse(first);
        if (last < first) {
            throw port.wrong("an endPort that is not less than the port");
        }
        return new PolicyPort.Numbers(PortSet.of(protocol, first, last));
    }

    private static int number(Fields port) {
        int number =
                port.node().type() == SyntaxNode.Type.INTEGER
                        ? Integer.parseInt(port.node().text())
                        : 0;
        if (number < 1 || number > PORT_MAX) {
            throw port.wrong("a port, 1 to 65535, or its name");
        }
        return number;
    }

    /** Of containers, by more than labels. */
    private Selector selector(Fields selector) {
        selector.only("matchLabels", "matchExpressions", "names", "subnets");
        return selector(
                selector,
                selector.list("names").map(this::name).toList(),
                selector.list("subnets").map(this::prefix).toList());
    }

    private Selector labels(Fields selector) {
        return selector(selector.only("matchLabels", "matchExpressions"), List.of(), List.of());
    }

    private Selector selector(Fields selector, List<Pattern> names, List<AddressPrefix> subnets) {
        return budget.share(
                new Selector(
                        selector.find("matchLabels").map(this::matchLabels).orElse(Map.of()),
                        budget.share(selector.list("matchExpressions").map(this::term).toList()),
                        budget.share(names),
                        budget.share(subnets)),
                RECORD_BYTES);
    }

    private Map<String, String> matchLabels(Fields all) {
        if (all.node().type() != SyntaxNode.Type.OBJECT) {
            throw all.wrong("labels with their values");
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

    private Selector.Term term(Fields term) {
        term.only("key", "operator", "values");
        Selector.Operator operator =
                switch (term.text("operator")) {
                    case "In" -> Selector.Operator.IN;
                    case "NotIn" -> Selector.Operator.NOT_IN;
                    case "Exists" -> Selector.Operator.EXISTS;
                    case "DoesNotExist" -> Selector.Operator.DOES_NOT_EXIST;
                    default -> throw term.wrong("In, NotIn, Exists or DoesNotExist as operator");
                };
        Set<String> values =
                term.list("values")
                        .map(Fields::text)
                        .map(budget::share)
                        .collect(Collectors.toSet());
        boolean hasValues =
                operator == Selector.Operator.IN || operator == Selector.Operator.NOT_IN;
        if (values.isEmpty() == hasValues) {
            throw term.wrong(hasValues ? "values for its operator" : "no values for its operator");
        }
        return budget.share(
                new Selector.Term(
                        budget.share(term.text("key")),
                        operator,
                        values.size() <= SMALL_MAX ? Set.copyOf(values) : values),
                2L * OBJECT_BYTES * (1 + values.size()));
    }

    private Pattern name(Fields name) {
        if (name.text().length() > GLOB_MAX) {
            throw name.wrong("a name of at most " + GLOB_MAX + " characters");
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

    /** A name in which {@code *} stands for any text. */
    static Pattern glob(String name) {
        return Pattern.compile(
                GLOB_PART
                        .matcher(name)
                        .replaceAll(part ->
                                part.group().equals("*")
                                        ? ".*"
                                        : Matcher.quoteReplacement(Pattern.quote(part.group()))));
    }

    /** The name that such a pattern was made of. */
    static String written(Pattern glob) {
        return Pattern.compile("\\\\Q(.*?)\\\\E|\\.\\*")
                .matcher(glob.pattern())
                .replaceAll(part ->
                        part.group(1) == null ? "*" : Matcher.quoteReplacement(part.group(1)));
    }
}
