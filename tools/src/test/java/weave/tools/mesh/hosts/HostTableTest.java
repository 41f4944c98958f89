package weave.tools.mesh.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipv6Mapping;
import weave.gossip.store.StateStore;
import weave.tools.mesh.hosts.HostTable.Peers;
import weave.tools.mesh.hosts.HostTable.Range;
import weave.tools.policy.source.NodeJoin;

class HostTableTest {
    private static final PeerName PEER = new PeerName(0x0200_0000_0002L);
    private static final PeerName OTHER = new PeerName(0x0200_0000_0003L);
    private static final long CONTAINER_MAC = 0x0600_0000_0001L;
    private static final long LATER = HostTable.GRACE.toNanos();
    private static final AddressPrefix BRIDGE = ip("10.44.0.0");
    private static final Map<PeerName, List<Range>> RANGES =
            Map.of(PEER, List.of(new Range(0x0A2C_0000L, 0x0A2F_FFFFL)));
    private static final Peers SILENT = new Peers(Map.of(), Map.of(PEER, node("two")), RANGES);
    private static final Peers ABSENT = new Peers(Map.of(), Map.of(), RANGES);
    private static final Peers REMOVED = new Peers(Map.of(), Map.of(), Map.of());

    private final HostTable known = new HostTable(Map.of(PEER, node("two", BRIDGE)), 0);

    private static AddressPrefix ip(String text) {
        return AddressPrefix.parse(text).orElseThrow();
    }

    private static Node node(String name, AddressPrefix... bridge) {
        return new Node(
                name,
                List.of(ip("192.0.2.12")),
                Arrays.asList(bridge),
                OptionalLong.of(PEER.value()),
                List.of(),
                false);
    }

    @Test
    void shouldFollowAtOnceWhenAPeerAnnouncesAChange() {
        known.update(new Peers(Map.of(PEER, node("two")), Map.of(), RANGES), Map.of(), 1);

        assertEquals(List.of(), known.bridgeAddresses(PEER));
    }

    @Test
    void shouldKeepAnAbsentHostWhenItStillOwnsTheRange() {
        known.update(REMOVED, Map.of(), LATER - 1);
        known.update(ABSENT, Map.of(), 100 * LATER);
        assertEquals(List.of(BRIDGE), known.bridgeAddresses(PEER));

        known.update(REMOVED, Map.of(), 100 * LATER);
        assertEquals(Map.of(), known.hosts());
    }

    @Test
    void shouldForgetAnAddressWhenAnotherInterfaceAnswersForIt() {
        known.update(ABSENT, Map.of(BRIDGE, CONTAINER_MAC), 1);

        assertEquals(List.of(), known.bridgeAddresses(PEER));
    }

    @Test
    void shouldForgetAnAddressWhenAnotherHostAnnouncesIt() {
        known.update(
                new Peers(Map.of(OTHER, node("three", BRIDGE)), Map.of(), RANGES), Map.of(), 1);

        assertEquals(List.of(), known.bridgeAddresses(PEER));
        assertEquals(List.of(BRIDGE), known.bridgeAddresses(OTHER));
    }

    @Test
    void shouldAcceptOnlyTheStartOfARangeWithThePeersMacWhenAPeerIsSilent() {
        HostTable table = new HostTable(Map.of(), 0);

        table.update(SILENT, Map.of(BRIDGE, CONTAINER_MAC, ip("10.44.0.7"), PEER.value()), 1);
        assertEquals(List.of(), table.bridgeAddresses(PEER));

        table.update(SILENT, Map.of(BRIDGE, PEER.value()), 2);
        table.update(SILENT, Map.of(), 3);
        assertEquals(Map.of(PEER, node("two", BRIDGE)), table.hosts());

        table.update(SILENT, Map.of(), 2 + LATER);
        assertEquals(List.of(), table.bridgeAddresses(PEER));
    }

    @Test
    void shouldRestoreSavedHostsWhenOtherLinesAreDamaged(@TempDir Path folder) throws IOException {
        StateStore store = StateStore.open(folder + "/weave");
        Map<PeerName, Node> hosts = Map.of(PEER, node("two words\n", BRIDGE, ip("fd00::1")));
        SavedHosts.write(store, hosts);
        String saved = new String(store.get(SavedHosts.KEY).orElseThrow(), StandardCharsets.UTF_8);
        store.put(SavedHosts.KEY, ("x\na b c d e\n" + saved).getBytes(StandardCharsets.UTF_8));

        assertEquals(hosts, SavedHosts.read(StateStore.open(folder + "/weave")));
    }

    @Test
    void shouldJoinAPeerWithItsNodeObjectWhenTheyShareANameOrAnAddress() {
        List<AddressPrefix> both = List.of(ip("203.0.113.2"), ip("192.0.2.12"));
        for (Node object :
                List.of(
                        new Node(
                                "two",
                                both.subList(0, 1),
                                List.of(),
                                OptionalLong.empty(),
                                List.of(),
                                false),
                        new Node(
                                "node2",
                                both,
                                List.of(),
                                OptionalLong.empty(),
                                List.of(),
                                false))) {
            OptionalLong mac = OptionalLong.of(PEER.value());
            assertEquals(
                    List.of(new Node(object.name(), both, List.of(BRIDGE), mac, List.of(), false)),
                    NodeJoin.of(List.of(List.of(object), List.of(node("two", BRIDGE)))));
        }
        assertEquals(2, NodeJoin.of(List.of(List.of(node("two"), node("two")))).size());
    }

    @Test
    void shouldKeepAnAbsentHostsIpv6AddressWhenItOwnsTheTwin() {
        var mapping = new Ipv6Mapping(Cidr.parse("fd00::/64"), Cidr.parse("10.32.0.0/12"));
        Range range = new Range(0x0A2C_0000L, 0x0A2F_FFFFL, Optional.of(mapping));
        HostTable table =
                new HostTable(Map.of(PEER, node("two", ip("fd00::a2c:0"), ip("fd00::a20:1"))), 0);

        table.update(new Peers(Map.of(), Map.of(), Map.of(PEER, List.of(range))), Map.of(), LATER);

        assertEquals(List.of(ip("fd00::a2c:0")), table.bridgeAddresses(PEER));
    }
}
