package weave.tools.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Protocol;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.tools.cluster.Scenario.Transport;
import weave.tools.hosts.PolicyProbes;
import weave.tools.policy.PolicyCase;
import weave.tools.policy.PolicyCase.End;

/** The pods and hosts of a {@link TierCase}, which it applies and probes. */
final class TierStage implements AutoCloseable {
    private static final int POLICIES_MAX = 2;
    private static final String ISOLATION =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: isolation}
            spec:
              podSelector: {matchLabels: {app: subject}}
              ingress:
              - from: [{namespaceSelector: {}, podSelector: {matchLabels: {app: friend}}}]
              egress:
              - to: [{namespaceSelector: {}, podSelector: {matchLabels: {app: friend}}}]
            """;

    private final Cluster cluster;
    private final Daemons daemons;
    private final Workspace own;
    private final Workspace other;
    private final Map<End, NetworkNamespace> places = new HashMap<>();
    private final Map<String, End> peers = new LinkedHashMap<>();
    private final End subject;
    private int mark;
    private boolean isIsolated;

    TierStage(Cluster cluster) {
        this.cluster = cluster;
        daemons = new Daemons(cluster);
        own = new Workspace(cluster, "tiers-own");
        other = new Workspace(cluster, "tiers-other");
        cluster.kubectl("label namespace " + other.name() + " side=other");
        own.createPod("subject", 1, "{name: web, containerPort: 8001}");
        own.createPod("neighbour", 3, "");
        other.createPod("friend", 2, "{name: web, containerPort: 8002}");
        other.createPod("stranger", 1, "");
        other.apply(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: on-host, labels: {app: friend}}
                spec:
                  nodeName: node2
                  hostNetwork: true
                  terminationGracePeriodSeconds: 1
                  containers: [{name: main, image: "%s"}]
                """
                        .formatted(Cluster.IMAGE));
        subject = end(own, own.pod("subject"));
        for (Endpoint peer :
                List.of(own.pod("neighbour"), own.node(2), own.node(3), own.outside())) {
            peers.put(peer.name(), end(own, peer));
        }
        for (String pod : List.of("friend", "stranger")) {
            peers.put(pod, end(other, other.pod(pod)));
        }
        other.kubectl("wait --for=condition=Ready --timeout=180s pod/on-host");
    }

    private End end(Workspace space, Endpoint endpoint) {
        List<AddressPrefix> addresses = new ArrayList<>();
        for (Family family : Family.ofCluster()) {
            space.use(family);
            addresses.add(AddressPrefix.parse(endpoint.address()).orElseThrow());
        }
        End end = new End("", addresses, Optional.empty());
        places.put(end, endpoint.namespace());
        return end;
    }

    List<TierCase> cases() {
        return TierCase.all(
                peers.get("friend").addresses().stream()
                        .map(one -> "'" + one + (one.isIpv4() ? "/32'" : "/128'"))
                        .collect(Collectors.joining(", ")));
    }

    /** The connections with a wrong verdict, one in each line. */
    List<String> mismatches(TierCase tested) throws Exception {
        apply(tested);
        List<PolicyCase.Probe> probes = new ArrayList<>();
        peers.forEach((name, peer) -> {
            probes.addAll(probes(tested, "to " + name, subject, peer));
            // The outside has no route to pods.
            if (!name.equals("outside")) {
                probes.addAll(probes(tested, "from " + name, peer, subject));
            }
        });
        return PolicyProbes.wrong(places, probes);
    }

    /** SCTP goes through raw sockets, which the tests have only for IPv4. */
    private static List<PolicyCase.Probe> probes(TierCase tested, String way, End from, End to) {
        List<PolicyCase.Probe> probes = new ArrayList<>();
        for (AddressPrefix address : to.addresses()) {
            for (Protocol protocol : Protocol.values()) {
                for (int port : TierCase.PORTS) {
                    String name = way + " " + protocol + "/" + port;
                    char sign = name.matches(tested.blocked()) ? 'X' : '.';
                    if (address.isIpv4() || protocol != Protocol.SCTP) {
                        probes.add(
                                new PolicyCase.Probe(
                                        name + " at " + address,
                                        from,
                                        to,
                                        protocol,
                                        port,
                                        address.isIpv4(),
                                        sign));
                    }
                }
            }
        }
        return probes;
    }

    /** The watch delivers the marker last; it denies a port that earlier ones accepted. */
    private void apply(TierCase tested) {
        String selection =
                "subject: {pods: {namespaceSelector: {}, podSelector: {matchLabels: {app:"
                        + " subject}}}}\n";
        StringBuilder objects = new StringBuilder();
        for (int i = 0; i < POLICIES_MAX; i++) {
            String spec =
                    i < tested.specs().size() ? tested.specs().get(i) : TierCase.spec("Admin", 0);
            objects.append(TieredPolicies.yaml("policy" + i, selection + spec));
        }
        int port = ++mark;
        String marker =
                """
                egress:
                - action: Deny
                  to: [{namespaces: {}}]
                  protocols: [{tcp: {destinationPort: {number: %d}}}]
                - action: Accept
                  to: [{namespaces: {}}]
                  protocols: [{tcp: {destinationPort: {range: {start: 1, end: 1000}}}}]
                """
                        .formatted(port);
        objects.append(
                TieredPolicies.yaml("marker", selection + TierCase.spec("Admin", 0) + marker));
        cluster.applyOnServer(objects.toString());
        String from = subject.addresses().getFirst().toString();
        for (String pod : List.of("friend", "stranger", "neighbour")) {
            String to = peers.get(pod).addresses().getFirst().toString();
            Supplier<Explanation> now =
                    () -> daemons.explain("node1", from, to, Transport.TCP, port);
            Await.until(
                    () -> "node1 knows the marker and the pod: " + now.get(),
                    Endpoint.SOON,
                    () -> now.get().hasVerdict("does not pass") && now.get().text().contains(pod));
        }
        if (tested.isIsolated() != isIsolated) {
            isIsolated = tested.isIsolated();
            if (isIsolated) {
                own.apply(ISOLATION);
            } else {
                own.kubectl("delete networkpolicy isolation");
            }
            Await.until(
                    "the NetworkPolicy is current",
                    Endpoint.SOON,
                    () -> daemons.get("node1", "/policy").contains("/isolation") == isIsolated);
        }
    }

    @Override
    public void close() throws IOException {
        try (Daemons _ = daemons;
                Workspace _ = own;
                Workspace _ = other) {
            own.kubectl("delete pods,networkpolicies --all --wait=false");
        }
    }
}
