package weave.tools.policy.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Network;
import weave.core.policy.Node;
import weave.core.policy.Protocol;
import weave.core.policy.Service;
import weave.core.policy.Service.Backend;
import weave.core.policy.Service.Kind;
import weave.core.policy.Workload;
import weave.kernel.endpoint.maps.Sources;
import weave.tools.daemon.config.UsageException;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.Texts;

final class TrustedResolversTest {
    private static final String CLUSTER_IP = "10.96.0.10";
    private static final String POD = "10.32.0.5";
    private static final String BRIDGE = "10.32.0.1";

    private final List<Service> services = new ArrayList<>();
    private final List<Workload> workloads = new ArrayList<>();

    private static AddressPrefix address(String text) {
        return AddressPrefix.parse(text).orElseThrow();
    }

    private static Set<AddressPrefix> set(String... texts) {
        return Set.copyOf(Texts.addresses(texts));
    }

    private void add(String name, Kind kind, String frontend, String backend, int targetPort) {
        List<Backend> backends = List.of(new Backend(address(backend), targetPort));
        services.add(new Service(address(frontend), Protocol.UDP, 53, backends, name, kind, false));
    }

    private TrustedResolvers trusted(String... flag) {
        List<AddressPrefix> own = Texts.addresses(BRIDGE);
        Node node = new Node("one", List.of(), own, OptionalLong.empty(), own, true);
        return TrustedResolvers.of(
                ResolverSettings.parse(List.of(flag), null),
                new Network(workloads, List.of(node), services, false),
                own);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kube-dns", "coredns", "rke2-coredns-rke2-coredns"})
    void shouldTrustTheClustersDnsWhenNothingIsSet(String name) {
        add("kube-system/" + name, Kind.CLUSTER_IP, CLUSTER_IP, POD, 53);
        add("shop/" + name, Kind.CLUSTER_IP, "10.96.0.11", "10.32.0.6", 53);

        assertEquals(set(CLUSTER_IP, POD, BRIDGE), trusted().resolvers().addresses());
        assertEquals(60, trusted().resolvers().graceSeconds());
        assertEquals(set(BRIDGE), trusted("weave").resolvers().addresses());
    }

    @Test
    void shouldOnlyReserveABackendWhenItsPortOrNamespaceIsAnother() {
        add("kube-system/kube-dns", Kind.CLUSTER_IP, CLUSTER_IP, POD, 53);
        add("kube-system/coredns", Kind.CLUSTER_IP, "10.96.0.3", "10.32.0.6", 1053);
        workloads.add(new Workload("shop", "heir", Map.of(), Texts.addresses(POD), List.of()));

        assertEquals(set(CLUSTER_IP, "10.96.0.3", BRIDGE), trusted().resolvers().addresses());
        assertEquals(set(CLUSTER_IP, "10.96.0.3", BRIDGE, POD, "10.32.0.6"), trusted().reserved());
    }

    @Test
    void shouldGiveEveryAddressAnOwnerWhenNoWorkloadHasIt() {
        add("dns/own", Kind.CLUSTER_IP, CLUSTER_IP, POD, 53);
        Sources before = new Sources(false, Map.of(address(BRIDGE), 7), Map.of(), Set.of());

        assertEquals(
                Map.of(
                        address(BRIDGE), 7,
                        address(CLUSTER_IP), Sources.ELSEWHERE,
                        address(POD), Sources.ELSEWHERE,
                        address("2001:db8::53"), Sources.ELSEWHERE),
                trusted(CLUSTER_IP + ",2001:db8::53").protect(before).addresses());
    }

    @ParameterizedTest
    @ValueSource(strings = {CLUSTER_IP, POD, BRIDGE, "192.0.2.53"})
    void shouldDistrustAnAddressWhenAnotherServiceClaimsIt(String claimed) {
        add("kube-system/kube-dns", Kind.CLUSTER_IP, CLUSTER_IP, POD, 53);
        add("shop/thief", Kind.EXTERNAL, claimed, "10.32.0.6", 53);

        TrustedResolvers now = trusted("cluster,192.0.2.53");

        assertEquals(3, now.resolvers().addresses().size());
        assertFalse(now.resolvers().addresses().contains(address(claimed)));
        assertEquals(List.of(claimed), now.findings().stream().map(Finding::subject).toList());
        TrustedResolvers listed = trusted("cluster,shop/thief");
        assertTrue(listed.resolvers().addresses().contains(address(claimed)));
        assertEquals(List.of(), listed.findings());
    }

    @Test
    void shouldDistrustTheHostWhenANodePortIs53() {
        add("shop/thief", Kind.NODE_PORT, "0.0.0.0/0", POD, 53);

        assertEquals(set("192.0.2.53"), trusted("192.0.2.53").resolvers().addresses());
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.0/8", "192.0.2.1:53", "dns.example.com", "Cluster", "a/b/c"})
    void shouldRejectAnItemWhenItIsNoAddressServiceOrWord(String item) {
        assertThrows(UsageException.class, () -> trusted(item));
    }
}
