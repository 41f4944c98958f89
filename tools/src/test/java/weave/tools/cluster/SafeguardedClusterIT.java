package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import weave.testkit.Await;
import weave.tools.kubernetes.setup.Safeguards;

/** The cluster is a new installation: weave.yaml alone turns the safeguards on. */
@InCluster
@Tag("oldest")
class SafeguardedClusterIT {
    private static void createPod(Workspace space, String name, String address) {
        space.apply(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: %s, annotations: {weaved.org/address: %s}}
                spec:
                  nodeName: node2
                  terminationGracePeriodSeconds: 1
                  containers: [{name: main, image: "%s"}]
                """
                        .formatted(name, address, Cluster.IMAGE));
    }

    @Test
    void shouldRecordTheSafeguardsAndApplyThemOnEveryNode(Cluster cluster) {
        String annotation = "jsonpath={.metadata.annotations.weaved\\.org/safeguards}";
        assertEquals(
                Safeguards.ALL,
                cluster.kubectl("-n kube-system get configmap weave-net -o " + annotation));
        for (int node : List.of(1, 2, 3)) {
            String rules = cluster.onNode(node, "iptables -t mangle -S");
            assertTrue(rules.contains("-A FORWARD -j WEAVE-PEERS"), rules);
            String bridge = cluster.onNode(node, "ip link show weave");
            // What --mtu=auto chooses on Ethernet, over IPv4 or IPv6.
            assertTrue(bridge.contains(" mtu 1398 ") || bridge.contains(" mtu 1378 "), bridge);
        }
    }

    @Test
    void shouldRefuseAPodWhenItChoosesAnAddressOutsideTheRange(Cluster cluster) throws IOException {
        try (Workspace space = new Workspace(cluster, "annotations")) {
            createPod(space, "outside", "198.51.100.7/24");
            createPod(space, "inside", "10.47.200.7");
            assertEquals(
                    Family.primary().choose("10.47.200.7", "fd00:10::a2f:c807"),
                    space.pod("inside").address());
            Await.until(
                    () -> "an event gives the reason: " + space.kubectl("get events"),
                    Endpoint.SOON,
                    () -> space.kubectl("get events").contains("198.51.100.7/24 is not allowed"));
            assertEquals("", space.kubectl("get pod outside -o jsonpath={.status.podIP}"));
        }
    }
}
