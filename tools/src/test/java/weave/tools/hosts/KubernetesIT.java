package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.FakeCluster;
import weave.tools.kubernetes.ManifestPermissions;

/** Hosts that are nodes of Kubernetes: the API server tells them of each other. */
@Privileged
class KubernetesIT {
    @RegisterExtension final Lab lab = new Lab();

    private final FakeCluster cluster = new FakeCluster();
    private final List<FakeApiServer> servers = new ArrayList<>();

    @AfterEach
    void stopServers() throws IOException {
        for (FakeApiServer server : servers) {
            server.close();
        }
    }

    /** A server of the cluster that this host can ask, and how to find it. */
    private String serve(Host host) throws Exception {
        FakeApiServer api = host.namespace().call(() -> FakeApiServer.start(cluster));
        servers.add(api);
        Path file = host.folder().resolve("kubeconfig");
        Files.writeString(file, api.kubeconfig());
        return "--kubeconfig=" + file;
    }

    private String condition(Host node) {
        return cluster.object("/api/v1/nodes/" + node.nickname())
                .findValuesAsText("reason")
                .toString();
    }

    @Test
    void shouldNotStartWhenTheKubeconfigIsNestedTooDeeply() throws Exception {
        Host one = lab.host("one");
        Path file = Files.writeString(one.folder().resolve("kubeconfig"), "[".repeat(100_000));
        one.launch("--kubernetes", "--kubeconfig=" + file);
        one.awaitExit();
        assertEquals(1, one.exitStatus());
        one.awaitLog("kubeconfig: it is nested deeper than 100 levels", Host.SOON);
    }

    @Test
    void shouldConnectToTheNodesThatThereAre() throws Exception {
        Host one = lab.host("one").with("NODE_NAME", "one");
        Host two = lab.host("two");
        lab.cable(one, two);
        cluster.node("one", one.address());
        cluster.put("/apis/networking.k8s.io/v1/networkpolicies", "{\"items\":[{}]}");
        one.start("--kubernetes", serve(one));
        Await.until(
                "the network is reported", Host.SOON, () -> condition(one).equals("[WeaveIsUp]"));
        assertTrue(
                one.get("/status").contains("Service: kubernetes\n           Node: one\n"),
                one.get("/status"));

        cluster.node("two", two.address());
        two.start("--kubernetes", serve(two));
        one.awaitConnectedTo(two);
        Await.until(
                "the network is reported", Host.SOON, () -> condition(two).equals("[WeaveIsUp]"));
        assertEquals(two.address() + "\n", one.get("/status/targets"));

        cluster.remove("two");
        Await.until("two is no target", Host.SOON, () -> one.get("/status/targets").isEmpty());
        assertTrue(one.get("/metrics").contains("weave_kubernetes_nodes 1"));

        Await.until(
                "a finding becomes an event",
                Host.SOON,
                () ->
                        cluster.all("/api/v1/namespaces/default/events/one.").stream()
                                .anyMatch(event ->
                                        event.path("reason")
                                                .asText()
                                                .equals("PoliciesNotEnforced")));
        assertTrue(one.get("/status").contains("has 1\n         Reason: PoliciesNotEnforced"));
        Await.until(
                "both nodes share one event for the missing password",
                Host.SOON,
                () -> cluster.all("/api/v1/namespaces/default/events/nopassword.").size() == 1);
    }

    @Soak
    @Test
    void shouldFindItsPeersWhileTheApiServerIsAway() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        cluster.node("one", one.address());
        cluster.node("two", two.address());
        String[] flags = {"--kubernetes", serve(one)};
        one.start(flags);
        two.start();
        one.awaitConnectedTo(two);
        one.kill();
        stopServers();

        one.start(flags);

