package weave.tools.cli.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import weave.kernel.link.Link;

class InterfaceRoleTest {
    private static final int PORT = 6783;
    private static final Link BRIDGE = link(1, "weave", "bridge", 0);
    private static final Link DATAPATH = link(1, "weave", "openvswitch", 2);

    @Test
    void shouldTakeFramesWhereTheyEnterTheBridge() {
        List<Link> links =
                List.of(
                        BRIDGE,
                        link(2, "eth0", "", 0),
                        link(3, "weave-tap", "tun", 1),
                        link(4, "weave-upcall", "tun", 0),
                        link(5, "vxlan-6784", "vxlan", 0),
                        link(6, "vxlan-6784-in", "vxlan", 0),
                        link(7, "veth4711", "veth", 1),
                        link(8, "docker0", "bridge", 0),
                        link(9, "veth0815", "veth", 8));

        assertEquals(
                Map.of(
                        1, InterfaceRole.HOST,
                        2, InterfaceRole.NONE,
                        3, InterfaceRole.OTHER_HOSTS,
                        4, InterfaceRole.UPCALL,
                        5, InterfaceRole.OTHER_HOSTS,
                        6, InterfaceRole.OTHER_HOSTS,
                        7, InterfaceRole.PORT,
                        8, InterfaceRole.NONE,
                        9, InterfaceRole.NONE),
                InterfaceRole.of(links, "weave", PORT));
    }

    /** Its tunnel shows what comes to the bridge by the pair. */
    @Test
    void shouldTakeFramesAtThePairWhenOpenVswitchIsBehindIt() {
        List<Link> links =
                List.of(
                        BRIDGE,
                        link(2, "ovs-system", "openvswitch", 0),
                        link(3, "vethwe-bridge", "veth", 1),
                        link(4, "vethwe-datapath", "veth", 2),
                        link(5, "vxlan-6784", "vxlan", 2));

        assertEquals(
                Map.of(
                        1, InterfaceRole.HOST,
                        2, InterfaceRole.NONE,
                        3, InterfaceRole.OTHER_HOSTS,
                        4, InterfaceRole.NONE,
                        5, InterfaceRole.NONE),
                InterfaceRole.of(links, "weave", PORT));
    }

    @Test
    void shouldTakeFramesAtTheTunnelWhenOpenVswitchIsTheSwitch() {
        List<Link> links =
                List.of(
                        DATAPATH,
                        link(2, "ovs-system", "openvswitch", 0),
                        link(3, "vethweplbox", "veth", 2),
                        link(4, "vxlan-6784", "vxlan", 2));

        assertEquals(
                Map.of(
                        1, InterfaceRole.HOST,
                        2, InterfaceRole.NONE,
                        3, InterfaceRole.PORT,
                        4, InterfaceRole.OTHER_HOSTS),
                InterfaceRole.of(links, "weave", PORT));
    }

    private static Link link(int index, String name, String kind, int master) {
        return new Link(index, name, kind, 0, 1500, master, 0, -1, true, true, true, 0, "");
    }
}
