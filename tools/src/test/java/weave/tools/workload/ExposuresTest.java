package weave.tools.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.gossip.ipam.Cidr;
import weave.gossip.store.StateStore;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.host.firewall.Firewall;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.NameRegistry;

/** A start whose state knows nothing of what is on the bridge. */
@Privileged
class ExposuresTest {
    private static final Cidr ADDRESS = Cidr.parse("10.32.0.1/12");
    private static final Cidr OTHER = Cidr.parse("192.0.2.1/24");

    @TempDir private Path folder;
    private final PoolInMemory pool = new PoolInMemory();
    private NetworkNamespace host;
    private Exposures exposures;

    @BeforeEach
    void makeBridge() throws Exception {
        host = NetworkNamespace.create("host");
        host.ip("link add weave type bridge");
        host.ip("addr add 10.32.0.1/12 dev weave");
        host.ip("addr add 192.0.2.1/24 dev weave");
        host.ip("link set weave up");
        exposures =
                new Exposures(
                        HostState.KERNEL,
                        "weave",
                        StateStore.open(folder + "/w"),
                        pool,
                        new Firewall(HostState.KERNEL, "weave", 0, "docker0", 6783),
                        NameRegistry.none());
        host.call(() -> {
            exposures.restore();
            exposures.reclaim();
            return "";
        });
    }

    @AfterEach
    void close() {
        host.close();
    }

    @Test
    void shouldKeepFromOthersWhatTheHostHas() throws Exception {
        assertEquals(List.of(ADDRESS, OTHER), taken());
        assertEquals(List.of(), exposures.list());
        host.ip("addr del 10.32.0.1/12 dev weave");
        host.call(() -> {
            exposures.repair();
            return "";
        });
        assertEquals(List.of(OTHER), taken());
    }

    @Test
    void shouldHideOnlyWhatWasExposedUnlessTold() throws Exception {
        assertEquals(List.of(), host.call(() -> exposures.hide(List.of())));
        List<AddressRequest> named = List.of(AddressRequest.parsePresent("10.32.0.1"));
        assertEquals(List.of(ADDRESS), host.call(() -> exposures.hide(named)));
        assertEquals(List.of(OTHER), taken());
        assertFalse(host.ip("addr show weave").contains("10.32.0.1"));
    }

    /** Nobody else has any. */
    private List<Cidr> taken() {
        assertEquals(Set.of(AddressPool.EXPOSE), pool.containers());
        return pool.all(AddressPool.EXPOSE);
    }
}
