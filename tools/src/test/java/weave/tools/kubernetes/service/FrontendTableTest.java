package weave.tools.kubernetes.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.kubernetes.ServiceObjects.service;
import static weave.tools.kubernetes.ServiceObjects.slice;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Protocol;
import weave.gossip.ipam.Cidr;
import weave.kernel.endpoint.maps.Frontend;
import weave.tools.kubernetes.ServiceObjects;
import weave.tools.kubernetes.cluster.ClusterService;
import weave.tools.kubernetes.cluster.EndpointSlice;
import weave.tools.kubernetes.cluster.Interner;
import weave.tools.kubernetes.cluster.ServiceFrontend;
import weave.tools.kubernetes.service.FrontendTable.Conditions;
import weave.tools.kubernetes.service.FrontendTable.Content;
import weave.tools.workload.registry.Workload;

/** The node is {@code here} in zone {@code a}. Pod number n has 10.32.0.n and the MAC n. */
class FrontendTableTest {
    private static final String CLUSTER_IP = "10.96.0.7";

    private final Interner interner = new Interner();
    private final FrontendTable table = new FrontendTable();
    private final ObjectNode web = service("web", CLUSTER_IP);
    private final List<Workload> local = new ArrayList<>(List.of(pod("client", 9, 9)));
    private final List<Workload> remote =
            new ArrayList<>(List.of(pod("p1", 1, 1), pod("p2", 2, 2), pod("p3", 3, 3)));
    private Optional<BackendSelector> node = Optional.of(new BackendSelector("here", "a"));
    private HostAddresses addresses = HostAddresses.NONE;
    private boolean mayTranslate = true;

    private static Workload pod(String name, int number, long mac) {
        return workload("shop", name, "10.32.0." + number + "/12", mac);
    }

    private static Workload workload(String namespace, String name, String cidr, long mac) {
        var link = new Workload.Interface(Workload.Source.CNI, 0, mac, List.of(Cidr.parse(cidr)));
        return new Workload(
                name, Optional.empty(), namespace, name, Map.of(), List.of(link), Optional.empty());
    }

    /** Like {@code 1 here ready=false zone:a}; the node is {@code there} by default. */
    private static ObjectNode endpoint(String description) {
        String[] words = description.strip().split(" ");
        ObjectNode endpoint =
                ServiceObjects.endpoint("10.32.0." + words[0], "p" + words[0], "there");
        for (String word : List.of(words).subList(1, words.length)) {
            String[] parts = word.split("[=:]", -1);
            if (word.contains("=")) {
                endpoint.withObject("/conditions").put(parts[0], Boolean.parseBoolean(parts[1]));
            } else if (word.contains(":")) {
                String hints = parts[0].equals("zone") ? "/hints/forZones" : "/hints/forNodes";
                endpoint.withArray(hints).addObject().put("name", parts[1]);
            } else if (word.equals("draining")) {
                endpoint.withObject("/conditions").put("ready", false).put("terminating", true);
            } else {
                endpoint.put("nodeName", word);
            }
        }
        return endpoint;
    }

    private static ObjectNode sliceOf(String endpoints) {
        Stream<String> all = endpoints.isEmpty() ? Stream.of() : Stream.of(endpoints.split(";"));
        return slice("web", all.map(FrontendTableTest::endpoint).toArray(ObjectNode[]::new));
    }

    private ClusterService joined(ObjectNode service, ObjectNode... slices) {
        return new ClusterService(
                ServiceObjects.parse(ServiceFrontend.kind(interner), service),
                Stream.of(slices)
                        .map(one -> ServiceObjects.parse(EndpointSlice.kind(interner), one))
                        .toList());
    }

    private Content update(List<ClusterService> services) {
        OverlayBindings bindings = OverlayBindings.of(local, remote);
        return table.update(services, new Conditions(mayTranslate, node, bindings, addresses));
    }

    /** The first frontend, like {@code on 1 2}: whether it is translated, and its MACs. */
    private static String first(Content content) {
        Frontend frontend = content.frontends().getFirst();
        return frontend.backends().stream()
                .map(backend -> " " + backend.mac())
                .collect(Collectors.joining("", frontend.isTranslated() ? "on" : "off", ""));
    }

    private String webWith(String endpoints) {
        return first(update(List.of(joined(web, sliceOf(endpoints)))));
    }