        one.awaitConnectedTo(two);
        Await.until(
                () -> "status tells: " + one.get("/status"),
                Host.SOON,
                () ->
                        one.get("/status")
                                .contains(
                                        "Trouble: cannot connect to the API server at 127.0.0.1:"));
    }

    @Test
    void shouldShareTheAddressesOnlyWhenTheNodesAreKnown() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        String[] flags = {"--kubernetes", serve(one)};
        int port = servers.getFirst().port();
        stopServers();
        one.start(flags);
        var agreed = CompletableFuture.supplyAsync(() -> one.weave("prime").orFail());
        awaitQuorum(one, 0);

        cluster.node("one", one.address());
        cluster.node("two", two.address());
        servers.add(one.namespace().call(() -> FakeApiServer.start(port, cluster)));
        awaitQuorum(one, 2);
        two.start("--kubernetes", serve(two));

        assertEquals("", agreed.join());
    }

    @Soak
    @Test
    void shouldInheritTheAddressesOfANodeThatWasRemoved() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        Host three = lab.host("three");
        lab.cable(one, two);
        lab.cable(one, three);
        for (Host host : List.of(one, two, three)) {
            cluster.node(host.nickname(), host.address());
        }
        for (Host host : List.of(one, two, three)) {
            host.start("--kubernetes", serve(host));
        }
        one.awaitConnectedTo(two, three);
        for (Host host : List.of(one, two, three)) {
            host.weave("expose").orFail();
        }
        Await.until(
                "all peers are written down",
                Host.SOON,
                () -> cluster.all("/api/v1/namespaces").toString().split("PeerName").length > 3);
        three.kill();
        cluster.remove("three");

        Await.until(
                () -> "nobody is three's heir: " + one.get("/status/ipam"),
                Host.SOON,
                () ->
                        !one.get("/status/ipam").contains(three.peerName())
                                && !two.get("/status/ipam").contains(three.peerName()));
        ManifestPermissions rights =
                ManifestPermissions.in(Host.DIST.resolve("share/kubernetes/weave.yaml"));
        for (FakeApiServer server : servers) {
            server.requests().forEach(each -> assertTrue(rights.allow(each), each.toString()));
        }
        String heirs = String.join("\n", one.log()) + String.join("\n", two.log());
        assertEquals(2, heirs.split("node three is gone").length, heirs);
    }

    @Soak
    @Test
    void shouldHaveNoMoreConnectionsThanItsSettingAllows() throws Exception {
        Host one = lab.host("one").with("CONN_LIMIT", "1");
        Host two = lab.host("two");
        Host three = lab.host("three");
        lab.network(Lab.ETHERNET_MTU, one, two, three);
        for (Host host : List.of(one, two, three)) {
            cluster.node(host.nickname(), host.address());
        }
        for (Host host : List.of(one, two, three)) {
            host.start("--kubernetes", serve(host));
        }

        two.awaitConnectedTo(three);
        Await.until(
                () -> "one has a single connection: " + one.get("/status/connections"),
                Host.SOON,
                () -> one.connectedTo(two) != one.connectedTo(three));
        one.awaitLog("Connection limit reached", Host.SOON);
        assertFalse(one.connectedTo(two) && one.connectedTo(three));
        lab.container(one).awaitReaches(lab.container(two), Host.SOON);
        lab.container(one).awaitReaches(lab.container(three), Host.SOON);
    }

    /** The programs see an /etc and an /opt that nobody else sees, and load no module. */
    @Test
    void shouldStartInAPodByItsSettings() throws Exception {
        Host one = lab.host("one");
        String ownFolders =
                """
                for folder in etc opt; do
                    mkdir -p /run/$folder/up /run/$folder/work
                    mount -t overlay own /$folder \
                        -o lowerdir=/$folder,upperdir=/run/$folder/up,workdir=/run/$folder/work
                done
                exec "$0" "$@"
                """;
        Path modprobe = one.folder().resolve("modprobe");
        Files.writeString(modprobe, "#!/bin/sh\n");
        assertTrue(modprobe.toFile().setExecutable(true));
        cluster.node("one", "192.0.2.1");
        one.with("PATH", one.folder() + ":" + System.getenv("PATH"))
                .with("NODE_NAME", "one")
                .with("IPALLOC_RANGE", "10.40.0.0/16")
                .with("EXTRA_ARGS", "--log-level=debug " + serve(one))
                .by("sh", "-c", ownFolders, Host.DIST.resolve("libexec/kubernetes").toString())
                .start();

        Path root = Path.of("/proc/" + one.pid() + "/root");
        Await.until(
                () -> "runtimes are told: " + one.log(),
                Host.SOON,
                () -> Files.exists(root.resolve("etc/cni/net.d/10-weave.conflist")));
        assertTrue(Files.isExecutable(root.resolve("opt/cni/bin/weave-net")));
        assertTrue(one.get("/status").contains("Range: 10.40.0.0/16"), one.get("/status"));
        assertEquals(
                "1", one.namespace().run("cat", "/proc/sys/net/ipv4/ip_forward").orFail().strip());
        Await.until(
                () -> "the node stands in for its pods: " + one.log(),
                Host.SOON,
                () -> one.get("/ip/weave:expose").startsWith("10.40."));
    }

    private static void awaitQuorum(Host host, int count) {
        String wanted = "awaiting consensus (quorum: " + count + ",";
        Await.until(
                () -> host.get("/status") + " has " + wanted,
                Host.SOON,
                () -> host.get("/status").contains(wanted));
    }
}
