package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.gossip.mesh.AddressText;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** The containers of one host are dual-stack, and those of the other IPv6-only. */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class Ipv6AddressesIT {
    private static final String PREFIX = "--ipv6-prefix=fd48::/64";

    @RegisterExtension final Lab lab = new Lab();

    private Host dual;
    private Host only;
    private CniRuntime dualRuntime;
    private CniRuntime onlyRuntime;

    @BeforeAll
    void startHosts() {
        dual = lab.host("dual");
        only = lab.host("only");
        lab.cable(dual, only);
        dual.start(PREFIX);
        startIpv6OnlyHost();
        dualRuntime = new CniRuntime(dual);
        onlyRuntime = new CniRuntime(only);
    }

    private void startIpv6OnlyHost() {
        only.start(PREFIX, "--ipv6-only", dual.address());
        only.awaitConnectedTo(dual);
    }

    /** A pod's gateway must not be an address that an earlier test has exposed. */
    @AfterEach
    void hideHosts() {
        List.of(dual, only).forEach(host -> host.http("POST", "/hide", ""));
    }

    @Test
    void shouldConnectOnlyWithinASubnetWhenContainersAreAttached() {
        Box left = new Box(lab, "left");
        Box right = new Box(lab, "right");
        Box apart = new Box(lab, "apart");
        assertEquals("10.33.1.7 fd48::a21:107\n", attach(dual, "10.33.1.7/24", left));
        assertEquals("", left.namespace().ip("-6 addr show tentative scope global"));
        assertTrue(attach(only, "net:10.33.1.0/24", right).matches("fd48::a21:1..\n"));
        assertTrue(attach(dual, "net:fd48::a21:200/120", apart).matches("fd48::a21:2..\n"));

        right.awaitReaches("fd48::a21:107");
        assertFalse(apart.reaches("fd48::a21:107"));
        assertEquals("", right.namespace().ip("-4 addr show ethwe"));
        assertContains("10.33.1.7/24 fd48::a21:107/120", dual.weave("ps", left.name()).orFail());
        assertContains(
                "want a subnet of fd48::a20:0/108",
                dual.weave("attach", "net:fd49::/64", left.name()).stderr());
    }

    @Test
    void shouldClaimAndFreeBothTwinsWhenOneIsNamed() {
        Box first = new Box(lab, "first");
        Box second = new Box(lab, "second");
        attach(dual, "fd48::a21:307/120", first);
        assertContains(
                "already owned", dual.weave("attach", "10.33.3.7/24", second.name()).stderr());

        assertEquals("fd48::a21:307\n", dual.weave("detach", first.name()).orFail());
        attach(dual, "10.33.3.7/24", second);
        dual.weave("detach", "fd48::a21:307/120", second.name()).orFail();

        assertFalse(second.namespace().ip("link").contains("ethwe"));
        assertFalse(dual.get("/ip").contains("10.33.3.7"));
    }

    @Test
    void shouldUpdateNeighboursWhenAnAddressIsReused() {
        Box client = new Box(lab, "client");
        attach(dual, "10.33.4.1/24", client);
        String former = "02:00:00:00:04:02";
        client.namespace().ip("neigh add fd48::a21:402 dev ethwe nud stale lladdr " + former);

        attach(dual, "10.33.4.2/24", new Box(lab, "heir"));

        Await.until(
                "the cached MAC is replaced",
                Host.SOON,
                () ->
                        client.namespace()
                                .ip("neigh show fd48::a21:402")
                                .matches("(?s).*lladdr (?!" + former + ").*"));
    }

    @Test
    void shouldAddAndRemoveBothTwinsWhenTheHostIsExposedAndHidden() {
        Box client = new Box(lab, "guest");
        attach(only, "net:10.33.5.0/24", client);
        assertEquals("10.33.5.77 fd48::a21:54d\n", dual.weave("expose", "10.33.5.77/24").orFail());
        client.awaitReaches("fd48::a21:54d");
        assertContains("fd48::a21:500/120", natRules());

        dual.weave("hide", "fd48::a21:54d/120").orFail();

        String left = dual.namespace().ip("addr show weave") + dual.get("/ip") + natRules();
        assertFalse(left.contains("10.33.5.77") || left.contains("fd48::a21:5"), left);
    }

    @Test
    void shouldConfigureAndCheckEachFamilyWhenAPodIsAdded() {
        Box pod = new Box(lab, "pod");
        JsonNode result =
                CniRuntime.json(dualRuntime.addPod(pod, "a/pod", Optional.of("10.33.6.7")));

        assertEquals(
                List.of("10.33.6.7/12", "fd48::a21:607/108"), result.findValuesAsText("address"));
        assertEquals(List.of("0.0.0.0/0", "::/0"), result.findValuesAsText("dst"));
        pod.awaitReaches(result.at("/ips/1/gateway").asText());
        check(dualRuntime, pod).orFail();
        pod.namespace().ip("addr del fd48::a21:607/108 dev eth0");
        assertContains("no address fd48::a21:607/108", check(dualRuntime, pod).stdout());
        dualRuntime.delete(pod).orFail();
        assertFalse(dual.get("/ip").contains("10.33.6.7"));
    }

    @Test
    void shouldKeepAnIpv6OnlyPodsAddressWhenTheDaemonRestartsOrLosesItsState() throws IOException {
        Box pod = new Box(lab, "kept");
        JsonNode result =
                CniRuntime.json(onlyRuntime.addPod(pod, "a/kept", Optional.of("10.33.7.7")));
        assertEquals(List.of("fd48::a21:707/108"), result.findValuesAsText("address"));
        assertEquals(List.of("::/0"), result.findValuesAsText("dst"));

        only.kill();
        startIpv6OnlyHost();
        check(onlyRuntime, pod).orFail();

        only.kill();
        Files.delete(only.folder().resolve("weavestate.db"));
        startIpv6OnlyHost();
        only.weave(
                        "setup-cni",
                        "--bin-dir=" + onlyRuntime.programs(),
                        "--conf-dir=" + onlyRuntime.configurations())
                .orFail();
        assertContains(
                "already owned by a/kept",
                only.weave("attach", "10.33.7.7/12", new Box(lab, "rival").name()).stderr());
    }

    @Test
    void shouldFallBackToIpv4OrRefuseWhenAPodsMtuIsTooSmall() {
        String configuration = "{\"cniVersion\":\"1.0.0\",\"name\":\"weave\",\"mtu\":1279}";
        Box pod = new Box(lab, "narrow");

        assertContains(
                "IPv6 needs 1280",
                onlyRuntime.call("weave-net", "ADD", pod, configuration).stdout());
        JsonNode result = CniRuntime.json(dualRuntime.call("weave-net", "ADD", pod, configuration));
        assertEquals(List.of("0.0.0.0/0"), result.findValuesAsText("dst"));
    }

    @Test
    void shouldResolveOnlyConfiguredAddressesWhenAnIpv6OnlyContainerQueries() {
        Box client = new Box(lab, "resolver");
        only.weave("attach", "10.33.8.2/24", client.name(), "-h", "six.weave.local").orFail();
        only.weave("expose", "10.33.8.1/24", "-h", "gate.weave.local").orFail();
        String server = "fd48::a21:801";
        client.awaitReaches(server);

        assertEquals("fd48::a21:802\n", dig(client, server, "six.weave.local AAAA"));
        assertEquals("", dig(client, server, "six.weave.local A"));
        assertEquals("six.weave.local.\n", dig(client, server, "+tcp -x fd48::a21:802"));
        assertEquals("10.33.8.1\nfd48::a21:801\n", only.weave("dns-lookup", "gate").orFail());
        assertContains("fd48::a2", only.weave("dns-args").orFail());
    }

    @Test
    void shouldLocateTheHostWhenOnlyAnAaaaRecordHasTheNameOrAddress() {
        Box named = new Box(lab, "traced");
        only.weave("attach", "10.33.10.2/24", named.name(), "-h", "aaaa.weave.local").orFail();
        only.weave("expose", "10.33.10.1/24", "-h", "edge.weave.local").orFail();

        for (String place : List.of("aaaa", "fd48::a21:a01")) {
            Await.until(
                    () -> dual.weave("trace", "dual", place).stderr(),
                    Host.SOON,
                    () -> dual.weave("trace", "dual", place).stdout().contains("(only)"));
        }
    }

    @Test
    void shouldNameThePresentAddressWhenAnotherPrefixLengthIsRequested() {
        Box box = new Box(lab, "resized");
        attach(dual, "10.33.11.2/24", box);
        dual.weave("expose", "10.33.11.1/24").orFail();

        assertContains(
                "run weave detach fd48::a21:b02/120 first",
                dual.weave("attach", "fd48::a21:b02/112", box.name()).stderr());
        assertContains(
                "run weave hide fd48::a21:b01/120 first",
                dual.weave("expose", "fd48::a21:b01/112").stderr());
        box.awaitReaches("fd48::a21:b01");
        assertContains("10.33.11.2", dual.get("/ip"));
    }

    @Soak
    @Test
    void shouldServeDnsAtAnExposedAddressWhenTheBridgeHasLostIt() {
        Host host = lab.host("rebooted");
        host.start(PREFIX);
        host.weave("expose", "10.33.12.1/24", "-h", "self.weave.local").orFail();

        for (String server : List.of("[fd48::a21:c01]", "10.33.12.1")) {
            host.terminate();
            host.namespace().ip("link delete weave");
            host.start(PREFIX, "--dns-listen-address=" + server + ":53");
            String address = AddressText.withoutBrackets(server);
            for (String transport : List.of("+notcp", "+tcp")) {
                Await.until(
                        "a response from " + server,
                        Host.SOON,
                        () ->
                                Dig.at(
                                                host.namespace(),
                                                address,
                                                "+short",
                                                transport,
                                                "self.weave.local")
                                        .contains("10.33.12.1"));
            }
        }

        host.terminate();
        host.start(PREFIX, "--ipv6-only", "--mtu=1279");
        assertContains("--dns=10.33.12.1 ", host.weave("dns-args").orFail());
    }

    @Test
    void shouldRespondFromTheQueriedIpv4AddressWhenTheListenerIsDualStack() {
        Box client = new Box(lab, "asker");
        attach(dual, "10.33.9.9/24", client);
        dual.weave("expose", "10.33.9.1/24").orFail();
        dual.weave("expose", "10.33.9.2/24", "-h", "second.weave.local").orFail();
        client.awaitReaches("fd48::a21:902");

        assertEquals("10.33.9.2\n", dig(client, "10.33.9.2", "second.weave.local"));
    }

    @Soak
    @Test
    void shouldLeaveContainersAloneAndReportDifferencesWhenIpv6IsEnabledLater() {
        Host late = lab.host("late");
        Host odd = lab.host("odd");
        lab.cable(late, odd);
        odd.start("--ipv6-prefix=fd49::/64", "--mtu=1279");
        late.start(odd.address());
        CniRuntime runtime = new CniRuntime(late);
        Box old = new Box(lab, "old");
        String address = CniRuntime.address(runtime.add(old));
        Box named = new Box(lab, "named");
        late.weave("attach", "10.33.9.7/24", named.name(), "-h", "db.weave.local").orFail();
        awaitFinding(late, "has the IPv6 prefix fd49::/64, and this host has none");
        awaitFinding(odd, "the MTU is 1279, and IPv6 needs 1280");
        String narrow = new Box(lab, "small").name();
        assertContains("IPv6 needs 1280", odd.weave("attach", "fd50::7/64", narrow).stderr());
        assertContains("IPv6 needs 1280", odd.weave("expose", "fd50::1/64").stderr());

        late.terminate();
        late.start(PREFIX, odd.address());

        awaitFinding(odd, "has the IPv6 prefix fd48::/64, and this host has fd49::/64");
        assertContains("IPv6Prefix: fd48::/64 (dual-stack, masq", late.weave("status").stdout());
        Box added = new Box(lab, "added");
        added.awaitReaches(CniRuntime.json(runtime.add(added)).at("/ips/1/gateway").asText());
        added.awaitReaches(address);
        check(runtime, old).orFail();
        assertEquals("", old.namespace().ip("-6 addr show scope global"));

        assertEquals("10.33.9.7 fd48::a21:907\n", attach(late, "10.33.9.7/24", named));
        Await.until(
                "the twin has the container's name",
                Host.SOON,
                () -> late.weave("dns-lookup", "db").stdout().contains("fd48::a21:907"));
    }

    private static void awaitFinding(Host host, String message) {
        Await.until(message, Host.SOON, () -> host.get("/report").contains(message));
    }

    private static String dig(Box client, String server, String query) {
        return client.namespace()
                .run(("dig +short +tries=1 +time=20 @" + server + " " + query).split(" "))
                .orFail();
    }

    private String natRules() {
        return dual.namespace().run("ip6tables-save", "-t", "nat").orFail();
    }

    private static NetworkNamespace.Result check(CniRuntime runtime, Box pod) {
        return runtime.call("weave-net", "CHECK", pod, CniRuntime.CONFIGURATION);
    }

    private static String attach(Host host, String address, Box box) {
        return host.weave("attach", address, box.name()).orFail();
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
