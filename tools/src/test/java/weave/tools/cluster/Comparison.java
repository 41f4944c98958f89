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
import weave.tools.cluster.Scenario.Transport;

/** Compares packets and {@code explain} with the model, and counts what has been compared. */
final class Comparison {
    private static final int MISMATCHES_SHOWN = 30;
    private static final String HAIRPIN = "HAIRPIN";
    private static final String LARGE = "LARGE";

    private final Daemons daemons;
    private final ProbeClients clients;
    private final ProbeServers servers;
    private final RandomPayloads payloads;
    private final Map<String, Integer> counts = new TreeMap<>();

    private record Question(String node, String from, String to, Transport transport, int port) {}

    Comparison(
            Daemons daemons, ProbeClients clients, ProbeServers servers, RandomPayloads payloads) {
        this.daemons = daemons;
        this.clients = clients;
        this.servers = servers;
        this.payloads = payloads;
    }

    void check(String round, Scenario scenario, List<Probe> probes) throws Exception {
        ConnectionModel model = new ConnectionModel(scenario);
        Map<Question, Explanation> explanations = explainAll(model, scenario, probes);
        List<String> explainMismatches = new ArrayList<>();
        List<PacketCheck> checks = new ArrayList<>();
        for (Probe probe : probes) {
            Prediction prediction = model.predict(probe);
            Payload payload = payloads.create(probe);
            PacketCheck check = new PacketCheck(probe, payload, prediction);
            checks.add(check);
            count(probe, payload, prediction);
            Question question = question(model, scenario, probe);
            Explanation explanation = explanations.get(question);
            if (!explanation.agreesWith(probe, prediction)) {
                explainMismatches.add(
                        check + ": EXPLAIN on " + question.node() + "\n" + explanation.text());
            }
        }
        model.stages().forEach(stage -> counts.merge(stage, 1, Integer::sum));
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

    private static Question question(ConnectionModel model, Scenario scenario, Probe probe) {
        // For a pod's own address, explain assumes that a client enters at the pod's node.
        String from = (model.isRelayed(probe) ? scenario.gateway() : probe.client()).address();
        return new Question(
                model.firstNode(probe).name(),
                from,
                probe.address(),
                probe.transport(),
                probe.port());
    }

    /** Asks each question once, and several at a time. */
    private Map<Question, Explanation> explainAll(
            ConnectionModel model, Scenario scenario, List<Probe> probes) {
        return probes.stream()
                .map(probe -> question(model, scenario, probe))
                .distinct()
                .toList()
                .parallelStream()
                .collect(Collectors.toMap(one -> one, this::explain));
    }

    private Explanation explain(Question one) {
        return daemons.explain(one.node(), one.from(), one.to(), one.transport(), one.port());
    }

    private void count(Probe probe, Payload payload, Prediction prediction) {
        String verdict =
                prediction.neverPasses()
                        ? "blocked"
                        : prediction.alwaysPasses() ? "allowed" : "mixed";
        String family = Family.of(probe.address()) + " ";
        counts.merge(family + probe.kind() + " " + verdict, 1, Integer::sum);
        if (payload.needsSeveralPackets()) {
            counts.merge(family + LARGE + " " + probe.transport() + " " + verdict, 1, Integer::sum);
        }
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
            List.of(Transport.values()).forEach(one -> kinds.add(family + " " + LARGE + " " + one));
        }
        for (String kind : kinds) {
            assertTrue(
                    counts.containsKey(kind + " allowed") && counts.containsKey(kind + " blocked"),
                    kind + " lacks a verdict in " + counts);
        }
        for (TierModel.Tier tier : TierModel.Tier.values()) {
            for (TierModel.Action action : TierModel.Action.values()) {
                String stage = tier + " " + action;
                assertTrue(counts.containsKey(stage), stage + " never matched in " + counts);
            }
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
