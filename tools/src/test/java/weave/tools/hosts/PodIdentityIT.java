package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.kubernetes.FakePolicyObjects.Kind;

/** Policies apply to pods whose port has no name, or whose address the API server lacks. */
@Privileged
class PodIdentityIT {
    private static final String DB = "10.33.0.1";
    private static final String WEB = "10.33.0.2";
    private static final String OTHER = "10.33.0.3";
    private static final String NEW = "10.33.0.4";
    private static final String FAR = "10.33.0.5";

    @RegisterExtension final Lab lab = new Lab();

    private final ClusterApi api = new ClusterApi();

    @BeforeEach
    void allowOnlyWeb() {
        api.lists().put(Kind.NAMESPACES, ClusterApi.namespace("shop", ClusterApi.read("{}")));
        String spec =
                """
                {"podSelector": {"matchLabels": {"app": "db"}},
                 "ingress": [{"from": [{"podSelector": {"matchLabels": {"app": "web"}}}]}]}
                """;
        api.lists().put(Kind.POLICIES, ClusterApi.policy("shop/only-web", spec));
    }

    @AfterEach
    void stopServers() throws IOException {
        api.close();
    }

    private void list(String name, String app, String node, String... addresses) {
        ObjectNode pod = ClusterApi.pod("shop/" + name, ClusterApi.read("{}").put("app", app));
        pod.withObject("/spec").put("nodeName", node);
        for (String address : addresses) {
            pod.withArray("/status/podIPs").addObject().put("ip", address);
        }
        api.lists().put(Kind.PODS, pod);
    }

    /** As Weave Net's CNI plugin leaves a pod: the port has no alias. */
    private Box inherited(Host host, String name, String... addresses) {
        Box pod = new Box(lab, name);
        NetworkNamespace.join(host.namespace(), "vethwepl" + name, pod.namespace(), "eth0");
        host.namespace().ip("link set vethwepl" + name + " mtu 1376 master weave");
        pod.namespace().ip("link set eth0 mtu 1376");
        for (String address : addresses) {
            pod.namespace().ip("addr add " + address + "/12 dev eth0");
        }
        return pod;
    }

    private static void awaitListed(Host host, String text) {
        Await.until(
                () -> text + " in " + host.get("/policy"),
                Host.SOON,
                () -> host.get("/policy").contains(text));
    }

    @Soak
    @Test
    void shouldEnforcePoliciesWhenWeaveNetAttachedThePods() throws Exception {
        Host one = lab.host("one");
        one.plug(lab.namespace("net"), "eth0", "10.99.0.1", Lab.ETHERNET_MTU);
        one.namespace().ip("link add weave mtu 1376 up type bridge");
        inherited(one, "db", DB);
        Box web = inherited(one, "web", WEB);
        Box other = inherited(one, "other", OTHER, WEB);
        other.namespace().run("sysctl", "-w", "net.ipv4.conf.all.arp_ignore=8").orFail();
        Box impostor = inherited(one, "posing", FAR);
        list("db", "db", "one", DB);
        list("web", "web", "one", WEB);
        list("other", "other", "one", OTHER);
        list("far", "web", "elsewhere", FAR);
        list("new", "db", "one", NEW);
        String[] flags = api.join(one, "--no-dns");

        for (int run = 0; run < 2; run++) {
            one.start(flags);
            if (run == 0) {
                new CniRuntime(one)
                        .addPod(new Box(lab, "new"), "shop/new", Optional.of(NEW))
                        .orFail();
            }
            awaitListed(one, "shop/web (" + WEB + ")");
            awaitListed(one, "shop/other (" + OTHER + ")");
            awaitListed(one, "vethweplposing: not known yet");
            web.awaitReaches(DB);
            web.awaitReaches(NEW);
            assertFalse(other.reaches(DB));
            assertFalse(impostor.reaches(DB));
            assertTrue(one.get("/status").contains("PodUnidentified"), one.get("/status"));
            one.kill();
        }
        assertTrue(one.namespace().ip("link show vethwepldb").contains("alias shop/db"));
    }

