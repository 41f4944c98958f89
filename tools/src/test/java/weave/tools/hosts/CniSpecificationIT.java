package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Soak;

/** Chains and GC of CNI 1.1, and what a restarted daemon knows of its attachments. */
class CniSpecificationIT {
    @RegisterExtension final Lab lab = new Lab();

    private Host host;
    private CniRuntime runtime;

    @BeforeEach
    void startHost() {
        host = lab.host("one").start();
        runtime = new CniRuntime(host);
    }

    private NetworkNamespace.Result call(
            String plugin, String command, Box pod, String network, String more) {
        String configuration = "{'cniVersion':'1.1.0','name':'" + network + "'" + more + "}";
        return runtime.call(plugin, command, pod, configuration.replace('\'', '"'));
    }

    private Box add(String plugin, String network) {
        Box pod = new Box(lab, "pod");
        // The daemon searches all namespaces for an address, also those of concurrent tests.
        call(plugin, "ADD", pod, network, ",'ipam':{'subnet':'10.45.213.0/24'}").orFail();
        return pod;
    }

    private void assertAllocated(boolean expected, Box... pods) {
        for (Box pod : pods) {
            assertEquals(expected, host.get("/ip").contains(pod.name() + ":eth0"), pod.name());
        }
    }

    @Test
    void shouldAppendItsResultWhenAnotherPluginIsFirst() {
        Box pod = new Box(lab, "pod");
        String previous =
                ",'dns':{'nameservers':['10.32.0.9']},'prevResult':{'cniVersion':'1.1.0',"
                        + "'interfaces':[{'name':'net0','pciID':'0:1'}],"
                        + "'ips':[{'address':'192.0.2.7/24','interface':0}],"
                        + "'routes':[{'dst':'192.0.2.0/24','table':7}],"
                        + "'dns':{'nameservers':['192.0.2.1'],'search':['example.org']}}";
        var refused = call("weave-net", "ADD", pod, "weave", ",'prevResult':{'ips':7}");
        assertEquals(6, CniRuntime.json(refused).path("code").asInt(), refused.toString());

        JsonNode result = CniRuntime.json(call("weave-net", "ADD", pod, "weave", previous));
        assertEquals("0:1", result.at("/interfaces/0/pciID").asText(), result.toString());
        assertEquals(List.of("0", "2"), result.path("ips").findValuesAsText("interface"));
        assertEquals("eth0", result.at("/interfaces/2/name").asText());
        assertEquals(
                List.of("192.0.2.0/24", "0.0.0.0/0"),
                result.path("routes").findValuesAsText("dst"));
        assertEquals(
                "{\"nameservers\":[\"10.32.0.9\"],\"search\":[\"example.org\"]}",
                result.path("dns").toString());
        call("weave-net", "CHECK", pod, "weave", ",'prevResult':" + result).orFail();

        JsonNode ipam = CniRuntime.json(call("weave-ipam", "ADD", pod, "weave", previous));
        assertEquals(1, ipam.path("ips").size(), "its caller would configure the others again");
    }

    @Test
    void shouldRemoveOnlyUnusedAttachmentsOfTheNetworkWhenTheyAreNotListed() throws Exception {
        Box listed = add("weave-net", "weave");
        Box leaked = add("weave-net", "weave");
        Box running = add("weave-net", "weave");
        Box elsewhere = add("weave-net", "blue");
        Box unused = add("weave-ipam", "weave");
        Box lent = add("weave-ipam", "weave");
        lent.namespace().ip("addr add " + host.get("/ip/" + lent.name()) + " dev lo");
        Box attached = new Box(lab, "attached");
        String address =
                host.weave("attach", "net:10.45.213.0/24", attached.name()).orFail().strip();
        Process process = running.namespace().start("sleep", "600");
        try {
            host.terminate();
            host.start();
            String list =
                    ",'cni.dev/valid-attachments':[{'containerID':'"
                            + listed.name()
                            + "','ifname':'eth0'}]";
            call("weave-net", "GC", listed, "weave", "").orFail();
            var refused = call("weave-net", "GC", listed, "weave", list.replace("ifname", "name"));
            assertEquals(7, CniRuntime.json(refused).path("code").asInt(), refused.toString());
            assertAllocated(true, leaked);

            call("weave-net", "GC", listed, "weave", list).orFail();
            assertAllocated(false, leaked);
            assertFalse(leaked.namespace().ip("link").contains("eth0"));
            assertAllocated(true, listed, running, elsewhere, unused, lent);
            running.awaitReaches(address);

            call("weave-ipam", "GC", listed, "weave", ",'cni.dev/valid-attachments':null").orFail();
            assertAllocated(false, unused);
            assertAllocated(true, listed, lent);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Soak
    @Test
    void shouldListTheAddressesWhenContainersHaveMovedThemToGuests() {
        Box pod = new Box(lab, "pod");
        Box outside = new Box(lab, "outside");
        Box box = new Box(lab, "box");
        call("weave-net", "ADD", pod, "weave", ",'ipam':{'ips':['10.32.5.1/12']}").orFail();
        call(
                        "weave-net",
                        "ADD",
                        outside,
                        "weave",
                        ",'ipam':{'type':'static','addresses':[{'address':'192.0.2.7/24'}]}")
                .orFail();
        host.weave("attach", "-h", "box.weave.local", "10.32.5.3/12", box.name()).orFail();
        moveToGuest(pod, "eth0");
        moveToGuest(outside, "eth0");
        moveToGuest(box, "ethwe");
        awaitListed("10.32.5.1/12", "192.0.2.7/24", "10.32.5.3/12");
        for (int restart = 0; restart < 2; restart++) {
            host.terminate();
            host.start();
            awaitListed("10.32.5.1/12", "192.0.2.7/24", "10.32.5.3/12");
        }
        assertEquals("10.32.5.3\n", host.weave("dns-lookup", "box").orFail());
        runtime.delete(outside).orFail();
        assertFalse(host.get("/ps").contains("192.0.2.7"));
        assertTrue(host.get("/ip").contains("10.32.5.3"));
    }

    private static void moveToGuest(Box box, String name) {
        box.namespace().ip("addr flush dev " + name);
        box.namespace().ip("link add guests up type bridge");
        box.namespace().ip("link set " + name + " master guests");
    }

    private void awaitListed(String... addresses) {
        Await.until(
                () -> "the addresses in " + host.get("/ps"),
                Host.SOON,
                () -> List.of(addresses).stream().allMatch(host.get("/ps")::contains));
    }
}
