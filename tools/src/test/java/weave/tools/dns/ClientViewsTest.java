package weave.tools.dns;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;
import weave.tools.workload.registry.WorkloadRegistry;

class ClientViewsTest {
    private final WorkloadRegistry registry =
            new WorkloadRegistry(
                    HostState.KERNEL,
                    PeerName.parse("02:00:00:00:00:01"),
                    "weave",
                    Optional.empty());
    private final ClientViews views = new ClientViews(_ -> true, registry::snapshot);

    /** Only Docker's record tells whether a container is confined to internal networks. */
    @Test
    void shouldHoldAQueryWhenOnlyTheNetworkDriverHasReportedTheClient() {
        Cidr starting = Cidr.parse("10.32.0.2/12");
        Cidr attached = Cidr.parse("10.32.0.3/12");
        views.starting("endpoint");
        registry.joining(
                "one", "web", Map.of(), new Interface(Source.DOCKER_JOIN, 7, 1, List.of(starting)));
        registry.attached("two", "db", new Interface(Source.ATTACH, 8, 2, List.of(attached)));

        assertTrue(views.onHost(starting.address()).isPending());
        assertFalse(views.onHost(attached.address()).isPending());
    }
}
