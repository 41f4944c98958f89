package weave.tools.observe.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import weave.gossip.dns.NameEntry;
import weave.gossip.dns.RecordData;
import weave.gossip.ipam.Cidr;

/** The page's containers, from the workload registry and from DNS. */
class ContainerStateBuilderTest {
    private static final String HOST1 = "container/" + FakeMesh.name(1) + "/";
    private static final String HOST2 = "container/" + FakeMesh.name(2) + "/";
    private static final String HOST3 = "container/" + FakeMesh.name(3) + "/";

    private final FakeMesh mesh = new FakeMesh(4);

    private Map<String, Object> tell() {
        Map<String, Object> state = new TreeMap<>();
        ContainerStateBuilder.addTo(state, mesh.known(), List.of());
        return state;
    }

    private static PageJson.Container container(
            String name, String namespace, String address, String... names) {
        return new PageJson.Container(name, namespace, List.of(address), List.of(names), false);
    }

    @Test
    void shouldKnowContainersByWhateverTellsOfThem() {
        mesh.addWorkload(1, "late", "", "found out later", "10.32.0.4");
        mesh.addWorkload(2, "c1", "", "box", "10.32.0.1");
        mesh.addWorkload(1, "p1", "default", "web-1", "10.32.0.2");
        mesh.exposed.add(Cidr.parse("10.32.0.9/12"));
        name("c1", 2, "www", "10.32.0.1");
        name("c1", 2, "box", "10.32.0.1");
        name("of-weave-net", 3, "old", "10.32.0.3");
        name("weave:extern", 3, "outside", "192.0.2.1");
        assertEquals(
                Map.of(
                        HOST1 + "weave:expose",
                        new PageJson.Container("", "", List.of("10.32.0.9"), List.of(), true),
                        HOST1 + "p1",
                        container("web-1", "default", "10.32.0.2"),
                        HOST1 + "late",
                        container("found out later", "", "10.32.0.4"),
                        HOST2 + "c1",
                        container("box", "", "10.32.0.1", "box.weave.local.", "www.weave.local."),
                        HOST3 + "of-weave-net",
                        container("of-weave-net", "", "10.32.0.3", "old.weave.local.")),
                tell());
    }

    private void name(String ident, int host, String name, String address) {
        mesh.names.add(
                new NameEntry(
                        ident,
                        FakeMesh.name(host),
                        RecordData.address(address).orElseThrow(),
                        name + ".weave.local.",
                        0,
                        0));
    }

    /** The range is divided among four hosts. */
    @Test
    void shouldKnowThePodsOfAClusterByTheirAddresses() {
        mesh.addWorkload(1, "p1", "default", "web-1", "10.32.0.2");
        mesh.addWorkload(0, "default/web-2", "default", "web-2", "10.40.0.7");
        mesh.addWorkload(0, "default/outside", "default", "outside", "192.0.2.7");
        assertEquals(
                Map.of(
                        HOST1 + "p1",
                        container("web-1", "default", "10.32.0.2"),
                        HOST3 + "default/web-2",
                        container("web-2", "default", "10.40.0.7")),
                tell());
    }

    @Test
    void shouldKeepTheReleasedKeyWhenARemotePodIsAnnounced() {
        mesh.addWorkload(2, "cni:c:eth0", "shop", "cart", "10.32.0.2");
        name("cni:c:eth0", 2, "cart", "10.32.0.2");
        assertEquals(
                Map.of(
                        HOST2 + "shop/cart",
                        container("cart", "shop", "10.32.0.2", "cart.weave.local.")),
                tell());
    }
}
