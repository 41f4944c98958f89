package weave.tools.cli.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import weave.kernel.link.Link;

class EntranceTest {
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
                        1, Entrance.HOST,
                        2, Entrance.NONE,
                        3, Entrance.OTHER_HOSTS,
                        4, Entrance.UPCALL,
                        5, Entrance.OTHER_HOSTS,
                        6, Entrance.OTHER_HOSTS,
                        7, Entrance.PORT,
                        8, Entrance.NONE,
                        9, Entrance.NONE),
                Entrance.of(links, "weave", PORT));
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
                        1, Entrance.HOST,
                        2, Entrance.NONE,
                        3, Entrance.OTHER_HOSTS,
                        4, Entrance.NONE,
                        5, Entrance.NONE),
                Entrance.of(links, "weave", PORT));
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
                        1, Entrance.HOST,
                        2, Entrance.NONE,
                        3, Entrance.PORT,
                        4, Entrance.OTHER_HOSTS),
                Entrance.of(links, "weave", PORT));
    }

    private static Link link(int index, String name, String kind, int master) {
        return new Link(index, name, kind, 0, 1500, master, 0, -1, true, true, true, 0, "");
    }
}
