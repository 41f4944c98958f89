package weave.tools.workload.registry;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.store.StateStore;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;

/** What a restarted daemon accepts at a port that changed after the last scan. */
class PortRecordTest {
    private static final String ID = "cni:pod:eth0";
    private static final int LOOPBACK = 1;
    private static final long MAC = 0x0200_0000_0042L;
    private static final long NEW_MAC = 0x0200_0000_0043L;
    private static final String FIRST = "10.32.0.1/12";
    private static final String SECOND = "10.32.0.2/12";

    @TempDir private Path folder;

    private static Interface port(Source source, long mac, String... addresses) {
        return new Interface(source, LOOPBACK, mac, Stream.of(addresses).map(Cidr::parse).toList());
    }

    private WorkloadRegistry start() throws IOException {
        WorkloadRegistry registry =
                new WorkloadRegistry(HostState.KERNEL, new PeerName(1), "weave", Optional.empty());
        registry.protectIdentities(true, StateStore.open(folder + "/"));
        return registry;
    }

    private WorkloadRegistry scanned(Interface port) throws IOException {
        WorkloadRegistry registry = start();
        registry.attached(ID, "shop/pod", port);
        registry.savePorts();
        return registry;
    }

    /** The container claims the new MAC and both addresses. */
    private Interface acceptedAfterRestart() throws IOException {
        return start().restricted(port(Source.DISCOVERED, NEW_MAC, FIRST, SECOND));
    }

    @Test
    void shouldAcceptTheNewMacWhenAChainedPluginChangedItAfterAScan() throws IOException {
        scanned(port(Source.CNI, MAC, FIRST)).macChanged(ID, LOOPBACK, NEW_MAC);

        assertEquals(port(Source.DISCOVERED, NEW_MAC, FIRST), acceptedAfterRestart());
    }

    @Test
    void shouldAcceptAllAddressesWhenAScanSawOnlyTheFirstDuringACniCall() throws IOException {
        scanned(port(Source.DISCOVERED, MAC, FIRST))
                .attached(ID, "shop/pod", port(Source.CNI, MAC, FIRST, SECOND));

        assertEquals(port(Source.DISCOVERED, MAC, FIRST, SECOND), acceptedAfterRestart());
    }

    @Test
    void shouldRefuseAnAddressWhenItWasDetachedAfterAScan() throws IOException {
        scanned(port(Source.ATTACH, MAC, FIRST, SECOND)).detached(ID, List.of(Cidr.parse(SECOND)));

        assertEquals(port(Source.DISCOVERED, MAC, FIRST), acceptedAfterRestart());
    }

    @Test
    void shouldStoreTheChangeFirstWhenAListenerEnforcesIt() throws IOException {
        WorkloadRegistry registry = scanned(port(Source.CNI, MAC, FIRST));
        List<Long> stored = new ArrayList<>();
        registry.addListener(
                new WorkloadListener() {
                    @Override
                    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
                        stored.add(assertDoesNotThrow(() -> acceptedAfterRestart().mac()));
                    }
                });

        registry.macChanged(ID, LOOPBACK, NEW_MAC);

        assertEquals(List.of(NEW_MAC), stored);
    }

    @Test
    void shouldNotWriteWhenCniAddsAPort() throws IOException {
        start().attached(ID, "shop/pod", port(Source.CNI, MAC, FIRST));

        assertFalse(Files.exists(folder.resolve("state.db")));
    }
}
