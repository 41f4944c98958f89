package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.testkit.Soak;
import weave.tools.chart.Chart;

/**
 * The manual's rollback to the released DaemonSet, and the upgrade from it. {@code
 * $WEAVED_RELEASED_IMAGE} is a folder with the release's image and its manifest.
 */
@InCluster
@Soak
@Tag("released")
@Timeout(1500)
class ReleasedRolloutIT {
    private static final String SYSTEM = "-n kube-system ";
    private static final String SET = SYSTEM + "set env daemonset/weave-net ";

    /** Loads the image, and returns its folder. */
    private static String load(Cluster cluster) {
        String folder = System.getenv("WEAVED_RELEASED_IMAGE");
        assertNotNull(folder, "run tools/check --soak released");
        cluster.load(Path.of(folder, "image.tar"));
        return folder;
    }

    @Test
    @Tag("later")
    void shouldKeepConnectionsAndPoliciesWhenTheManifestsAlternate(Cluster cluster)
            throws Exception {
        String released = Files.readString(Path.of(load(cluster), "weave.yaml"));
        String current = currentManifest(cluster);
        try (Daemons daemons = new Daemons(cluster);
                PolicedPods pods = new PolicedPods(cluster, "latest")) {
            for (String manifest : List.of(released, current)) {
                pods.underStream(() -> {
                    cluster.apply("kube-system", manifest);
                    daemons.awaitRollout();
                    daemons.awaitCarriedBy("fastdp");
                });
                pods.assertNewPodWorks(manifest.equals(current) ? "upgraded" : "rolled-back");
            }
        }
    }

    @Test
    @Tag("first")
    void shouldKeepConnectionsAndPoliciesWhenRolledBackAndUpgraded(Cluster cluster)
            throws Exception {
        String folder = load(cluster);
        String current = currentManifest(cluster);
        try (Daemons daemons = new Daemons(cluster);
                PolicedPods pods = new PolicedPods(cluster, "released", List.of(Family.IPV4))) {
            pods.underStream(() -> {
                cluster.kubectl(SET + "SERVICE_TRANSLATION=0");
                daemons.awaitRollout();
                cluster.kubectl("apply -f " + Path.of(folder, "weave.yaml"));
                daemons.awaitRollout();
                daemons.awaitCarriedBy("fastdp");
                assertFalse(daemons.report("node1").has("ServiceTranslation"));
            });
            pods.assertNewPodWorks("rolled-back");

            pods.underStream(() -> {
                cluster.apply("kube-system", current);
                daemons.awaitRollout();
                daemons.awaitReports("the new version", report -> report.has("ServiceTranslation"));
                daemons.awaitCarriedBy("fastdp");
                daemons.awaitLog("On standby");
            });
            pods.assertNewPodWorks("upgraded");

            verifyBrokenUpgradeStops(cluster, daemons, Path.of(folder, "weave.yaml"), current);
        }
    }

    private static String currentManifest(Cluster cluster) throws IOException {
        String field = "jsonpath={.spec.template.spec.containers[0].image}";
        String image = cluster.kubectl(SYSTEM + "get daemonset/weave-net -o " + field);
        return Files.readString(Chart.SHARE.resolve("weave.yaml"))
                .replaceFirst("image: .*", "image: " + image);
    }

    /** The new daemon gets as far as standby, but its metrics port is the kubelet's. */
    private void verifyBrokenUpgradeStops(
            Cluster cluster, Daemons daemons, Path released, String current) {
        cluster.kubectl("apply -f " + released);
        daemons.awaitRollout();
        String variable = "- {name: WEAVE_METRICS_ADDR, value: \"0.0.0.0:10250\"}\n        ";
        String broken = current.replace("- name: NODE_NAME", variable + "- name: NODE_NAME");
        cluster.apply("kube-system", broken);
        daemons.awaitLog("not replacing the running daemon: this version fails on node");

        cluster.apply("kube-system", current);
        cluster.kubectl(SET + "SERVICE_TRANSLATION-");
        daemons.awaitRollout();
        daemons.awaitReports(
                "translation", report -> report.at("/ServiceTranslation/Active").asBoolean());
        daemons.awaitCarriedBy("fastdp");
    }
}
