package weave.tools.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.tools.kubernetes.FakePolicyObjects.Kind;
import weave.tools.policy.PolicyCase;
import weave.tools.policy.PolicyCase.End;
import weave.tools.policy.PolicyCase.Probe;

/**
 * A cluster on two hosts that becomes that of one case after the other. Its nodes are on the hosts
 * in turn, its pods are plugged in by CNI with their addresses, and hosts outside are behind a
 * cable to each of the two.
 *
 * <pre>
 *   pods ─ one ═══ overlay ═══ two ─ pods
 *           └────── outside ─────┘
 * </pre>
 */
final class PolicyCluster implements AutoCloseable {
    private static final List<String> OUTSIDE = List.of("198.51.100.0/24", "203.0.113.0/24");
    private static final String MARK_FROM = "10.47.255.1";
    private static final String MARK_TO = "10.47.255.2";

    private final Lab lab;
    private final ClusterApi api = new ClusterApi();
    private final List<Member> members = new ArrayList<>();
    private final NetworkNamespace outside;
    private final Map<String, Pod> pods = new TreeMap<>();
    private final Map<String, Box> boxes = new HashMap<>();
    private int steps;

    /** One of the two hosts, and its address towards those outside. */
    private record Member(Host host, CniRuntime runtime, String side) {}

    /** Where a pod is, and with which addresses. */
    private record Pod(Member member, List<String> addresses) {}

    PolicyCluster(Lab lab, String left, String right) throws Exception {
        this.lab = lab;
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        outside = lab.namespace("outside");
        one.start(api.join(one, "--no-dns", "--datapath=" + left));
        two.start(api.join(two, "--no-dns", "--datapath=" + right));
        one.awaitConnectedTo(two);
        for (Host host : List.of(one, two)) {
            int number = members.size() + 1;
            // The first answer to a pod's request is the host's address in the pod's network.
            host.weave("expose", "--without-masquerade", "10.47.0." + number + "/12").orFail();
            members.add(new Member(host, new CniRuntime(host), "10.98." + number + ".1"));
            cable(host, number);
        }
    }

    /** Has the host route between its pods and those outside. */
    private void cable(Host host, int number) {
        String end = "side" + number;
        NetworkNamespace.join(host.namespace(), end, outside, end);
        host.namespace().ip("addr add 10.98." + number + ".1/24 dev " + end);
        outside.ip("addr add 10.98." + number + ".2/24 dev " + end);
        for (String network : OUTSIDE) {
            host.namespace().ip("route add " + network + " via 10.98." + number + ".2");
        }
        // Answers go by the pod's own host, wherever the question came from.
        String settings = "sysctl -w net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=0";
        host.namespace().run(settings.split(" ")).orFail();
    }

    /** Returns when both hosts have what the step wishes in force. */
    void become(PolicyCase step) {
        addHosts(step);
        String mark = "step-" + ++steps;
        JsonNode marked = ClusterApi.read("{\"step\": \"" + mark + "\"}");
        List<JsonNode> spaces = new ArrayList<>();
        JsonNode cluster = step.cluster();
        cluster.path("namespaces")
                .properties()
                .forEach(one -> spaces.add(ClusterApi.namespace(one.getKey(), one.getValue())));
        spaces.add(ClusterApi.namespace("mark", marked));
        List<JsonNode> described = new ArrayList<>();
        cluster.path("pods")
                .properties()
                .forEach(one -> described.add(described(one.getKey(), one.getValue())));
        for (String address : List.of(MARK_FROM, MARK_TO)) {
            ObjectNode pod = ClusterApi.pod("mark/" + address, marked);
            pod.withArray("/status/podIPs").addObject().put("ip", address);
            described.add(pod);
        }
        List<JsonNode> policies = new ArrayList<>();
        step.written().forEach(policies::add);
        policies.add(marking(mark));
        api.lists().replace(Kind.NAMESPACES, spaces);
        api.lists().replace(Kind.PODS, described);
        api.lists().replace(Kind.POLICIES, policies);
        plug(step);
        for (Member member : members) {
            Await.until(
                    () -> member.host.nickname() + " has it in force: " + explained(member),
                    Host.SOON,
                    () -> explained(member).contains(": passes\n"));
        }
    }

    private String explained(Member member) {
        return member.host.get(
                "/policy/explain?from=" + MARK_FROM + "&to=" + MARK_TO + "&port=TCP/" + steps);
    }

    /**
     * Lets a connection pass where this step's pods, namespaces and policies are all known; those
     * of the step before allow another port.
     */
    private ObjectNode marking(String mark) {
        return ClusterApi.policy(
                "mark/mark",
                """
                {"podSelector": {}, "ingress": [{"from": [
                    {"namespaceSelector": {"matchLabels": {"step": "%s"}},
                     "podSelector": {"matchLabels": {"step": "%s"}}}],
                    "ports": [{"port": %d}]}]}
                """
                        .formatted(mark, mark, steps));
    }

