package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** The addresses of pods and of the bridge when state is lost or stale, or the range changes. */
@Privileged
class AddressRecoveryIT {
    private static final String OTHER_RANGE = "--ipalloc-range=10.64.0.0/16";
    private static final String SMALL_SUBNET =
            """
            {"cniVersion":"1.1.0","name":"weave","ipam":{"subnet":"10.40.0.0/30"}}
            """;

    @RegisterExtension final Lab lab = Lab.sleeve();

    @Test
    void shouldKeepThePodsAddressesWhenTheStateIsLostAndReleaseThemWithThePods()
            throws IOException {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start();
        CniRuntime runtime = new CniRuntime(one);
        Box old = new Box(lab, "old");
        assertEquals("10.32.0.1", CniRuntime.address(runtime.add(old)));
        two.start(one.address());
        two.weave("prime").orFail();

        one.kill();
        Files.delete(one.folder().resolve("weavestate.db"));
        one.start(two.address());
        assertEquals(200, one.http("POST", "/cni", "").code());

        // The bridge has 10.32.0.2.
        assertEquals("10.32.0.3", CniRuntime.address(runtime.add(new Box(lab, "new"))));
        assertEquals(400, two.http("PUT", "/ip/thief/10.32.0.1/12", "").code());
        runtime.delete(old).orFail();
        Await.until(
                "the address is free",
                Host.SOON,
                () -> two.http("PUT", "/ip/heir/10.32.0.1/12", "").code() == 204);
    }

    @Test
    void shouldChangeTheRangeOnlyWhenNoPodHasAnAddress() {
        Host node = lab.host("node");
        node.start();
        CniRuntime runtime = new CniRuntime(node);
        Box first = new Box(lab, "first");
        Box second = new Box(lab, "second");
        assertEquals("10.32.0.1", CniRuntime.address(runtime.add(first)));

        node.terminate();
        node.start(OTHER_RANGE);
        awaitFinding(node, "RangeChangeRefused");
        assertEquals("10.32.0.3", CniRuntime.address(runtime.add(second)));
        second.awaitReaches("10.32.0.1");

        runtime.delete(first).orFail();
        runtime.delete(second).orFail();
        Await.until("both are released", Host.SOON, () -> !node.get("/ip").contains("cni:"));
        // Its answer waits for the disk, and so for the releases before it.
        node.http("DELETE", "/ip/nobody", "");
        node.terminate();
        node.start(OTHER_RANGE);
        NetworkNamespace.Result added = runtime.add(first);
        assertEquals("10.64.0.1", CniRuntime.address(added));
        assertEquals("10.64.0.2", CniRuntime.json(added).at("/ips/0/gateway").asText());
        assertFalse(bridge(node).contains("10.32."), bridge(node));
    }

    @Test
    void shouldNotExposeSavedAddressesWhenARemovedNodeReturnsAndOthersHaveThem() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start();
        one.weave("prime").orFail();
        two.start(one.address());
        CniRuntime runtime = new CniRuntime(two);
        Box pod = new Box(lab, "pod");
        String gateway = gatewayOf(runtime.add(pod));
        two.weave("expose", "10.32.9.1/12", "10.32.9.2/12").orFail();
        runtime.delete(pod).orFail();

        two.kill();
        two.namespace().ip("link del weave");
        one.weave("rmpeer", "two").orFail();
        assertEquals(204, one.http("PUT", "/ip/a/" + gateway + "/12", "").code());
        assertEquals(204, one.http("PUT", "/ip/b/10.32.9.1/12", "").code());
        two.start(one.address());

        assertNotEquals(gateway, gatewayOf(runtime.add(pod)));
        awaitFinding(two, "ExposeWithheld");
        awaitOnBridge(two, "10.32.9.2");
        assertFalse(bridge(two).contains(" " + gateway + "/"), bridge(two));
        assertFalse(bridge(two).contains(" 10.32.9.1/"), bridge(two));
        assertEquals(204, one.http("DELETE", "/ip/b", "").code());
        awaitOnBridge(two, "10.32.9.1");
    }

    @Test
    void shouldNotExposeACopiedAddressWhenACloneGetsANameOfItsOwn() throws IOException {
        Host one = lab.host("one");
        Host copy = lab.host("copy");
        lab.cable(one, copy);
        one.start();
        assertEquals(200, one.http("POST", "/ip/first", "").code());
        one.weave("expose").orFail();
        Files.copy(one.folder().resolve("weavestate.db"), copy.folder().resolve("weavestate.db"));

        copy.start(one.address());

        awaitFinding(copy, "ExposeWithheld");
        assertEquals("", bridge(copy));
    }

    @Soak
    @Test
    void shouldReportAGoodStatusWhenOnePodWaitsForAFullSubnet() {
        Host node = lab.host("node");
        node.start();
        CniRuntime runtime = new CniRuntime(node);
        Box pod = new Box(lab, "pod");
        assertEquals(200, node.http("POST", "/ip/a/10.40.0.0/30", "").code());
        assertEquals(200, node.http("POST", "/ip/b/10.40.0.0/30", "").code());
        CompletableFuture<HttpAnswer> waiting =
                CompletableFuture.supplyAsync(() -> node.http("POST", "/ip/c/10.40.0.0/30", ""));
        Await.until("it waits", Host.SOON, () -> node.get("/status/ipam").contains("waiting: c"));

        runtime.call("weave-net", "STATUS", pod, SMALL_SUBNET).orFail();

        assertEquals(204, node.http("DELETE", "/ip/a", "").code());
        assertEquals("10.40.0.1/30", waiting.join().body());
    }

    @Soak
    @Test
    void shouldKeepAllAddressesWhenAllHostsStartAsObserversWithoutTheirState() throws IOException {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start(two.address());
        two.start(one.address());
        String first = attach(one, "a");
        String second = attach(two, "b");
        for (Host host : List.of(one, two)) {
            host.kill();
            Files.delete(host.folder().resolve("weavestate.db"));
        }

        one.start("--ipalloc-init=observer", two.address());
        awaitFinding(one, "AllocationHeld");
        two.start("--ipalloc-init=observer", one.address());

        assertEquals(
                4, Set.copyOf(List.of(first, second, attach(one, "c"), attach(two, "d"))).size());
        assertTrue(one.log().stream().anyMatch(line -> line.contains("reserved with POST /ip")));
    }

    private String attach(Host host, String hint) {
        return host.weave("attach", new Box(lab, hint).name()).orFail().strip();
    }

    private static String gatewayOf(NetworkNamespace.Result added) {
        added.orFail();
        return CniRuntime.json(added).at("/ips/0/gateway").asText();
    }

    private static String bridge(Host host) {
        return host.namespace().ip("-4 -o addr show weave");
    }

    private static void awaitOnBridge(Host host, String address) {
        Await.until(
                () -> address + " is on the bridge: " + bridge(host),
                Host.SOON,
                () -> bridge(host).contains(" " + address + "/"));
    }

    private static void awaitFinding(Host host, String reason) {
        Await.until(
                () -> reason + " is reported: " + host.get("/status"),
                Host.SOON,
                () -> host.get("/status").contains("Reason: " + reason));
    }
}
