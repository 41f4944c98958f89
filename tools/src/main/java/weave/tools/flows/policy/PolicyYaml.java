package weave.tools.flows.policy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.PortSet;
import weave.tools.policy.file.PolicyNamespaces;
import weave.tools.support.TerminalText;

/**
 * Writes policies as commented YAML. All values have passed {@link NameSyntax}, so none needs
 * escaping.
 */
final class PolicyYaml {
    private static final int NAME_LENGTH_MAX = 200;

    /** Text that YAML 1.1, which kubectl uses, reads as a string without quotes. */
    private static final Pattern PLAIN =
            Pattern.compile("(?i)(?!(y|n|yes|no|on|off|true|false|null)$)[a-z][-a-z0-9_./]*");

    private final Map<String, Map<String, String>> namespaces;
    private final Set<String> usedNames = new HashSet<>();
    private final StringBuilder text = new StringBuilder();

    PolicyYaml(Map<String, Map<String, String>> namespaces) {
        this.namespaces = namespaces;
    }

    void comment(String line) {
        text.append("# ").append(TerminalText.oneLine(line)).append('\n');
    }

    void policy(PolicyDraft draft) {
        text.append("---\n");
        draft.notes().forEach(this::comment);
        text.append(
                """
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata:
                  name: %s
                  namespace: %s
                spec:
                  podSelector: %s
                  policyTypes: [Ingress, Egress]
                """
                        .formatted(
                                name(draft.id().namespace(), shortName(draft.id())),
                                scalar(draft.id().namespace()),
                                selector(draft.selector())));
        rules(draft, Direction.INGRESS, "ingress", "from");
        rules(draft, Direction.EGRESS, "egress", "to");
        if (!draft.domains().byName().isEmpty()) {
            text.append("---\n");
            comment("These destinations were allowed by name, which needs a ClusterNetworkPolicy.");
            domainPolicy(draft, "", draft.domains());
        }
        if (!draft.deniedDomains().byName().isEmpty()) {
            text.append("---\n");
            comment("These names were DENIED, or would be: remove those that must stay blocked.");
            List<String> tiered =
                    draft.denyingPolicies().stream().filter(name -> !name.contains("/")).toList();
            if (!tiered.isEmpty()) {
                comment(
                        "If an Admin policy stays, move these rules before its Deny. Denied by: "
                                + String.join(", ", tiered));
            }
            domainPolicy(draft, "-denied", draft.deniedDomains());
        }
    }

    /** Only the Admin tier can add to what a NetworkPolicy allows; it comes last there. */
    private void domainPolicy(PolicyDraft draft, String suffix, DomainRules domains) {
        text.append(
                """
                apiVersion: policy.networking.k8s.io/v1alpha2
                kind: ClusterNetworkPolicy
                metadata:
                  name: %s
                spec:
                  tier: Admin
                  priority: 1000
                  subject:
                    pods:
                      namespaceSelector: %s
                      podSelector: %s
                  egress:
                """
                        .formatted(
                                name(
                                        "",
                                        draft.id().namespace()
                                                + "-"
                                                + shortName(draft.id())
                                                + suffix),
                                named(draft.id().namespace()),
                                selector(draft.selector())));
        SortedMap<String, List<String>> namesByPorts = new TreeMap<>();
        domains.byName()
                .forEach((name, ports) ->
                        namesByPorts
                                .computeIfAbsent(protocols(ports), _ -> new ArrayList<>())
                                .add(scalar(name)));
        namesByPorts.forEach((protocols, names) -> {
            text.append("  - action: Accept\n    to:\n");
            names.stream()
                    .gather(Gatherers.windowFixed(DomainRules.ITEMS_MAX))
                    .forEach(some ->
                            text.append("    - domainNames: " + list(some.stream()) + "\n"));
            text.append("    protocols:\n").append(protocols);
        });
    }

    private static String protocols(PortSet ports) {
        return ports.ranges().stream()
                .map(range ->
                        "    - %s: {destinationPort: {%s}}\n"
                                .formatted(
                                        range.protocol().name().toLowerCase(Locale.ROOT),
                                        range.first() == range.last()
                                                ? "number: " + range.first()
                                                : "range: {start: %d, end: %d}"
                                                        .formatted(range.first(), range.last())))
                .collect(Collectors.joining());
    }

    private static String shortName(WorkloadId id) {
        return id.group().equals(id.namespace()) ? id.name() : id.toString();
    }

