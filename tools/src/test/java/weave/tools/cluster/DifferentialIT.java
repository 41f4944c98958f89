package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.testkit.Seed;
import weave.testkit.Soak;

/**
 * Real connections, {@code weave policy explain} and an independent model must agree. Each round
 * changes pods and services. For each address family it then replaces the policies and compares
 * random connections, with payloads of random lengths.
 */
@InCluster
@Tag("policy")
class DifferentialIT {
    private static final int CONNECTIONS_PER_ROUND = 500;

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
        compare(cluster, "random", 1, false);
    }

    @Soak
    @Test
    @Timeout(3600)
    void shouldAgreeWithExplainAndTheModelWhenThereAre20000Connections(Cluster cluster)
            throws Exception {
        compare(cluster, "soak", Seed.rounds(10 / Family.ofCluster().size()), false);
    }

    @Soak
    @Test
    @Timeout(3600)
    void shouldAgreeWithExplainAndTheModelWhenRoutingDirectly(Cluster cluster) throws Exception {
        compare(cluster, "direct", Seed.rounds(2), true);
    }

    private static void compare(Cluster cluster, String hint, int roundsPerSetup, boolean isDirect)
            throws Exception {
        long seed = Seed.next(DifferentialIT.class);
        Dice dice = new Dice(seed);
        RandomPayloads payloads = new RandomPayloads(new Dice(~seed));
        try (Daemons daemons = new Daemons(cluster);
                SyncMarker marker = new SyncMarker(cluster, daemons, hint);
                ProbeServers servers = new ProbeServers();
                Deployment deployment = new Deployment(cluster, servers, hint)) {
            RandomWorkloads workloads =
                    new RandomWorkloads(dice, deployment.namespaceNames(), deployment.nodes());
            ProbeClients clients = new ProbeClients(deployment::networkNamespace);
            Comparison comparison = new Comparison(daemons, clients, servers, payloads);
            Scenario next = workloads.first();
            daemons.useDirectRouting(isDirect);
            for (Setup setup : SETUPS) {
                cluster.useProxyMode(setup.proxyMode());
                daemons.useTranslation(setup.isTranslating());
                for (int round = 1; round <= roundsPerSetup; round++) {
                    List<Scenario> byFamily = deployment.applyWorkloads(next);
                    for (Scenario deployed : byFamily) {
                        Scenario scenario =
                                deployed.withPolicies(new RandomPolicies(dice, deployed).create());
                        deployment.applyPolicies(scenario);
                        marker.await();
                        if (isDirect) {
                            daemons.awaitFastestPath();
                        }
                        List<Probe> probes =
                                new RandomProbes(dice, scenario).create(CONNECTIONS_PER_ROUND);
                        comparison.check(setup + ", round " + round, scenario, probes);
                    }
                    assertTrue(
                            !isDirect || daemons.bytesRoutedDirectly() > 0,
                            "no packet was routed directly");
                    next = workloads.next(byFamily.getFirst());
                }
            }
            comparison.assertEveryKindWasCompared();
        }
    }
}
