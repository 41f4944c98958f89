package weave.tools.observe.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import weave.core.dataplane.DataplaneStatus;
import weave.core.overlay.OverlayStatus;
import weave.core.overlay.OverlayTraffic;
import weave.core.peer.PeerName;
import weave.gossip.dns.NameEntry;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.RecordData;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.MeshStatus;
import weave.tools.support.http.RefusalException;
import weave.tools.workload.registry.Workload;

/** Seen from one, who is connected to two, who says that it is connected to three. */
class TraceTest {
    private static final PeerName ONE = PeerName.parse("02:00:5e:00:53:01");
    private static final PeerName TWO = PeerName.parse("02:00:5e:00:53:02");
    private static final PeerName THREE = PeerName.parse("02:00:5e:00:53:03");
    private static final PeerName FOUR = PeerName.parse("02:00:5e:00:53:04");
    private static final long BOX = 0x0A5800000005L;

    private static final String ID = "cafe0123456789ab".repeat(4);

    private final List<Workload> workloads = new ArrayList<>();
    private final List<NameEntry> names = new ArrayList<>();
    private final MeshStatus mesh = mesh();
    private final Trace trace = new Trace(mesh);

    @Test
    void shouldTellOfEachHopWhatIsKnown() {
        assertEquals(
                """
                 1  02:00:5e:00:53:01(one) -> 02:00:5e:00:53:02(two)  \
                sleeve, encrypted, mtu 1410, established, rtt 0.312 ms
                 2  02:00:5e:00:53:02(two) -> 02:00:5e:00:53:03(box)  \
                established (the overlay is known to the two only)
                    relayed: the two have no connection that both call established; this is a \
                shortest way over such, 2 hops; each hop decides by its own routes
                """,
                trace.render(List.of(ONE, TWO, THREE)));
        assertTrue(trace.render(List.of(TWO, ONE)).contains("sleeve, encrypted"));
        assertTrue(trace.render(List.of(TWO, ONE)).contains("direct: "));
        assertTrue(trace.render(List.of(ONE)).contains("both are here"));
        assertEquals(
                "02:00:5e:00:53:02(two) > 02:00:5e:00:53:03(box)",
                trace.way(List.of(ONE, TWO, THREE)));
    }

    @Test
    void shouldGiveTheHopsAsDataWhenJsonIsRequested() throws IOException {
        List<PeerName> path = List.of(ONE, TWO, THREE);
        Function<PeerName, Optional<String>> why = _ -> Optional.of("both are behind NAT");
        JsonNode json = new ObjectMapper().readTree(trace.json(path, why));

        assertEquals(List.of(ONE.toString(), TWO.toString()), json.findValuesAsText("from"));
        assertEquals(List.of(TWO.toString(), THREE.toString()), json.findValuesAsText("to"));
        assertEquals("mtu 1410", json.at("/hops/0/facts/2").asText());
        assertEquals("both are behind NAT", json.get("notDirect").asText());
        assertEquals(trace.render(path, why), json.get("text").asText());
    }

    @Test
    void shouldNameTheConnectionsThatAreMissing() {
        MissingLinks missing = new MissingLinks(mesh, trace);
        assertEquals(
                List.of(
                        "02:00:5e:00:53:02(two) - 02:00:5e:00:53:03(box):"
                                + " 02:00:5e:00:53:02(two) calls it pending,"
                                + " 02:00:5e:00:53:03(box) does not have it"),
                missing.between(ONE, THREE));
        assertEquals(
                List.of(
                        "no connection of any kind leads from 02:00:5e:00:53:01(one) to"
                                + " 02:00:5e:00:53:04(box): weave connect them"),
                missing.between(ONE, FOUR));
    }

    @Test
    void shouldFindPeersByWhatOperatorsCallThem() {
        Places places = places();
        assertEquals(TWO, places.find("02:00:5e:00:53:02"));
        assertEquals(TWO, places.find("02:00:5E:00:53:02"));
        assertEquals(TWO, places.find("two"));
        assertEquals(TWO, places.find("192.0.2.2:6783"));
        assertEquals(TWO, places.find("192.0.2.2"));
        assertEquals(THREE, places.find("0a:58:00:00:00:05"));
    }

    @Test
    void shouldFindTheContainersOfThisHost() {
        Places places = places();
        assertEquals(ONE, places.find("web"));
        assertEquals(ONE, places.find("10.32.0.7"));
        assertEquals(TWO, places.find("two"), "peers come first");
    }

    @Test
    void shouldRefuseWhatIsUnknownOrAmbiguousInOneLine() {
        Places places = places();
        assertRefusal("no peer, container or DNS name matches \"five\"", places, "five");
        assertRefusal("\"box\" is ambiguous: it matches the peers [" + THREE, places, "box");
        String mac = "0a:58:00:00:00:06";
        assertRefusal("no known container has the MAC address \"" + mac, places, mac);
        assertRefusal("no known container has the address \"10.32.0.9\"", places, "10.32.0.9");
        assertRefusal("\"10.32.0.999\" is not a valid IP", places, "10.32.0.999");
        assertRefusal("\"02:00-5e:00:53:02\" is not a valid IP", places, "02:00-5e:00:53:02");
        assertRefusal("no peer, container or DNS name matches \"a?b\"", places, "a\nb");
    }

    @Test
    void shouldUseTheNeighbourCacheWhenNoWorkloadHasAnAddress() {
        assertEquals(THREE, places().find("fd00::5"));
    }