    private static AddressPrefix address(String text) {
        return AddressPrefix.parse(text).orElseThrow();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    missing conditions mean ready | Cluster | 1; 2 ready=true | on 1 2
                    unready | Cluster | 1; 2 ready=false; 3 draining | on 1
                    none ready | Cluster | 1 ready=false serving=true; 2 draining | on 2
                    not serving | Cluster | 1 draining serving=false | off
                    published although terminating | Cluster | 1; 2 terminating=true | on 1 2
                    no endpoints | Cluster | '' | off
                    local | Local | 1 here; 2; 3 here draining | on 1
                    local and draining | Local | 1 here draining; 2 | on 1
                    none local | Local | 1; 2 here ready=false | off
                    local ignores hints | Local | 1 here zone:a; 2 here zone:b | on 1 2
                    zone hints | Cluster | 1 zone:a; 2 zone:b; 3 zone:b zone:a | on 1 3
                    a zone hint is missing | Cluster | 1 zone:a; 2 | on 1 2
                    no zone hint matches | Cluster | 1 zone:b; 2 zone:c | on 1 2
                    unready lacks a hint | Cluster | 1 zone:a; 2 zone:b; 3 ready=false | on 1
                    only unready matches | Cluster | 1 zone:a draining; 2 zone:b | on 2
                    node first | Cluster | 1 node:here zone:b; 2 node:x zone:a | on 1
                    then zone | Cluster | 1 node:x zone:b; 2 node:y zone:a | on 2
                    a node hint is missing | Cluster | 1 node:here zone:b; 2 zone:a | on 2
                    draining ignores hints | Cluster | 1 draining zone:a; 2 draining zone:b | on 1 2
                    listed twice | Cluster | 1; 2; 1 | on 1 2
                    a new pod wins | Cluster | 1 draining; 1; 2; 2 draining | on 1 2
                    an unready new pod wins | Cluster | 1 ready=false; 1 draining | off
                    not on the overlay | Cluster | 1; 4 | off 1 0
                    unselected and not on the overlay | Cluster | 1; 4 ready=false | on 1
                    """)
    void shouldSelectAsKubeProxyWhenEndpointsDiffer(
            String name, String policy, String endpoints, String expected) {
        web.withObject("/spec").put("internalTrafficPolicy", policy);
        assertEquals(expected, webWith(endpoints));
    }

    @Test
    void shouldIgnoreZoneHintsWhenTheNodeHasNoZone() {
        node = Optional.of(new BackendSelector("here", ""));
        assertEquals("on 1 2", webWith("1 zone:a; 2 zone:b"));
    }

    @Test
    void shouldTranslateOnlyNodeIndependentServicesWhenTheNodeIsUnknown() {
        node = Optional.empty();
        assertEquals("on 1 2", webWith("1; 2"));
        List<ClusterService> hinted = List.of(joined(web, sliceOf("1 zone:a; 2 zone:b")));
        assertEquals("off 1 2", first(update(hinted)));
        node = Optional.of(new BackendSelector("here", "b"));
        assertEquals("on 2", first(update(hinted)));
    }

    @Test
    void shouldIgnoreTheExternalPolicyWhenTranslatingAClusterIp() {
        web.withObject("/spec").put("externalTrafficPolicy", "Local");
        assertEquals("on 1 2", webWith("1 here; 2"));
    }

    @Test
    void shouldNotTranslateWhenTheServiceHasAffinity() {
        web.withObject("/spec").put("sessionAffinity", "None");
        assertEquals("on 1", webWith("1"));
        web.withObject("/spec").put("sessionAffinity", "ClientIP");
        assertEquals("off 1", webWith("1"));
    }

    @ParameterizedTest
    @CsvSource({"service.kubernetes.io/service-proxy-name", "service.kubernetes.io/headless"})
    void shouldNotTranslateWhenALabelHidesTheServiceFromKubeProxy(String label) {
        web.withObject("/metadata/labels").put(label, "");
        assertEquals("off 1", webWith("1"));
    }

    @Test
    void shouldIgnoreServicesAndSlicesWhenHeadless() {
        ObjectNode headless = service("db", "None");
        headless.withArray("/spec/externalIPs").add("198.51.100.7");
        assertThrows(NoSuchElementException.class, () -> joined(headless));
        ObjectNode labelled = sliceOf("1");
        labelled.withObject("/metadata/labels").put("service.kubernetes.io/headless", "");
        assertThrows(NoSuchElementException.class, () -> joined(web, labelled));
    }

    @Test
    void shouldNotTranslateWhileTheAddressIsOnTheNode() {
        List<ClusterService> services = List.of(joined(web, sliceOf("1")));
        addresses = new HostAddresses(Set.of(address(CLUSTER_IP)), Set.of());
        assertEquals("off 1", first(update(services)));
        addresses = HostAddresses.NONE;
        assertEquals("on 1", first(update(services)));
    }

    @Test
    void shouldKeepTheBackendsListedWhenTranslationIsOff() {
        List<ClusterService> services = List.of(joined(web, sliceOf("1; 2")));
        assertEquals(1, update(services).translated());
        mayTranslate = false;
        assertEquals("off 1 2", first(update(services)));
        assertEquals(0, update(services).translated());
    }

    @Test
    void shouldListEveryAddressAndPortWhenOnlySomeAreTranslated() {
        web.withArray("/spec/clusterIPs").add("fd96::7");
        web.withArray("/spec/externalIPs").add("198.51.100.7");
        web.withArray("/status/loadBalancer/ingress").addObject().put("ip", "203.0.113.1");
        web.withArray("/spec/ports").remove(1);
        web.withObject("/spec/ports/0").put("nodePort", 30080);
        web.withArray("/spec/ports").addObject().put("protocol", "SCTP").put("port", 9);
        addresses = new HostAddresses(Set.of(), Set.of(address("192.0.2.1")));
        ObjectNode slice = sliceOf("1");
        slice.withArray("/ports").addObject().put("protocol", "SCTP").put("port", 9);
        assertEquals(
                Set.of(
                        "10.96.0.7 TCP/80 true",
                        "10.96.0.7 SCTP/9 false",
                        "fd96::7 TCP/80 false",
                        "fd96::7 SCTP/9 false",
                        "198.51.100.7 TCP/80 false",
                        "198.51.100.7 SCTP/9 false",
                        "203.0.113.1 TCP/80 false",
                        "203.0.113.1 SCTP/9 false",
                        "192.0.2.1 TCP/30080 false"),
                update(List.of(joined(web, slice))).frontends().stream()
                        .map(one ->
                                "%s %s/%d %b"
                                        .formatted(
                                                one.address(),
                                                one.protocol(),
                                                one.port(),
                                                one.isTranslated()))
                        .collect(Collectors.toSet()));
    }

    @Test
    void shouldUseEachSlicesOwnPortWhenTargetPortsDiffer() {
        ObjectNode other = sliceOf("2");
        other.withObject("/ports/0").put("port", 9090);
        ObjectNode withoutNumber = sliceOf("3");
        withoutNumber.withObject("/ports/0").remove("port");
        assertEquals(
                List.of(
                        new Frontend.Backend(address("10.32.0.1"), 8080, 1),
                        new Frontend.Backend(address("10.32.0.2"), 9090, 2)),
                update(List.of(joined(web, sliceOf("1"), other, withoutNumber)))
                        .frontends()
                        .getFirst()
                        .backends());
    }

    @Test
    void shouldKeepTheClusterIpWhenAnotherServiceClaimsItAsExternal() {
        ObjectNode other = service("a", "10.96.0.8");
        other.withArray("/spec/externalIPs").add(CLUSTER_IP);
        List<Frontend> claimed =
                update(List.of(joined(other), joined(web, sliceOf("1")))).frontends().stream()
                        .filter(one -> one.address().equals(address(CLUSTER_IP)))
                        .toList();
        assertEquals(2, claimed.size());
        assertTrue(claimed.stream().allMatch(Frontend::isTranslated));
    }

    @Test
    void shouldListDrainingEndpointsWhenUdpFlowsMayStayWithThem() {
        ObjectNode slice = sliceOf("1; 2 draining; 3 ready=false");

        Map<Protocol, List<AddressPrefix>> draining = new HashMap<>();
        for (Frontend frontend : update(List.of(joined(web, slice))).frontends()) {
            draining.put(
                    frontend.protocol(),
                    frontend.draining().stream().map(Frontend.Backend::address).toList());
        }

        assertEquals(
                Map.of(Protocol.TCP, List.of(), Protocol.UDP, List.of(address("10.32.0.2"))),
                draining);
    }

    @Test
    void shouldKeepListingABackendWhenItsHostsDaemonRestarts() {
        Workload restarting = remote.removeFirst();
        assertEquals("off 0 3", webWith("1; 3"));
        remote.add(restarting);
        assertEquals("on 1 3", webWith("1; 3"));
    }

    @Test
    void shouldNotUseAnotherPodsMacWhenAnAddressIsReused() {
        remote.set(0, pod("predecessor", 1, 70));
        assertEquals("off 0", webWith("1"));
        remote.add(pod("p1", 1, 71));
        assertEquals("on 71", webWith("1"));
        remote.add(pod("p1", 1, 72));
        assertTrue(webWith("1").startsWith("off"));
        remote.remove(pod("p1", 1, 71));
        assertEquals("on 72", webWith("1"));
    }

    @Test
    void shouldMatchByAddressWhenThePodWasAttachedByWeaveNet() {
        remote.set(0, workload("", "3f2a", "10.32.0.1/12", 70));
        assertEquals("on 70", webWith("1"));
    }

    @Test
    void shouldNotTranslateWhenAnOlderPeerAnnouncesNoMac() {
        remote.set(0, pod("p1", 1, 0));
        assertEquals("off 0", webWith("1"));
    }

    @Test
    void shouldNotTranslateWhenALocalClientIsOutsideTheBackendsSubnet() {
        local.add(workload("shop", "apart", "10.200.0.1/24", 8));
        assertEquals("off 0", webWith("1"));
    }

    @Test
    void shouldRebuildOnlyOneServiceWhenOneOfManyChanges() {
        List<ClusterService> services = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            String clusterIp = "10.96." + (i >> 8) + "." + (i & 255);
            services.add(joined(service("s" + i, clusterIp), sliceOf("1; 2")));
        }
        List<Frontend> before = update(services).frontends();
        services.set(0, joined(service("s0", "10.96.0.0"), sliceOf("1; 3")));
        remote.add(pod("unrelated", 77, 77));
        Content after = update(services);
        assertEquals(5_000, after.translated());
        assertNotSame(before.getFirst(), after.frontends().getFirst());
        IntStream.range(2, before.size())
                .forEach(i -> assertSame(before.get(i), after.frontends().get(i)));
        services.removeFirst();
        assertFalse(update(services).frontends().contains(after.frontends().getFirst()));
    }
}
