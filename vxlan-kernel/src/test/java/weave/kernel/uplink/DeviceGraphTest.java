package weave.kernel.uplink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.testkit.InKernelLab;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Stacks of devices on two veths, eth10 and eth2, which stand for NICs. */
@Privileged
@Timeout(120)
class DeviceGraphTest {
    private final NetworkNamespace host = NetworkNamespace.create("host");
    private final NetworkNamespace other = NetworkNamespace.create("other");
    private Links links;

    @BeforeEach
    void createNics() throws Exception {
        host.ip("link add name eth10 type veth peer name far10");
        host.ip("link add name eth2 type veth peer name far2");
        links = host.call(Links::new);
    }

    @AfterEach
    void close() {
        links.close();
        host.close();
        other.close();
    }

    @Test
    void shouldEndAtAVethWhenItsPeerIsInTheSameNamespace() {
        assertStack(List.of("eth2"), List.of("eth2"));
    }

    @Test
    void shouldReachThePortsWhenAMacvlanIsOnABridge() {
        enslaveNics("br0", "bridge");
        host.ip("link add link br0 name mv0 type macvlan");

        assertStack(List.of("mv0", "br0", "eth10", "eth2"), List.of("eth2", "eth10"));
    }

    @Test
    @InKernelLab
    void shouldReachTheMembersWhenABridgeHasAVlanOnABond() {
        enslaveNics("bond0", "bond");
        host.ip("link add link bond0 name bond0.7 type vlan id 7");
        host.ip("link add name br0 type bridge");
        host.ip("link set bond0.7 master br0");

        assertStack(List.of("br0", "bond0.7", "bond0", "eth10", "eth2"), List.of("eth2", "eth10"));
    }

    @Test
    void shouldEndAtALinkWhenItsParentIsInAnotherNamespace() {
        // The parent gets the index that a link of the host has.
        other.ip("link add name br0 type bridge");
        other.ip("link add link br0 name mv0 type macvlan");
        other.ip("link set mv0 netns " + host.name());
        assertTrue(links.byIndex(link("mv0").peerIndex()).isPresent());

        assertStack(List.of("mv0"), List.of());
    }

    @Test
    void shouldFollowAVxlanDeviceWhenItIsBoundToALink() throws Exception {
        enslaveNics("br0", "bridge");
        host.ip("link add name vx0 type vxlan id 1 dstport 4789 dev br0");
        host.ip("link add name vx1 type vxlan id 2 dstport 4789");
        DeviceGraph devices = DeviceGraph.of(links);

        assertEquals(
                List.of("eth2", "eth10"),
                names(host.call(() -> devices.nics(link("vx0"), DeviceGraphTest::isNic))));
        assertEquals(List.of("vx1"), names(host.call(() -> devices.stack(link("vx1")))));
    }

    @Test
    void shouldReadTheLowestLimitsFirstWhenDevicesAreStacked() throws Exception {
        host.ip("link add link eth2 name mv0 type macvlan");
        host.ip("link set eth2 gso_max_size 40000");

        try (LinkOffloads kernel = host.call(LinkOffloads::new)) {
            var limits = DeviceGraph.of(links).limits(link("mv0"), kernel);

            assertEquals(List.of("eth2", "mv0"), names(List.copyOf(limits.keySet())));
            assertEquals(40_000, limits.firstEntry().getValue().limits().gsoIpv6());
        }
    }

    /** Azure's NIC is the master of its virtual function. The tunnel's parent is its master. */
    @Test
    void shouldIncludeTheVirtualFunctionAndEndWhenTheStackHasACycle() {
        Link bridge = listed(2, "br0", "bridge", 0, 0);
        DeviceGraph devices =
                DeviceGraph.of(
                        List.of(
                                bridge,
                                listed(3, "eth0", "", 2, 0),
                                listed(4, "enP1s1", "", 3, 0),
                                listed(5, "gre0", "gretap", 2, 2)));

        assertEquals(List.of("br0", "eth0", "gre0", "enP1s1"), names(devices.stack(bridge)));
        assertEquals(List.of("eth0"), names(devices.nics(bridge, link -> link.kind().isEmpty())));
    }

    private static Link listed(int index, String name, String kind, int master, int parent) {
        return new Link(index, name, kind, 1, 1500, master, parent, -1, true, true, false, 0, "");
    }

    private void enslaveNics(String master, String kind) {
        host.ip("link add name " + master + " type " + kind);
        host.ip("link set eth10 master " + master);
        host.ip("link set eth2 master " + master);
    }

    /** Both kinds of graph must agree. The stack begins with its top. */
    private void assertStack(List<String> stack, List<String> nics) {
        Link top = link(stack.getFirst());
        for (DeviceGraph devices : List.of(DeviceGraph.of(links), DeviceGraph.of(links.all()))) {
            assertEquals(stack, names(devices.stack(top)));
            assertEquals(nics, names(devices.nics(top, DeviceGraphTest::isNic)));
        }
    }

    private Link link(String name) {
        return links.byName(name).orElseThrow();
    }

    private static List<String> names(List<Link> links) {
        return links.stream().map(Link::name).toList();
    }

    private static boolean isNic(Link link) {
        return link.name().startsWith("eth");
    }
}
