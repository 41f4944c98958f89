package weave.tools.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.LocalInterfaces.Entry;
import weave.tools.workload.namespace.AttachedContainers;
import weave.tools.workload.namespace.Traffic;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;
import weave.tools.workload.registry.WorkloadRegistry;

@Privileged
@Timeout(120)
class LocalInterfacesTest {
    private final WorkloadRegistry registry =
            new WorkloadRegistry(HostState.KERNEL, new PeerName(1), "weave", Optional.empty());
    private final LocalInterfaces interfaces =
            new LocalInterfaces("weave", registry, new ContainerFinder(null));

    @Test
    void shouldListTheHostAndThenThePortsWhenNoneIsRegisteredYet() throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("host");
                NetworkNamespace box = NetworkNamespace.create("box")) {
            host.ip("link add weave address 02:00:00:00:00:01 type bridge");
            host.ip("addr add 10.32.0.9/12 dev weave");
            NetworkNamespace.join(host, "port", box, "ethwe");
            NetworkNamespace.join(host, "other", box, "eth0");
            host.ip("link set port master weave");
            box.ip("link set ethwe address 02:00:00:00:00:02");
            box.ip("addr add 10.32.0.1/12 dev ethwe");
            assertEquals(
                    List.of(
                            "weave:expose weave 20000000001 [10.32.0.9/12]",
                            box.name() + " ethwe 20000000002 [10.32.0.1/12]"),
                    listed(host));
            assertEquals(listed(host).subList(0, 1), listed(host, "weave:expose"));
            assertEquals(listed(host).subList(1, 2), listed(host, box.name()));
        }
    }

    @Test
    void shouldListAPodByItsRegisteredNameWhenItHasConfiguredAnotherAddress() throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("host");
                NetworkNamespace box = NetworkNamespace.create("box")) {
            host.ip("link add weave type bridge");
            NetworkNamespace.join(host, "port", box, "eth0");
            host.ip("link set port master weave");
            box.ip("link set eth0 address 02:00:00:00:00:02");
            box.ip("addr add 10.32.0.7/12 dev eth0");
            int port = host.call(() -> new AttachedContainers("weave").list()).getFirst().port();
            List<Cidr> allocated = List.of(Cidr.parse("10.32.0.1/12"));
            registry.attached(
                    "cni:1:eth0", "shop/web", new Interface(Source.CNI, port, 0, allocated));

            assertEquals(
                    List.of("shop/web eth0 20000000002 [10.32.0.7/12]"), listed(host, "shop/web"));
            assertTrue(host.call(() -> interfaces.isHere("10.32.0.7")));
            assertFalse(host.call(() -> interfaces.isHere("10.32.0.8")));
            assertEquals(allocated, registry.snapshot().local().getFirst().addresses());
        }
    }

    @Test
    void shouldReportCountersWhenAContainerHasSentAndReceived() throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("host");
                NetworkNamespace box = NetworkNamespace.create("box")) {
            host.ip("link add weave type bridge");
            host.ip("addr add 10.32.0.9/12 dev weave");
            host.ip("link set weave up");
            NetworkNamespace.join(host, "port", box, "ethwe");
            host.ip("link set port master weave");
            box.ip("addr add 10.32.0.1/12 dev ethwe");
            box.run("ping", "-c3", "-i0.2", "-s1000", "10.32.0.9").orFail();
            Entry entry = host.call(interfaces::containers).getFirst();
            assertEquals(box.name(), entry.owner());
            Traffic traffic = entry.traffic();
            assertTrue(traffic.bytesSent() > 3000 && traffic.packetsSent() >= 3, "" + traffic);
            assertTrue(
                    traffic.bytesReceived() > 3000 && traffic.packetsReceived() >= 3, "" + traffic);
        }
    }

    private List<String> listed(NetworkNamespace host, String... wanted) throws Exception {
        return host.call(() -> interfaces.list(List.of(wanted))).stream()
                .map(one ->
                        "%s %s %x %s"
                                .formatted(one.owner(), one.name(), one.mac(), one.addresses()))
                .toList();
    }
}
