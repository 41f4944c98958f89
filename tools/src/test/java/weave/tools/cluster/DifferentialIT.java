package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.kernel.uplink.OffloadLimits;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Seed;
import weave.testkit.Soak;
import weave.tools.cluster.Scenario.Node;
import weave.tools.hosts.BigTcpHosts;
import weave.tools.hosts.BulkStreams;

/**
 * Real connections, {@code weave policy explain} and an independent model must agree. Each round
 * changes pods and services. For each address family it then replaces the policies of all tiers and
 * compares random connections, with payloads of random lengths. Further policies are audited
 * meanwhile, and then enforced.
 */
@InCluster
@Tag("policy")
class DifferentialIT {
    private static final int CONNECTIONS_PER_ROUND = 500;
    private static final int BULK_STREAMS = 4;

    private record Setup(String proxyMode, boolean isTranslating) {}

    /** This order needs the fewest restarts, and ends with the manifest's translation setting. */
    private static final List<Setup> SETUPS =
            List.of(
                    new Setup("iptables", true),
                    new Setup("iptables", false),
                    new Setup("nftables", false),
                    new Setup("nftables", true));

    @Test
    void shouldAgreeWithExplainAndTheModelWhenScenariosAreRandom(Cluster cluster) throws Exception {
        compare(cluster, "random", 1, DaemonMode.DEFAULT);
    }

    @Soak
    @Test
    @Timeout(3600)
    void shouldAgreeWithExplainAndTheModelWhenThereAre20000Connections(Cluster cluster)
            throws Exception {
        compare(cluster, "soak", Seed.rounds(10 / Family.ofCluster().size()), DaemonMode.DEFAULT);
    }

    @Soak
    @Test
    @Timeout(3600)
    void shouldAgreeWithExplainAndTheModelWhenRoutingDirectly(Cluster cluster) throws Exception {
        compare(cluster, "direct", Seed.rounds(2), DaemonMode.DIRECT);
    }

    @Soak
    @Test
    @Timeout(3600)
    void shouldAgreeWithExplainAndTheModelWhenPacketsExceed64Kb(Cluster cluster) throws Exception {
        try (NetworkNamespace lan = cluster.namespace("outside");
                NetworkNamespace node = cluster.namespace("node1")) {
            boolean isInVxlan = BigTcpHosts.hasVxlanSupport(node);
            try {
                setSwitchLimits(lan, BigTcpHosts.RAISED);
                compare(
                        cluster,
                        "big",
                        Seed.rounds(1),
                        isInVxlan ? DaemonMode.BIG_TCP : DaemonMode.BIG_TCP_DIRECT);
            } finally {
                setSwitchLimits(lan, BigTcpHosts.DEFAULT);
            }
        }
    }

    /** A switch port with the default limit would cut the packets before the receiver sees them. */
    private static void setSwitchLimits(NetworkNamespace lan, int size) throws Exception {
        for (int node : Cluster.NODES) {
            BigTcpHosts.setLimits(lan, "node" + node, OffloadLimits.of(size));
        }
    }

    @Soak
    @Test
    @Timeout(3600)
    void shouldAgreeWithExplainAndTheModelWhenSleeveUsesLanes(Cluster cluster) throws Exception {
        compare(cluster, "lanes", Seed.rounds(1), DaemonMode.LANES);
    }

    private static void compare(Cluster cluster, String hint, int roundsPerSetup, DaemonMode mode)
            throws Exception {
        long seed = Seed.next(DifferentialIT.class);
        Dice dice = new Dice(seed);
        RandomPayloads payloads = new RandomPayloads(new Dice(~seed), mode);
        try (Daemons daemons = new Daemons(cluster);
                TieredPolicies _ = new TieredPolicies(cluster);
                SyncMarker marker = new SyncMarker(cluster, daemons, hint);
                ProbeServers servers = new ProbeServers();
                Deployment deployment = new Deployment(cluster, servers, hint)) {
            RandomWorkloads workloads =
                    new RandomWorkloads(dice, deployment.namespaceNames(), deployment.nodes());
            ProbeClients clients = new ProbeClients(deployment::networkNamespace);
            Comparison comparison = new Comparison(daemons, clients, servers, payloads);
            AuditRound audit = new AuditRound(cluster, daemons, deployment, marker);
            Dice auditDice = new Dice(seed + 1);
            Scenario next = workloads.first();
            daemons.use(mode);
            for (Setup setup : SETUPS) {
                cluster.useProxyMode(setup.proxyMode());
                daemons.useTranslation(setup.isTranslating());
                for (int round = 1; round <= roundsPerSetup; round++) {
                    List<Scenario> byFamily = deployment.applyWorkloads(next);
                    for (Scenario deployed : byFamily) {
                        Scenario scenario = new RandomPolicies(dice, deployed).create();
                        deployment.applyPolicies(scenario);
                        audit.begin(
                                scenario, new RandomPolicies(auditDice, scenario).createFurther());
                        marker.awaitWithTiers();

                        List<Probe> probes =
                                new RandomProbes(dice, scenario).create(CONNECTIONS_PER_ROUND);
                        String context = setup + ", round " + round;
                        BooleanSupplier tookPath = prepare(mode, daemons, deployment);
                        audit.newFlows();
                        comparison.check(context, scenario, probes);
                        audit.end(context, probes);
                        Family family = scenario.family();
                        if (mode.carries(family)) {
                            assertTrue(
                                    tookPath.getAsBoolean(),
                                    context + ": no " + family + " traffic in " + mode.counter());
                        }
                    }
                    next = workloads.next(byFamily.getFirst());
                }
            }
            comparison.assertEveryKindWasCompared();
            audit.assertEveryOutcomeWasCompared();
        }
    }

    /** Waits for the mode's path. The result tells whether traffic has taken it since. */
    private static BooleanSupplier prepare(DaemonMode mode, Daemons daemons, Deployment deployment)
            throws Exception {
        if (mode == DaemonMode.DEFAULT) {
            return () -> true;
        }
        daemons.awaitFastestPath();
        if (mode == DaemonMode.LANES) {
            startLanes(daemons, deployment);
        }
        double before = daemons.trafficInMode();
        return () -> daemons.trafficInMode() > before;
    }

    /** TCP flows stay on lanes for a minute after a bulk stream, in both directions. */
    private static void startLanes(Daemons daemons, Deployment deployment) throws Exception {
        List<Node> nodes = deployment.nodes();
        for (int i = 0; i < nodes.size(); i++) {
            Node from = nodes.get(i);
            Node to = nodes.get((i + 1) % nodes.size());
            try (BulkStreams streams =
                    new BulkStreams(
                            deployment.networkNamespace(from),
                            deployment.networkNamespace(to),
                            to.bridgeAddress(),
                            BULK_STREAMS)) {
                streams.awaitAll();
                Await.until(
                        () -> "lanes in " + daemons.get(from.name(), "/status/connections"),
                        Endpoint.SOON,
                        () ->
                                daemons.get(from.name(), "/status/connections")
                                        .lines()
                                        .anyMatch(line ->
                                                line.contains(to.name())
                                                        && line.contains("lanes=16/16")));
            }
        }
    }
}
