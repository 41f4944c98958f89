package weave.tools.policy.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.core.policy.Workload;
import weave.tools.policy.Texts;
import weave.tools.workload.registry.FakeGossip;

class PodAddressesTest {
    private static final String OLD = "10.32.0.1";
    private static final String NEW = "10.32.0.2";

    private final FakeGossip gossip = new FakeGossip();
    private Optional<PeerName> host = Optional.of(new PeerName(2));
    private final PodAddresses addresses = new PodAddresses(gossip.registry(), _ -> host);

    private static Workload pod(String name, String... ips) {
        return new Workload("shop", name, Map.of("app", name), Texts.addresses(ips), List.of());
    }

    private void announce(String sandbox, String name, String address) {
        gossip.announce("cni:" + sandbox + ":eth0", "shop", name, Map.of(), address);
    }

    private List<Workload> joined(Workload... listed) {
        return addresses.join(List.of(listed));
    }

    @Test
    void shouldUseARetainedSandboxOnlyWhenTheApiServerConfirmsIt() {
        gossip.announce("cni:a:eth0", "shop", "web", Map.of(), OLD, "fd00::1");
        gossip.registry().setRetained(gossip.registry().snapshot().gossiped());
        gossip.withdraw("cni:a:eth0");

        assertEquals(List.of(pod("web", OLD, "fd00::1")), joined(pod("web", OLD)));
        assertEquals(
                List.of(pod("web", NEW), pod("db", OLD)), joined(pod("web", NEW), pod("db", OLD)));
    }

    @Test
    void shouldUseTheGossipedAddressWhenTheApiServerHasNoneOrAnOldOne() {
        assertEquals(List.of(), joined(pod("web")));
        announce("a", "web", NEW);
        assertEquals(List.of(pod("web", NEW)), joined(pod("web")));
        assertEquals(List.of(pod("web", NEW)), joined(pod("web", OLD)));
    }

    @Test
    void shouldIgnoreASandboxWhenItsHostIsNotThePodsNode() {
        announce("a", "web", NEW);
        for (Optional<PeerName> other :
                List.of(Optional.of(new PeerName(77)), Optional.<PeerName>empty())) {
            host = other;
            assertEquals(List.of(), joined(pod("web")));
            assertEquals(List.of(pod("web", OLD)), joined(pod("web", OLD)));
        }
    }

    @Test
    void shouldKeepListedAddressesWhenGossipAgreesOrIsSilent() {
        Workload dualStack = pod("web", NEW, "fd00::2");
        assertEquals(List.of(dualStack), joined(dualStack));
        announce("a", "web", NEW);
        announce("b", "web", OLD);
        assertEquals(List.of(dualStack), joined(dualStack));
    }

    @Test
    void shouldKeepTheListedAddressWhenGossipHasOnlyAnotherFamily() {
        announce("a", "web", NEW);
        assertEquals(List.of(pod("web", "fd00::2")), joined(pod("web", "fd00::2")));
    }

    @Test
    void shouldTakeAnAddressFromAStaleRecordWhenAnotherPodHasIt() {
        announce("a", "new", OLD);
        assertEquals(List.of(), joined(pod("deleted", OLD)));
        assertEquals(List.of(pod("new", OLD)), joined(pod("deleted", OLD), pod("new")));
    }

    @Test
    void shouldIgnoreTheOldSandboxWhenThePodIsRecreated() {
        announce("a", "web", OLD);
        assertEquals(List.of(pod("web", OLD)), joined(pod("web", OLD)));
        assertEquals(List.of(), joined(pod("web")));
        announce("b", "web", NEW);
        assertEquals(List.of(pod("web", NEW)), joined(pod("web")));
    }

    @Test
    void shouldWaitForTheApiServerWhenTwoNewSandboxesHaveTheName() {
        announce("a", "web", OLD);
        announce("b", "web", NEW);
        assertEquals(List.of(), joined(pod("web")));
    }
}