    /** The prefix keeps {@code kubectl apply} from replacing a handwritten policy. */
    private String name(String namespace, String workload) {
        String whole = "observed-" + workload;
        String base =
                whole.substring(0, Math.min(whole.length(), NAME_LENGTH_MAX))
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z0-9]+", "-")
                        .replaceFirst("-$", "");
        String name = base;
        for (int number = 2; !usedNames.add(namespace + "/" + name); number++) {
            name = base + "-" + number;
        }
        return name;
    }

    /** Peers with the same ports share a rule. */
    private void rules(PolicyDraft draft, Direction direction, String key, String peersKey) {
        SortedMap<String, SortedSet<String>> peersByPorts = new TreeMap<>();
        draft.rules(direction)
                .forEach((peer, ports) ->
                        peersByPorts
                                .computeIfAbsent(ports(ports), _ -> new TreeSet<>())
                                .add(peer(peer, draft.id().namespace())));
        if (!peersByPorts.isEmpty()) {
            text.append("  ").append(key).append(":\n");
        }
        peersByPorts.forEach((ports, peers) -> {
            text.append("  - ").append(peersKey).append(":\n");
            peers.forEach(peer -> text.append("    - ").append(peer).append('\n'));
            text.append("    ports:\n").append(ports);
        });
    }

    private static String ports(PortSet ports) {
        StringBuilder lines = new StringBuilder();
        for (PortSet.Range range : ports.ranges()) {
            String end = range.last() == range.first() ? "" : ", endPort: " + range.last();
            lines.append(
                    "    - {protocol: "
                            + range.protocol()
                            + ", port: "
                            + range.first()
                            + end
                            + "}\n");
        }
        return lines.toString();
    }

    private String peer(RulePeer peer, String home) {
        return switch (peer) {
            case RulePeer.Pods(PodSelector pods) ->
                    "podSelector: "
                            + selector(pods)
                            + (pods.namespace().equals(home)
                                    ? ""
                                    : "\n      namespaceSelector: " + namespace(pods));
            case RulePeer.Block(AddressPrefix cidr, List<AddressPrefix> except) ->
                    "ipBlock: {cidr: "
                            + cidr(cidr)
                            + (except.isEmpty()
                                    ? ""
                                    : ", except: " + list(except.stream().map(PolicyYaml::cidr)))
                            + "}";
        };
    }

    /** Outside Kubernetes, older daemons give the namespaces of pods no labels. */
    private String namespace(PodSelector pods) {
        boolean isLabelled = pods.names().isEmpty() || namespaces.containsKey(pods.namespace());
        return isLabelled ? named(pods.namespace()) : "{}";
    }

    private static String named(String namespace) {
        return "{" + matchLabels(Map.of(PolicyNamespaces.NAME_LABEL, namespace)) + "}";
    }

    private static String selector(PodSelector selector) {
        StringJoiner fields = new StringJoiner(", ", "{", "}");
        if (!selector.labels().isEmpty()) {
            fields.add(matchLabels(selector.labels()));
        }
        if (!selector.keys().isEmpty()) {
            fields.add(
                    "matchExpressions: "
                            + list(
                                    selector.keys().entrySet().stream()
                                            .map(PolicyYaml::expression)));
        }
        if (!selector.names().isEmpty()) {
            fields.add("names: " + list(selector.names().stream().map(PolicyYaml::scalar)));
        }
        return fields.toString();
    }

    private static String expression(Map.Entry<String, Boolean> key) {
        return "{key: %s, operator: %s}"
                .formatted(scalar(key.getKey()), key.getValue() ? "Exists" : "DoesNotExist");
    }

    private static String matchLabels(Map<String, String> labels) {
        return labels.entrySet().stream()
                .map(label -> scalar(label.getKey()) + ": " + scalar(label.getValue()))
                .sorted()
                .collect(Collectors.joining(", ", "matchLabels: {", "}"));
    }

    private static String cidr(AddressPrefix prefix) {
        if (prefix.isIpv4()) {
            return prefix + (prefix.isSingle() ? "/32" : "");
        }
        return scalar(prefix + (prefix.isSingle() ? "/128" : ""));
    }

    private static String list(Stream<String> items) {
        return items.sorted().collect(Collectors.joining(", ", "[", "]"));
    }

    private static String scalar(String value) {
        return PLAIN.matcher(value).matches() ? value : '"' + value + '"';
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
