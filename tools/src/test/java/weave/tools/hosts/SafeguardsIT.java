package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.FakeCluster;

/** A node's daemon applies the safeguards that the cluster's installation began with. */
@Privileged
class SafeguardsIT {
    private static final String CONFIG_MAP = "/api/v1/namespaces/kube-system/configmaps/weave-net";
    private static final String OUTSIDE = "198.51.100.7/24";

    @RegisterExtension final Lab lab = new Lab();

    private final FakeCluster cluster = new FakeCluster();
    private volatile boolean isApiDown;
    private FakeApiServer api;
    private Host node;
    private Path kubeconfig;

    @BeforeEach
    void startApiServer() throws Exception {
        node = lab.host("one").with("NODE_NAME", "one");
        cluster.node("one", "192.0.2.1");
        FakeApiServer.Handler player =
                (request, answer) -> {
                    if (isApiDown) {
                        answer.whole(503, "unavailable");
                    } else {
                        cluster.handle(request, answer);
                    }
                };
        api = node.namespace().call(() -> FakeApiServer.start(player));
        kubeconfig = Files.writeString(node.folder().resolve("kubeconfig"), api.kubeconfig());
    }

    @AfterEach
    void stopApiServer() throws IOException {
        api.close();
    }

    private void start(String extra) {
        node.start("--kubernetes", "--cluster-safeguards", "--kubeconfig=" + kubeconfig, extra);
    }

    private boolean refusesContainerPeers() {
        return node.namespace().run("iptables-save").orFail().contains("WEAVE-PEERS");
    }

    private NetworkNamespace.Result add(
            CniRuntime runtime, String namespace, String annotation, String value) {
        String configuration =
                """
                {"cniVersion":"1.0.0","name":"weave","runtimeConfig":
                 {"io.kubernetes.cri.pod-annotations":{"weaved.org/%s":"%s"}}}
                """
                        .formatted(annotation, value);
        String pod = "CNI_ARGS=K8S_POD_NAME=pod;K8S_POD_NAMESPACE=" + namespace;
        return runtime.call("weave-net", "ADD", new Box(lab, "pod"), configuration, pod);
    }

    private static void assertRefused(NetworkNamespace.Result result) {
        assertEquals(102, CniRuntime.json(result).path("code").asInt(), result.toString());
    }

    @Test
    void shouldLimitAnnotationsAndKeepThatWithoutTheApiServerWhenTheInstallationIsNew() {
        start("--http-read-only=false");
        assertTrue(refusesContainerPeers());
        assertFalse(node.get("/status").contains("AddressAnnotationsUnlimited"));
        CniRuntime runtime = new CniRuntime(node);
        assertEquals("10.40.0.7", CniRuntime.address(add(runtime, "web", "address", "10.40.0.7")));
        assertEquals(
                "annotation weaved.org/address: 198.51.100.7/24 is not allowed: pods of namespace"
                        + " web may choose only within 10.32.0.0/12; change or remove the"
                        + " annotation, or add web=198.51.100.0/24 to weaved's"
                        + " --address-annotations",
                CniRuntime.json(add(runtime, "web", "address", OUTSIDE)).path("msg").asText());
        assertRefused(add(runtime, "web", "address", "10.40.0.8," + OUTSIDE));
        assertRefused(add(runtime, "web", "subnet", "10.0.0.0/8"));
        assertFalse(node.get("/ip").contains("10.40.0.8"), node.get("/ip"));

        node.kill();
        isApiDown = true;
        start("--address-annotations=infra=198.51.100.0/24");
        assertTrue(refusesContainerPeers());
        assertFalse(node.get("/status").contains("SafeguardsProvisional"));
        assertEquals("198.51.100.7", CniRuntime.address(add(runtime, "infra", "address", OUTSIDE)));
        assertRefused(add(runtime, "web", "address", "10.40.0.9"));
        runtime.add(new Box(lab, "plain")).orFail();
    }

    @Test
    void shouldRunSafeguardedUntilItLearnsThatTheClusterWasUpgraded() throws IOException {
        cluster.put(CONFIG_MAP, "{}");
        isApiDown = true;
        start("--log-level=info");
        assertTrue(refusesContainerPeers());
        assertTrue(node.get("/status").contains("SafeguardsProvisional"), node.get("/status"));

        isApiDown = false;
        Await.until("the rules are removed", Host.SOON, () -> !refusesContainerPeers());
        node.awaitAnswers();
        String status = node.get("/status");
        assertFalse(status.contains("SafeguardsProvisional"), status);
        assertTrue(status.contains("add --address-annotations=range"), status);
        CniRuntime runtime = new CniRuntime(node);
        assertEquals("198.51.100.7", CniRuntime.address(add(runtime, "web", "address", OUTSIDE)));
        node.terminate();
        assertEquals(0, node.exitStatus());
    }

    @Test
    void shouldGivePodsIpv6WhenItLearnsThePodSubnetAfterItsStart() throws IOException {
        cluster.put(
                "/api/v1/namespaces/kube-system/configmaps/kubeadm-config",
                "{\"data\":{\"ClusterConfiguration\":\"networking: {podSubnet: 'fd48::/56'}\"}}");
        isApiDown = true;
        start("--http-read-only=false");

        isApiDown = false;
        Await.until(
                "the IPv6 rules exist",
                Host.SOON,
                () -> node.namespace().run("ip6tables-save").orFail().contains("WEAVE-EXPOSE"));
        node.awaitAnswers();

        String result = add(new CniRuntime(node), "web", "address", "10.40.0.7").orFail();
        assertTrue(result.contains("fd48::a28:7/108") && !result.contains("10.40.0.7"), result);
    }
}