    @Test
    void shouldFindAWorkloadByAnyOfItsNames() {
        workload(TWO, ID, "", "api", "10.32.0.2");
        workload(THREE, "cni:box:eth0", "shop", "cart", "10.32.0.3");
        name(TWO, ID, "www", "10.32.0.2");
        name(ONE, Nameserver.EXTERNAL, "alias", "10.32.0.2");
        for (String place :
                List.of(
                        "api",
                        ID,
                        "cafe",
                        "www",
                        "WWW.weave.local",
                        "www.weave.local.",
                        "alias",
                        "10.32.0.2",
                        "0A:00:00:00:00:01")) {
            assertEquals(TWO, places().find(place), place);
        }
        for (String place : List.of("shop/cart", "cart", "cni:box:eth0")) {
            assertEquals(THREE, places().find(place), place);
        }
        assertRefusal("no peer, container", places(), "caf");
        assertRefusal("no peer, container", places(), "other/cart");
    }

    @Test
    void shouldPreferNamesToDnsNamesAndThoseToIdPrefixes() {
        workload(TWO, ID, "", "api", "10.32.0.2");
        name(THREE, "c3", "cafe", "10.32.0.3");
        assertEquals(THREE, places().find("cafe"));
        workload(FOUR, "c4", "", "cafe", "10.32.0.4");
        assertEquals(FOUR, places().find("cafe"));
    }

    @Test
    void shouldFindAContainerInDnsWhenItsHostAnnouncesNone() {
        name(THREE, "c3", "old", "10.32.0.3");
        name(THREE, Nameserver.EXTERNAL, "outside", "198.51.100.1");
        assertEquals(THREE, places().find("old"));
        assertEquals(THREE, places().find("10.32.0.3"));
        assertRefusal("no peer, container", places(), "outside");
        names.replaceAll(entry -> entry.deleted(1));
        assertRefusal("no peer, container", places(), "old");
    }

    @Test
    void shouldListTheMatchesWhenTheyAreOnSeveralHosts() {
        workload(TWO, "c1", "a", "db", "10.32.0.1");
        workload(TWO, "c2", "b", "db", "10.32.0.2");
        assertEquals(TWO, places().find("db"));
        workload(ONE, "c3", "", "db", "10.32.0.3");
        assertRefusal(
                "\"db\" is ambiguous: it matches 10.32.0.3 on 02:00:5e:00:53:01(one), 10.32.0.1 on"
                        + " 02:00:5e:00:53:02(two), 10.32.0.2 on 02:00:5e:00:53:02(two); specify",
                places(),
                "db");
        workload(THREE, "c4", "", "twin", "10.32.0.3");
        assertRefusal("\"10.32.0.3\" is ambiguous", places(), "10.32.0.3");
    }

    private void workload(PeerName host, String id, String namespace, String name, String address) {
        long mac = 0x0A0000000001L + workloads.size();
        List<Cidr> addresses = List.of(Cidr.parse(address + "/12"));
        workloads.add(
                new Workload(
                        id,
                        Optional.of(host),
                        namespace,
                        name,
                        Map.of(),
                        List.of(new Workload.Interface(Workload.Source.GOSSIP, 0, mac, addresses)),
                        Optional.empty()));
    }

    private void name(PeerName origin, String id, String name, String address) {
        RecordData data = RecordData.address(address).orElseThrow();
        names.add(new NameEntry(id, origin, data, name + ".weave.local.", 0, 0));
    }

    private static void assertRefusal(String start, Places places, String place) {
        String line = assertThrows(RefusalException.class, () -> places.find(place)).getMessage();
        assertTrue(line.startsWith(start), line);
        assertEquals(1, line.lines().count());
    }

    private Places places() {
        return new Places(
                mesh,
                new ContainerLocator(
                        workloads, names, "weave.local.", new PodLocator(Optional.empty())),
                List.of(new DataplaneStatus.MacEntry(BOX, THREE.value(), 0)),
                List.of("web", "10.32.0.7", "two")::contains,
                address ->
                        address.equals(InetAddress.ofLiteral("fd00::5"))
                                ? OptionalLong.of(BOX)
                                : OptionalLong.empty());
    }

    private static MeshStatus mesh() {
        OverlayStatus overlay =
                new OverlayStatus(
                        "sleeve", true, 1410, true, new OverlayTraffic(0, 0, 0, 0), Map.of());
        MeshStatus.Connection connection =
                new MeshStatus.Connection(
                        "192.0.2.2:6783",
                        true,
                        MeshStatus.State.ESTABLISHED,
                        "",
                        Map.of(),
                        TWO,
                        true,
                        312,
                        overlay);
        List<MeshStatus.Peer> peers =
                List.of(
                        peer(ONE, "one", link(TWO, "two", true)),
                        peer(TWO, "two", link(ONE, "one", true), link(THREE, "box", false)),
                        peer(THREE, "box"),
                        peer(FOUR, "box"));
        return new MeshStatus(
                ONE,
                "one",
                6783,
                1,
                1,
                2,
                true,
                true,
                100,
                peers,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(connection),
                0,
                List.of(),
                List.of(),
                List.of());
    }

    private static MeshStatus.Peer peer(
            PeerName name, String nickName, MeshStatus.PeerConnection... connections) {
        return new MeshStatus.Peer(name, nickName, 1, 0, false, 1, List.of(connections));
    }

    private static MeshStatus.PeerConnection link(
            PeerName to, String nickName, boolean established) {
        return new MeshStatus.PeerConnection(
                to, nickName, "192.0.2." + (to.value() & 0xFF) + ":6783", true, established);
    }
}
