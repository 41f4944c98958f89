package weave.tools.policy.file;

import static weave.tools.policy.file.PolicyProblem.Kind.DOUBTFUL;
import static weave.tools.policy.file.PolicyProblem.Kind.FAULTY;
import static weave.tools.policy.file.PolicyProblem.Kind.IGNORED;
import static weave.tools.policy.file.PolicyProblem.Kind.NONCONFORMING;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.tools.policy.file.PolicyProblem.Kind;

/**
 * Applies the API server's validation to a policy that {@link PolicyParser} has accepted, and warns
 * about legal constructs that have no effect or allow more than they seem to.
 */
final class PolicyValidator {
    private static final Pattern PORT_RANGE = Pattern.compile("(\\d{1,5}) *[-:–] *(\\d{1,5})");
    private static final Pattern LEADING_ZERO = Pattern.compile("(^|[./])0\\d");
    private static final Pattern PADDED = Pattern.compile("/0\\d|\\p{XDigit}{5}");
    private static final int CIDR_LENGTH_MAX = 43;

    private final ProblemCollector problems;

    /** The kind of problem for a label that only other runtimes than Kubernetes permit. */
    private final Kind foreignLabel;

    private PolicyValidator(ProblemCollector problems, Kind foreignLabel) {
        this.problems = problems;
        this.foreignLabel = foreignLabel;
    }

    /** For the parts of a custom resource, whose selectors the API server does not validate. */
    static PolicyValidator ofCustomResource(ProblemCollector problems) {
        return new PolicyValidator(problems, DOUBTFUL);
    }

    /**
     * @param policy the result of parsing the object
     */
    static List<PolicyProblem> check(PolicyField object, NamespacePolicy policy) {
        PolicyValidator validator = new PolicyValidator(new ProblemCollector(), NONCONFORMING);
        PolicyField named = object.withOwner(policy.fullName());
        new MetadataValidator(validator.problems).check(named);
        named.find("spec").ifPresent(spec -> validator.spec(spec, policy));
        if (named.find("spec").flatMap(spec -> spec.find("podSelector")).isEmpty()) {
            validator.problems.add(
                    DOUBTFUL,
                    named,
                    "spec.podSelector is missing, which selects the whole namespace: write"
                            + " podSelector: {} if that is meant");
        }
        return validator.problems.all();
    }

    private void spec(PolicyField spec, NamespacePolicy policy) {
        spec.find("podSelector")
                .ifPresent(selector -> {
                    selector(selector);
                    if (Selection.isContradictory(policy.selector())) {
                        problems.add(
                                IGNORED,
                                selector,
                                selector.path() + " contradicts itself and selects no container");
                    }
                });
        if (spec.list("policyTypes").count() > Direction.values().length) {
            problems.invalid(NONCONFORMING, spec.required("policyTypes"), "at most two types");
        }
        rules(spec, "ingress", "from", policy.directions().contains(Direction.INGRESS));
        rules(spec, "egress", "to", policy.directions().contains(Direction.EGRESS));
    }

    private void rules(PolicyField spec, String field, String peers, boolean isEnforced) {
        Optional<PolicyField> rules = spec.findIncludingNull(field);
        if (rules.isPresent() && !isEnforced) {
            String type = field.equals("egress") ? "Egress" : "Ingress";
            // Exported and generated policies often have an empty list beside explicit types.
            boolean isOversight = spec.hasContent(field) || !spec.hasContent("policyTypes");
            problems.add(
                    isOversight ? IGNORED : DOUBTFUL,
                    rules.get(),
                    "%s has no effect, and all %s is allowed: add %s to policyTypes"
                            .formatted(rules.get().path(), field, type));
        }
        spec.list(field)
                .forEach(rule -> {
                    empty(DOUBTFUL, rule, peers, "which allows every peer");
                    empty(DOUBTFUL, rule, "ports", "which allows every port");
                    rule.list(peers).forEach(this::peer);
                    rule.list("ports").forEach(port -> port.find("port").ifPresent(this::port));
                });
    }

    void empty(Kind kind, PolicyField parent, String field, String effect) {
        parent.findIncludingNull(field)
                .filter(_ -> !parent.hasContent(field))
                .ifPresent(list ->
                        problems.add(
                                kind,
                                list,
                                list.path() + " is empty, " + effect + ": fill it or remove it"));
    }

    private void peer(PolicyField peer) {
        peer.find("podSelector").ifPresent(this::selector);
        peer.find("namespaceSelector").ifPresent(this::selector);
        peer.find("ipBlock").ifPresent(this::block);
    }

    private void block(PolicyField block) {
        AddressPrefix whole = cidr(block.required("cidr"), true);
        block.list("except")
                .forEach(hole -> {
                    if (cidr(hole, true).equals(whole)) {
                        problems.invalid(FAULTY, hole, "a range that is smaller than the cidr");
                    }
                });
    }