    private static ObjectNode described(String name, JsonNode written) {
        ObjectNode pod = ClusterApi.pod(name, written.path("labels"));
        pod.withObject("/spec").put("hostNetwork", written.path("hostNetwork").asBoolean());
        var ports = pod.withArray("/spec/containers").addObject().putArray("ports");
        written.path("ports")
                .properties()
                .forEach(port -> {
                    String[] number = port.getValue().asText().split("/");
                    ports.addObject()
                            .put("name", port.getKey())
                            .put("protocol", number[0])
                            .put("containerPort", Integer.parseInt(number[1]));
                });
        pod.withObject("/status").put("phase", written.path("phase").asText("Running"));
        written.path("ips")
                .forEach(ip -> pod.withArray("/status/podIPs").addObject().put("ip", ip.asText()));
        return pod;
    }

    private Member member(PolicyCase step, String node) {
        List<String> nodes = new ArrayList<>();
        step.cluster().path("nodes").fieldNames().forEachRemaining(nodes::add);
        return members.get(nodes.indexOf(node) % members.size());
    }

    /** Gives nodes and those outside their addresses. */
    private void addHosts(PolicyCase step) {
        for (End end : step.ends().values()) {
            if (end.isNode()) {
                Member own = member(step, end.node());
                String address = ipv4(end);
                own.host.namespace().ip("addr replace " + address + "/32 dev lo");
                outside.ip("route replace " + address + " via " + own.side);
                members.stream()
                        .filter(other -> other != own)
                        .map(other -> other.host.namespace())
                        .forEach(other ->
                                other.ip(
                                        "route replace " + address + " via " + own.host.address()));
            } else if (end.workload().isEmpty()) {
                outside.ip("addr replace " + ipv4(end) + "/32 dev lo");
            }
        }
    }

    private static String ipv4(End end) {
        return PolicyProbes.address(end, true).getHostAddress();
    }

    private Map<String, Pod> wanted(PolicyCase step) {
        Map<String, Pod> wanted = new TreeMap<>();
        step.ends()
                .forEach((name, end) -> {
                    if (end.workload().isPresent()) {
                        List<String> addresses =
                                Stream.of(true, false)
                                        .filter(isIpv4 -> end.address(isIpv4).isPresent())
                                        .map(isIpv4 ->
                                                PolicyProbes.address(end, isIpv4).getHostAddress())
                                        .toList();
                        wanted.put(name, new Pod(member(step, end.node()), addresses));
                    }
                });
        return wanted;
    }

    /**
     * Unplugs who has ended or changed first, as others may get those addresses. Those of whom this
     * cluster does not know at all are not in the way, and may be wanted again.
     */
    private void plug(PolicyCase step) {
        Map<String, Pod> wanted = wanted(step);
        List<String> gone =
                pods.keySet().stream()
                        .filter(step.cluster().path("pods")::has)
                        .filter(name -> !pods.get(name).equals(wanted.get(name)))
                        .toList();
        gone.parallelStream()
                .forEach(name -> pods.get(name).member.runtime.delete(boxes.get(name)).orFail());
        gone.forEach(pods::remove);
        List<String> come =
                wanted.keySet().stream().filter(name -> !pods.containsKey(name)).toList();
        come.forEach(name -> boxes.computeIfAbsent(name, _ -> new Box(lab, "pod")));
        come.parallelStream().forEach(name -> plug(name, wanted.get(name)));
        pods.putAll(wanted);
    }

    private void plug(String name, Pod pod) {
        Optional<String> ipv4 =
                pod.addresses.stream().filter(address -> address.contains(".")).findFirst();
        pod.member.runtime.addPod(boxes.get(name), name, ipv4).orFail();
        ipv4.ifPresent(
                address -> outside.ip("route replace " + address + " via " + pod.member.side));
        pod.addresses.stream()
                .filter(address -> address.contains(":"))
                .forEach(address ->
                        boxes.get(name)
                                .namespace()
                                .ip("addr add " + address + "/16 dev eth0 nodad"));
    }

    /** Where everybody is who takes part in the step. */
    Map<End, NetworkNamespace> places(PolicyCase step) {
        Map<End, NetworkNamespace> places = new HashMap<>();
        step.ends().forEach((name, end) -> places.put(end, place(step, name, end)));
        return places;
    }

    private NetworkNamespace place(PolicyCase step, String name, End end) {
        if (end.workload().isPresent()) {
            return boxes.get(name).namespace();
        }
        return end.isNode() ? member(step, end.node()).host.namespace() : outside;
    }

    /**
     * The connections that there can be here: a host that is two nodes is not another node for its
     * own pods, and only pods have IPv6.
     */
    List<Probe> probes(PolicyCase step) {
        return step.probes().stream()
                .filter(probe -> probe.isIpv4() || isOfPods(probe))
                .filter(probe -> !probe.from().isNode() || isAsOnTwoNodes(step, probe))
                .toList();
    }

    private static boolean isOfPods(Probe probe) {
        return probe.from().workload().isPresent() && probe.to().workload().isPresent();
    }

    private boolean isAsOnTwoNodes(PolicyCase step, Probe probe) {
        String from = probe.from().node();
        String to = probe.to().node();
        return to.isEmpty() || from.equals(to) == (member(step, from) == member(step, to));
    }

    @Override
    public void close() throws IOException {
        api.close();
    }
}
