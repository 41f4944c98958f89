package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import weave.testkit.Await;
import weave.testkit.Soak;

/** Rolling updates between versions that hand over. */
@InCluster
@Soak
@Tag("policy")
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RolloutIT {
    private static final String SYSTEM = "-n kube-system ";
    private static final String SET = SYSTEM + "set env daemonset/weave-net ";
    private static final int CONNECTIONS = 50;

    private Cluster cluster;
    private Daemons daemons;
    private PolicedPods pods;

    @BeforeAll
    void deploy(Cluster shared) {
        cluster = shared;
        daemons = new Daemons(cluster);
        pods = new PolicedPods(cluster, "rollout");
    }

    @AfterAll
    void remove() throws IOException {
        try (Daemons _ = daemons) {
            pods.close();
        }
    }

    @AfterEach
    void restoreSettings() {
        cluster.kubectl(SET + "EXTRA_ARGS-");
        daemons.awaitRollout();
        daemons.awaitCarriedBy("fastdp");
    }

    @Test
    void shouldFailNoConnectionWhenTheKernelForwards() throws Exception {
        rollUnderTraffic("fastdp");
    }

    @Test
    void shouldFailNoConnectionWhenSleeveForwards() throws Exception {
        cluster.kubectl(SET + "EXTRA_ARGS=--datapath=sleeve");
        daemons.awaitRollout();
        rollUnderTraffic("sleeve");
    }

    @Test
    void shouldKeepTheOldDaemonsWhenTheNewOneFailsAfterTakingOver() throws Exception {
        String before = podNames();
        pods.underStream(() -> {
            // The kubelet's port.
            cluster.kubectl(SET + "EXTRA_ARGS=--metrics-addr=0.0.0.0:10250");
            daemons.awaitLog("the new daemon did not start");
            daemons.awaitCarriedBy("fastdp");
            restoreSettings();
        });
        assertEquals(before, podNames());
        pods.assertNewPodWorks("after-failure");
    }

    private String podNames() {
        Await.until(
                "one pod runs on each node",
                Endpoint.SOON,
                () -> listPods().lines().count() == Cluster.NODES.size());
        return listPods();
    }

    private String listPods() {
        return cluster.kubectl(SYSTEM + "get pods -l name=weave-net -o name");
    }

    private void rollUnderTraffic(String overlay) throws Exception {
        daemons.awaitCarriedBy(overlay);
        pods.underStream(() -> {
            try (ConnectionChurn churn = pods.churn()) {
                cluster.kubectl(SYSTEM + "rollout restart daemonset/weave-net");
                daemons.awaitRollout();
                daemons.awaitCarriedBy(overlay);
                churn.awaitMore(CONNECTIONS);
            }
        });
        String logs = daemons.logs();
        long handovers = logs.lines().filter(line -> line.contains("Took over from")).count();
        assertEquals(Cluster.NODES.size(), handovers, logs);
        pods.assertNewPodWorks("after-" + overlay);
    }
}