    private AddressPrefix cidr(PolicyField field, boolean needsLength) {
        String text = field.text();
        AddressPrefix prefix = AddressPrefix.parse(text).orElseThrow();
        int slash = text.indexOf('/');
        if (slash < 0) {
            if (needsLength) {
                boolean isUnspecified = text.equals("0.0.0.0") || text.equals("::");
                String single = text.contains(":") ? "/128" : "/32";
                problems.invalid(
                        NONCONFORMING,
                        field,
                        text + (isUnspecified ? "/0 for all addresses" : single));
            }
            return prefix;
        }
        if (hasHostBits(text, prefix) || isLegacyForm(text)) {
            problems.add(DOUBTFUL, field, field.describe() + ", which means " + prefix);
        }
        return prefix;
    }

    /** Checks a range as CEL's {@code isCIDR} does, which rejects the legacy forms. */
    void strictCidr(PolicyField field, boolean allowsHostBits) {
        String text = field.text();
        AddressPrefix prefix = AddressPrefix.parse(text).orElseThrow();
        if (text.contains("/")
                && (isLegacyForm(text)
                        || PADDED.matcher(text).find()
                        || text.length() > CIDR_LENGTH_MAX
                        || (!allowsHostBits && hasHostBits(text, prefix)))) {
            problems.invalid(NONCONFORMING, field, prefix.toString());
        } else {
            cidr(field, true);
        }
    }

    private static AddressPrefix address(String cidr) {
        return AddressPrefix.parse(cidr.substring(0, cidr.indexOf('/'))).orElseThrow();
    }

    private static boolean hasHostBits(String text, AddressPrefix prefix) {
        AddressPrefix address = address(text);
        return address.high() != prefix.high() || address.low() != prefix.low();
    }

    /** An IPv4-mapped address, or one with leading zeros. */
    private static boolean isLegacyForm(String text) {
        return text.contains(":") ? address(text).isIpv4() : LEADING_ZERO.matcher(text).find();
    }

    private void port(PolicyField port) {
        if (!port.node().isText()) {
            return;
        }
        Matcher range = PORT_RANGE.matcher(port.text());
        if (range.matches()) {
            problems.invalid(
                    FAULTY,
                    port,
                    "port: %s and endPort: %s".formatted(range.group(1), range.group(2)));
        } else if (!NameSyntax.isPortName(port.text())) {
            problems.invalid(
                    FAULTY, port, "one number, or a name: up to 15 of a-z, 0-9 and single '-'");
        } else {
            problems.checkQuoted(port);
            portName(port);
        }
    }

    void portName(PolicyField port) {
        problems.add(
                DOUBTFUL,
                port,
                port.describe() + ", which matches only in Kubernetes pods: use the number");
    }

    void selector(PolicyField selector) {
        selector.find("matchLabels").stream()
                .flatMap(PolicyField::children)
                .forEach(label -> {
                    key(label, label.node().key());
                    value(label);
                });
        selector.list("matchExpressions")
                .forEach(term -> {
                    key(term.required("key"), term.text("key"));
                    problems.checkQuoted(term.required("key"));
                    term.list("values").forEach(this::value);
                });
        empty(FAULTY, selector, "names", "which would select every container");
        empty(FAULTY, selector, "subnets", "which would select every container");
        empty(FAULTY, selector, "hostGroups", "which would select every container");
        selector.list("hostGroups")
                .filter(group -> !NameSyntax.isHostGroup(group.text()))
                .forEach(group ->
                        problems.invalid(FAULTY, group, "one group: up to 63 of a-z, 0-9 and '-'"));
        selector.list("names")
                .filter(name -> !NameSyntax.isContainerGlob(name.text()))
                .forEach(name ->
                        problems.invalid(FAULTY, name, "one container name, with * for any text"));
        selector.list("subnets").forEach(subnet -> cidr(subnet, false));
    }

    private void key(PolicyField at, String key) {
        if (!NameSyntax.isLabelKey(key)) {
            problems.invalidKey(NameSyntax.isPlausibleKey(key) ? foreignLabel : FAULTY, at, key);
        }
    }

    private void value(PolicyField value) {
        problems.checkQuoted(value);
        if (value.text().isEmpty()) {
            problems.add(
                    DOUBTFUL, value, value.path() + " is empty, and matches only an empty label");
        } else if (!NameSyntax.isLabelValue(value.text())) {
            problems.invalid(
                    NameSyntax.isPlausibleValue(value.text()) ? foreignLabel : FAULTY,
                    value,
                    ProblemCollector.LABEL_VALUE);
        }
    }
}
