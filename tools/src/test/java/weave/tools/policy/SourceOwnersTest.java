package weave.tools.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.core.policy.Node;
import weave.core.policy.Workload;
import weave.gossip.ipam.Cidr;
import weave.kernel.endpoint.maps.Sources;
import weave.tools.policy.source.LocalEndpoint;
import weave.tools.workload.registry.FakeGossip;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;

class SourceOwnersTest {
    private static final String A = "10.32.0.1";
    private static final String B = "10.32.0.2";
    private static final String C = "10.32.0.3";

    private final FakeGossip gossip = new FakeGossip();

    private void attach(String id, Source source, int port, long mac, String address) {
        List<Cidr> addresses = List.of(Cidr.ofOne(InetAddress.ofLiteral(address)));
        gossip.registry().attached(id, "", new Interface(source, port, mac, addresses));
    }

    private SourceOwners.Table table(String... exempt) {
        return SourceOwners.table(
                SourceRules.parse(true, List.of(exempt)), gossip.registry()::snapshot);
    }

    private Sources sources(Node... nodes) {
        return table().build(Map.of(), List.of(), List.of(), List.of(nodes));
    }

    private static Integer owner(Sources sources, String address) {
        return sources.addresses().get(Texts.addresses(address).getFirst());
    }

    @Test
    void shouldGiveEachPortItsOwnWhenAContainerHasSeveral() {
        attach("c", Source.ATTACH, 7, 0x70, A);
        attach("c", Source.ATTACH, 7, 0x70, B);
        attach("c", Source.DOCKER_NETWORK, 8, 0x80, C);
        Sources sources = sources();
        assertEquals(
                List.of(7, 7, 8), List.of(owner(sources, A), owner(sources, B), owner(sources, C)));
        assertEquals(Map.of(0x70L, 7, 0x80L, 8), sources.macs());
    }

    @Test
    void shouldPreferTheNewestAssignmentWhenAnAddressIsReused() {
        gossip.announce("stale", "", "", Map.of(), A, B);
        attach("ended", Source.CNI, 7, 0x70, A);
        attach("new", Source.CNI, 8, 0x80, A);
        attach("manual", Source.DISCOVERED, 9, 0x80, A);
        Sources sources = sources();
        assertEquals(8, owner(sources, A));
        assertEquals(8, sources.macs().get(0x80L));
        assertEquals(Sources.ELSEWHERE, owner(sources, B));
    }

    @Test
    void shouldKeepTheOldMacWhenASecondAttachFindsAnotherContainers() {
        attach("victim", Source.ATTACH, 7, 0x70, A);
        attach("thief", Source.ATTACH, 8, 0x80, B);
        attach("thief", Source.ATTACH, 8, 0x70, C);
        assertEquals(Map.of(0x70L, 7, 0x80L, 8), sources().macs());
    }

    @Test
    void shouldProtectHostsWhenAContainerHasTheirAddresses() {
        attach("c", Source.DISCOVERED, 7, 0x10, A);
        Sources sources =
                sources(
                        new Node(
                                "here",
                                Texts.addresses(B),
                                Texts.addresses(A),
                                OptionalLong.of(0x10),
                                Texts.addresses(C),
                                true));
        assertEquals(Set.copyOf(Texts.addresses(A, B, C)), sources.addresses().keySet());
        assertEquals(Set.of(Sources.ELSEWHERE), Set.copyOf(sources.addresses().values()));
        assertEquals(Map.of(0x10L, Sources.ELSEWHERE), sources.macs());
    }

    @Test
    void shouldDenyAKnownPodsAddressWhenThePortIsUnidentified() {
        attach("c", Source.ATTACH, 7, 0x70, A);
        attach("c", Source.ATTACH, 7, 0x70, B);
        LocalEndpoint unknown = new LocalEndpoint(7, "c", "", List.of()).asUnidentifiedPod("veth");
        List<Workload> pods = List.of(Texts.workload("shop", "web", A));
        Sources sources = table().build(Map.of(), List.of(unknown), pods, List.of());
        assertEquals(Sources.ELSEWHERE, owner(sources, A));
        assertEquals(7, owner(sources, B));
    }

    @Test
    void shouldGiveALocalPodItsListedAddressOnlyWhenTheFamilyDiffers() {
        List<Cidr> own = List.of(Cidr.ofOne(InetAddress.ofLiteral(A)));
        gossip.registry().attached("c", "shop/six", new Interface(Source.CNI, 7, 0x70, own));
        List<Workload> listed =
                List.of(Texts.workload("shop", "six", "fd00::6"), Texts.workload("shop", "six", B));
        Sources sources = table().build(Map.of(), List.of(), listed, List.of());
        assertEquals(7, owner(sources, "fd00::6"));
        assertEquals(Sources.ELSEWHERE, owner(sources, B));
    }

    @Test
    void shouldExemptOnlyWhenNamespaceAndNameMatch() {
        Map<Integer, Workload> local =
                Map.of(
                        1, Texts.workload("default", "router.a", A),
                        2, Texts.workload("default", "routerxa", A),
                        3, Texts.workload("shop", "router.a", A),
                        4, Texts.workload("infra", "vrrp-0", A),
                        5, Texts.workload("infra", "web", A));
        assertEquals(
                Set.of(1, 4),
                table("router.a,infra/vrrp-*")
                        .build(local, List.of(), List.of(), List.of())
                        .exemptPorts());
    }
}
