package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.testkit.Seed;
import weave.testkit.Soak;
import weave.tools.equivalence.Site;
import weave.tools.equivalence.Workload;

/**
 * Pods see the same network with all acceleration on and off, in both of kube-proxy's modes. The
 * {@link Workload} also asserts what Kubernetes specifies.
 */
@InCluster
@Tag("equivalence")
@Tag("ipv4")
class ClusterEquivalenceIT {
    private static final String DIRECT_BYTES = "weave_bypass_received_bytes_total{path=\"direct\"}";
    private static final String TRANSLATED_BYTES = "weave_service_translated_bytes_total";

    private static final int SOAK_ROUNDS = 8;

    private final long seed = Seed.next(ClusterEquivalenceIT.class);
    private boolean handsOver;

    @Soak
    @Tag("families")
    @Test
    void shouldGiveTheSameOutcomesWhenAccelerationIsOnAndOff(Cluster cluster) throws Exception {
        compare(cluster, 1);
    }

    @Soak
    @Test
    @Timeout(3300)
    void shouldGiveTheSameOutcomesWhenTheWorkloadGoesOnThroughRollouts(Cluster cluster)
            throws Exception {
        compare(cluster, SOAK_ROUNDS);
    }

    private void compare(Cluster cluster, int rounds) throws Exception {
        try (Daemons daemons = new Daemons(cluster);
                ClusterSite site = new ClusterSite(cluster, () -> handOver(cluster, daemons))) {
            try {
                site.populate();
                daemons.restartWith("EXTRA_ARGS=--no-bypass SOURCE_EXEMPT=" + site.router());
                List<String> iptables = run(cluster, site, "iptables", rounds);
                List<String> nftables = run(cluster, site, "nftables", rounds);
                assertEquals(0, daemons.metric("node1", DIRECT_BYTES));

                daemons.restartWith(
                        "EXTRA_ARGS=--connection-table-size=" + 8 * Workload.SMALL_TABLE);
                handsOver = rounds > 1;
                assertIterableEquals(nftables, run(cluster, site, "nftables", rounds));
                assertIterableEquals(iptables, run(cluster, site, "iptables", rounds));
                assertTrue(daemons.metric("node1", DIRECT_BYTES) > 0);
                assertTrue(daemons.metric("node1", TRANSLATED_BYTES) > 0);
            } finally {
                daemons.restartWith("EXTRA_ARGS- SOURCE_EXEMPT-");
            }
        }
    }

    private List<String> run(Cluster cluster, Site site, String proxyMode, int rounds)
            throws Exception {
        cluster.useProxyMode(proxyMode);
        List<String> transcript = new ArrayList<>();
        try (Workload workload = new Workload(site, seed)) {
            for (int round = 1; round <= rounds; round++) {
                transcript.addAll(workload.round());
                System.out.println(proxyMode + ": round " + round + " of " + rounds);
            }
        }
        return transcript;
    }

    private void handOver(Cluster cluster, Daemons daemons) {
        if (handsOver) {
            cluster.kubectl("-n kube-system rollout restart daemonset/weave-net");
            daemons.awaitRollout();
            daemons.awaitCarriedBy("fastdp");
        }
    }
}
