package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import weave.tools.cluster.ConnectionModel.Prediction;
import weave.tools.cluster.Probe.Kind;

/** Compares packets and {@code explain} with the model, and counts what has been compared. */
final class Comparison {
    private static final int MISMATCHES_SHOWN = 30;
    private static final String HAIRPIN = "HAIRPIN";

    private final Daemons daemons;
    private final ProbeClients clients;
    private final ProbeServers servers;
    private final Map<String, Integer> counts = new TreeMap<>();

    Comparison(Daemons daemons, ProbeClients clients, ProbeServers servers) {
        this.daemons = daemons;
        this.clients = clients;
        this.servers = servers;
    }

    void check(String round, Scenario scenario, List<Probe> probes) throws Exception {
        ConnectionModel model = new ConnectionModel(scenario);
        List<String> explainMismatches = new ArrayList<>();
        List<PacketCheck> checks = new ArrayList<>();
        for (Probe probe : probes) {
            Prediction prediction = model.predict(probe);
            PacketCheck check = new PacketCheck(probe, prediction);
            checks.add(check);
            count(probe, prediction);
            String node = model.firstNode(probe).name();
            // For a pod's own address, explain assumes that a client enters at the pod's node.
            String from = (model.isRelayed(probe) ? scenario.gateway() : probe.client()).address();
            Explanation explanation =
                    daemons.explain(node, from, probe.address(), probe.transport(), probe.port());
            if (!explanation.agreesWith(probe, prediction)) {
                explainMismatches.add(check + ": EXPLAIN on " + node + "\n" + explanation.text());
            }
        }
        PacketCheck.runAll(checks, clients);
        List<String> packetMismatches =
                checks.stream().flatMap(one -> one.mismatch(servers.arrivals()).stream()).toList();
        servers.arrivals().clear();
        if (!packetMismatches.isEmpty() || !explainMismatches.isEmpty()) {
            System.out.println(describe(scenario));
            fail(
                    "%s, of %d connections\n%s\n%s"
                            .formatted(
                                    round,
                                    probes.size(),
                                    summary("packets", packetMismatches),
                                    summary("explain", explainMismatches)));
        }
        checks.stream()
                .filter(PacketCheck::wasRetried)
                .forEach(one -> System.out.println(round + ": retried " + one));
    }

    private void count(Probe probe, Prediction prediction) {
        String verdict =
                prediction.neverPasses()
                        ? "blocked"
                        : prediction.alwaysPasses() ? "allowed" : "mixed";
        String family = Family.of(probe.address()) + " ";
        counts.merge(family + probe.kind() + " " + verdict, 1, Integer::sum);
        prediction
                .servers()
                .forEach((server, isAllowed) -> {
                    if (server.startsWith(probe.client().address() + ":")) {
                        counts.merge(
                                family + HAIRPIN + (isAllowed ? " allowed" : " blocked"),
                                1,
                                Integer::sum);
                    }
                });
    }

    /** Fails if the scenarios never allowed, or never blocked, some kind of connection. */
    void assertEveryKindWasCompared() {
        System.out.println("compared: " + counts);
        List<String> kinds = new ArrayList<>();
        for (Family family : Family.ofCluster()) {
            kinds.add(family + " " + HAIRPIN);
            List.of(Kind.values()).forEach(kind -> kinds.add(family + " " + kind));
        }
        for (String kind : kinds) {
            assertTrue(
                    counts.containsKey(kind + " allowed") && counts.containsKey(kind + " blocked"),
                    kind + " lacks a verdict in " + counts);
        }
    }

    private static String summary(String subject, List<String> mismatches) {
        return mismatches.size()
                + " mismatches of "
                + subject
                + ":\n"
                + mismatches.stream().limit(MISMATCHES_SHOWN).collect(Collectors.joining("\n"));
    }

    private static String describe(Scenario scenario) {
        List<Object> lines = new ArrayList<>(List.of(scenario.namespaces()));
        lines.add("gateway: " + scenario.gateway());
        lines.addAll(scenario.pods());
        lines.addAll(scenario.services());
        lines.add(Manifests.policies(scenario));
        return lines.stream().map(Object::toString).collect(Collectors.joining("\n"));
    }
}
