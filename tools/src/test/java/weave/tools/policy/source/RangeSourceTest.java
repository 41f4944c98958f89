package weave.tools.policy.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadRegistry;

final class RangeSourceTest {
    private final WorkloadRegistry registry =
            new WorkloadRegistry(HostState.KERNEL, new PeerName(1), "lo", Optional.empty());

    private void attach(String name, int port, String address) {
        List<Cidr> addresses = List.of(Cidr.parse(address));
        registry.attached(
                "c" + port, name, new Workload.Interface(Workload.Source.CNI, port, 0, addresses));
    }

    private Set<String> overlay(boolean isInCluster) {
        return new RangeSource(List.of(Cidr.parse("10.32.0.0/12")), registry::snapshot, isInCluster)
                .ranges().overlay().stream().map(Object::toString).collect(Collectors.toSet());
    }

    @Test
    void shouldAddSubnetsWhenAddressesWereChosenOutsideTheRange() {
        attach("wide", 7, "10.32.0.1/8");
        attach("chosen", 8, "172.30.0.5/24");
        attach("shop/pod", 9, "fd00:9::5/64");

        assertEquals(Set.of("10.32.0.0/12", "172.30.0.0/24", "fd00:9::/64"), overlay(false));
        assertEquals(Set.of("10.32.0.0/12", "172.30.0.0/24"), overlay(true));
    }
}
