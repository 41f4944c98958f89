package weave.tools.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.policy.AddressPrefix;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Policies;
import weave.core.policy.Protocol;
import weave.core.policy.Remote;
import weave.core.policy.Workload;
import weave.testkit.Vectors;
import weave.tools.policy.file.PolicyParser;

/**
 * A cluster, its policies, and the connections that must pass: one step of a case in {@code
 * netpol-cases.json}, whose first lines explain the symbols. The expected verdicts were computed by
 * our own model of the NetworkPolicy specification, not taken from Kubernetes' conformance tests.
 *
 * @param cluster the cluster's state at this step
 * @param written the policies as API objects
 * @param features the features that the case covers
 * @param expected for each probe, such as {@code TCP/80} or {@code UDP/53 v6}, and each source, one
 *     symbol per endpoint, in order
 */
public record PolicyCase(
        String name,
        JsonNode cluster,
        JsonNode written,
        Set<String> features,
        Policies policies,
        Map<String, End> ends,
        Map<String, Map<String, String>> expected) {
    private static final Set<String> ENDED = Set.of("Succeeded", "Failed");

    /**
     * A client or server of a connection.
     *
     * @param node the node that it is or runs on; empty outside the cluster
     * @param workload empty if it is not a pod
     */
    public record End(String node, List<AddressPrefix> addresses, Optional<Workload> workload) {
        public Optional<AddressPrefix> address(boolean isIpv4) {
            return addresses.stream().filter(one -> one.isIpv4() == isIpv4).findFirst();
        }

        public boolean isNode() {
            return workload.isEmpty() && !node.isEmpty();
        }
    }

    /** A connection and its expected verdict. */
    public record Probe(
            String name, End from, End to, Protocol protocol, int port, boolean isIpv4, char sign) {
        /** Whether a node connects to a container that runs on it, which always passes. */
        boolean isWithinNode() {
            return from.isNode() && from.node().equals(to.node());
        }

        Remote source() {
            return new Remote(from.address(isIpv4).orElseThrow(), from.workload());
        }

        Remote destination() {
            return new Remote(to.address(isIpv4).orElseThrow(), to.workload());
        }
    }

    /** Each step of each case. */
    public static List<PolicyCase> all() {
        JsonNode document = Vectors.document("netpol-cases");
        List<PolicyCase> all = new ArrayList<>();
        for (JsonNode one : document.path("cases")) {
            JsonNode cluster = document.path("clusters").path(one.path("cluster").asText());
            for (JsonNode step : one.path("steps")) {
                cluster = merged(cluster, step.path("change"));
                String name = one.path("id").asText() + " step " + all.size();
                all.add(of(name, one.path("features"), cluster, step));
            }
        }
        return all;
    }

    /** Applies a JSON merge patch (RFC 7386). */
    private static JsonNode merged(JsonNode base, JsonNode change) {
        if (change.isMissingNode()) {
            return base;
        }
        if (!change.isObject()) {
            return change;
        }
        ObjectNode result =
                base.isObject() ? base.deepCopy() : JsonNodeFactory.instance.objectNode();
        change.properties()
                .forEach(field -> {
                    if (field.getValue().isNull()) {
                        result.remove(field.getKey());
                    } else {
                        result.set(
                                field.getKey(),
                                merged(result.path(field.getKey()), field.getValue()));
                    }
                });
        return result;
    }

    private static PolicyCase of(String name, JsonNode features, JsonNode cluster, JsonNode step) {
        Map<String, Map<String, String>> namespaces = new HashMap<>();
        cluster.path("namespaces")
                .properties()
                .forEach(space -> {
                    Map<String, String> labels = texts(space.getValue());
                    labels.put("kubernetes.io/metadata.name", space.getKey());
                    namespaces.put(space.getKey(), labels);
                });
        List<NamespacePolicy> policies = new ArrayList<>();
        step.path("policies").forEach(one -> policies.add(PolicyParser.policy(name, one)));
        Map<String, Map<String, String>> expected = new LinkedHashMap<>();
        step.path("expected")
                .properties()
                .forEach(probe -> expected.put(probe.getKey(), texts(probe.getValue())));
        Set<String> about = new HashSet<>();
        features.forEach(feature -> about.add(feature.asText()));
        return new PolicyCase(
                name,
                cluster,
                step.path("policies"),
                about,
                new Policies(List.of(), policies, List.of(), namespaces),
                ends(cluster),
                expected);
    }

    private static Map<String, End> ends(JsonNode cluster) {
        Map<String, End> ends = new LinkedHashMap<>();
        cluster.path("pods")
                .properties()
                .forEach(pod -> {
                    JsonNode its = pod.getValue();
                    boolean isWorkload =
                            !its.path("hostNetwork").asBoolean()
                                    && !ENDED.contains(its.path("phase").asText());
                    if (isWorkload) {
                        List<AddressPrefix> addresses = addresses(its.path("ips"));
                        ends.put(
                                pod.getKey(),
                                new End(
                                        its.path("node").asText(),
                                        addresses,
                                        Optional.of(workload(pod.getKey(), its, addresses))));
                    }
                });
        cluster.path("nodes")
                .properties()
                .forEach(node ->
                        ends.put(
                                node.getKey(),
                                new End(
                                        node.getKey(),
                                        addresses(node.getValue()),
                                        Optional.empty())));
        cluster.path("outside")
                .properties()
                .forEach(host ->
                        ends.put(
                                host.getKey(),
                                new End("", addresses(host.getValue()), Optional.empty())));
        return ends;
    }

    private static Workload workload(String name, JsonNode pod, List<AddressPrefix> addresses) {
        List<Workload.NamedPort> ports = new ArrayList<>();
        pod.path("ports")
                .properties()
                .forEach(port -> {
                    String[] parts = port.getValue().asText().split("/");
                    ports.add(
                            new Workload.NamedPort(
                                    port.getKey(),
                                    Protocol.valueOf(parts[0]),
                                    Integer.parseInt(parts[1])));
                });
        String[] parts = name.split("/");
        return new Workload(parts[0], parts[1], texts(pod.path("labels")), addresses, ports);
    }

    private static List<AddressPrefix> addresses(JsonNode texts) {
        List<AddressPrefix> addresses = new ArrayList<>();
        texts.forEach(text -> addresses.add(AddressPrefix.parse(text.asText()).orElseThrow()));
        return addresses;
    }

    private static Map<String, String> texts(JsonNode object) {
        Map<String, String> texts = new HashMap<>();
        object.properties().forEach(field -> texts.put(field.getKey(), field.getValue().asText()));
        return texts;
    }

    /** All possible connections, each with its expected verdict. */
    public List<Probe> probes() {
        List<Probe> probes = new ArrayList<>();
        expected.forEach((probe, rows) -> {
            String[] parts = probe.split("[/ ]");
            rows.forEach((source, signs) -> {
                int column = 0;
                for (Map.Entry<String, End> to : ends.entrySet()) {
                    char sign = signs.charAt(column++);
                    if (sign != '-' && sign != '=') {
                        probes.add(
                                new Probe(
                                        name + ": " + source + " -> " + to.getKey() + " " + probe,
                                        ends.get(source),
                                        to.getValue(),
                                        Protocol.valueOf(parts[0]),
                                        Integer.parseInt(parts[1]),
                                        parts.length < 3,
                                        sign));
                    }
                }
            });
        });
        return probes;
    }

    /** All containers of the cluster. */
    List<Workload> workloads() {
        return ends.values().stream().flatMap(end -> end.workload().stream()).toList();
    }
}