    @Test
    void shouldRecogniseARemotePodWhenTheApiServerLacksItsAddress() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        list("db", "db", "one", DB);
        list("hook", "web", "two");
        list("deleted", "web", "two", OTHER);
        list("stranger", "other", "two");
        one.start(api.join(one, "--no-dns"));
        two.start(api.join(two, "--no-dns"));
        one.awaitConnectedTo(two);
        new CniRuntime(one).addPod(new Box(lab, "db"), "shop/db", Optional.of(DB)).orFail();
        CniRuntime runtime = new CniRuntime(two);
        Box hook = new Box(lab, "hook");
        Box stranger = new Box(lab, "stranger");
        runtime.addPod(stranger, "shop/stranger", Optional.of(OTHER)).orFail();
        runtime.addPod(hook, "shop/hook", Optional.of(WEB)).orFail();

        hook.awaitReaches(DB);
        awaitOwner(one, OTHER, "shop/stranger");
        assertFalse(stranger.reaches(DB), "it has the labels of the address's previous pod");

        list("hook", "web", "two", WEB);
        runtime.delete(hook).orFail();
        Box recreated = new Box(lab, "hook");
        runtime.addPod(recreated, "shop/hook", Optional.of(NEW)).orFail();
        recreated.awaitReaches(DB);
        assertFalse(explained(one, WEB).contains("shop/hook"), explained(one, WEB));
    }

    @Test
    void shouldSelectOnlyTheClustersPodsWhenOthersShareTheMesh() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        Host foreign = lab.host("foreign");
        lab.network(Lab.ETHERNET_MTU, one, two, foreign);
        list("db", "db", "one", DB);
        list("pending", "web", "two");
        list("hook", "web", "two");
        api.lists().put(Kind.NAMESPACES, ClusterApi.namespace("default", ClusterApi.read("{}")));
        String fromDefault =
                """
                {"podSelector": {}, "ingress": [{"from": [{"namespaceSelector":
                  {"matchLabels": {"kubernetes.io/metadata.name": "default"}}}]}]}
                """;
        api.lists().put(Kind.POLICIES, ClusterApi.policy("shop/from-default", fromDefault));
        String[] flags = api.join(one, "--no-dns");
        one.start(flags);
        two.start(api.join(two, "--no-dns"));
        foreign.start(
                "--no-dns", "--nickname=two", "--ipalloc-range=" + ClusterApi.RANGE, one.address());
        one.awaitConnectedTo(two);
        new CniRuntime(one).addPod(new Box(lab, "db"), "shop/db", Optional.of(DB)).orFail();
        Box namesake = new Box(lab, "namesake");
        new CniRuntime(foreign).addPod(namesake, "shop/pending", Optional.of(OTHER)).orFail();
        Container outsider = lab.attached(foreign);
        Box hook = new Box(lab, "hook");
        new CniRuntime(two).addPod(hook, "shop/hook", Optional.of(WEB)).orFail();

        hook.awaitReaches(DB);
        Box.awaitReaches(outsider.namespace(), DB, Host.SOON);
        assertFalse(namesake.reaches(DB), "it has the labels of this cluster's pod");
        Await.until(
                () -> one.get("/status"),
                Host.SOON,
                () -> one.get("/status").contains("SelectorMatchesOutsider"));

        one.terminate();
        one.start(
                Stream.concat(Stream.of(flags), Stream.of("--select-pods-only"))
                        .toArray(String[]::new));
        awaitOwner(one, outsider.ip(), outsider.namespace().name().substring(0, 12));
        hook.awaitReaches(DB);
        assertNotEquals(0, outsider.ping(DB, "want", 56).exit());
        assertFalse(one.get("/status").contains("SelectorMatchesOutsider"));
    }

    private static String explained(Host host, String from) {
        return host.get("/policy/explain?from=" + from + "&to=" + DB);
    }

    private static void awaitOwner(Host host, String address, String name) {
        Await.until(
                () -> explained(host, address),
                Host.SOON,
                () -> explained(host, address).contains(name));
    }
}
