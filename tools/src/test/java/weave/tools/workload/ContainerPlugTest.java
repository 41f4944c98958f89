package weave.tools.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Namespace;
import weave.linux.LinuxException;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.host.SwitchPorts;
import weave.tools.workload.addressing.AddressTwins;
import weave.tools.workload.namespace.HostEnds;
import weave.tools.workload.namespace.Identity;

/** Both halves together, and what is left when the second one fails. */
@Privileged
@Timeout(120)
class ContainerPlugTest {
    private static final Cidr ADDRESS = Cidr.parse("10.32.0.2/12");
    private static final Cidr OTHER = Cidr.parse("10.50.0.2/24");

    private NetworkNamespace host;
    private NetworkNamespace box;
    private Container container;
    private ContainerPlug plug;

    @BeforeEach
    void makeBridge() {
        host = NetworkNamespace.create("host");
        host.ip("link add weave type bridge");
        host.ip("link set weave up");
        box = NetworkNamespace.create("box");
        Namespace namespace = Namespace.ofPath(Identity.NAMED.resolve(box.name()));
        container = new Container("somebody", box.name(), 0, namespace, null);
        plug =
                new ContainerPlug(
                        container,
                        new HostEnds("weave", SwitchPorts.ofBridge()),
                        1376,
                        AddressTwins.NONE);
    }

    @AfterEach
    void close() {
        container.close();
        box.close();
        host.close();
    }

    @Test
    void shouldLeaveNothingBehindWhenTheContainersHalfFails() throws Exception {
        // The kernel takes no address twice.
        refused(List.of(ADDRESS, ADDRESS));
        assertFalse(host.ip("link").contains("vethw"));
        assertFalse(box.ip("link").contains("ethwe"));
        assertFalse(box.run("iptables", "-S", "INPUT").orFail().contains("ethwe"));

        assertEquals(List.of(ADDRESS), host.call(() -> plug.attach(List.of(ADDRESS), true)));
        refused(List.of(OTHER, OTHER));
        assertEquals(List.of(ADDRESS), plug.addresses());
        assertEquals(List.of(), host.call(() -> plug.attach(List.of(ADDRESS), true)));
    }

    @Test
    void shouldTakeAnotherNameOnTheHostWhenThatIsTaken() throws Exception {
        host.ip("link add vethweplsomebod type bridge");
        host.call(() -> plug.attach(List.of(ADDRESS), true));
        String port = host.call(() -> "" + plug.port());
        assertTrue(host.ip("-o link").contains("\n" + port + ": vethwepl"), host.ip("-o link"));
        assertTrue(plug.detach(List.of(ADDRESS)));
        assertTrue(plug.detach(List.of(ADDRESS)));
        assertFalse(host.ip("link").contains("\n" + port + ": "));
    }

    private void refused(List<Cidr> addresses) {
        assertThrows(LinuxException.class, () -> host.call(() -> plug.attach(addresses, true)));
    }
}
