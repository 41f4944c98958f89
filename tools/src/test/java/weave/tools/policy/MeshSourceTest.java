package weave.tools.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.policy.Workload;
import weave.gossip.testkit.VirtualLoop;
import weave.tools.workload.FakeGossip;

class MeshSourceTest {
    private final VirtualLoop loop = new VirtualLoop();
    private final FakeGossip gossip = new FakeGossip();
    private final MeshSource source = new MeshSource(gossip.registry(), loop, Optional.empty());
    private int changes;

    @BeforeEach
    void begin() {
        source.begin(() -> changes++);
        loop.runSeconds(0.1);
    }

    private void announce(String ident, String name, String address) {
        gossip.announce(ident, "", name, Map.of("app", name), address);
        loop.runSeconds(0.1);
    }

    private void withdraw(String ident) {
        gossip.withdraw(ident);
        loop.runSeconds(0.1);
    }

    private Set<String> known() {
        return source.snapshot().workloads().stream()
                .map(one -> one.fullName() + one.addresses())
                .collect(Collectors.toSet());
    }

    @Test
    void shouldKnowContainersByWhatTheirDaemonsTell() {
        String id = "0123456789abcdef".repeat(4);
        gossip.announce(id, "shop", "", Map.of("a", "b"), "10.32.0.1", "fd00::1");
        gossip.announce("c2", "", "db", Map.of());
        loop.runSeconds(0.1);
        assertEquals(
                Set.of(
                        new Workload(
                                "shop",
                                "0123456789ab",
                                Map.of("a", "b"),
                                Texts.addresses("10.32.0.1", "fd00::1"),
                                List.of()),
                        new Workload("default", "db", Map.of(), List.of(), List.of())),
                Set.copyOf(source.snapshot().workloads()));
    }

    @Test
    void shouldBelieveInContainersForAMinuteWhileTheirDaemonStartsAnew() {
        announce("c1", "web", "10.32.0.1");
        withdraw("c1");
        assertEquals(Set.of("default/web[10.32.0.1]"), known());
        loop.runSeconds(30);
        announce("c1", "web", "10.32.0.1");
        assertEquals(1, source.snapshot().workloads().size());
        loop.runSeconds(31);
        assertEquals(Set.of("default/web[10.32.0.1]"), known());
        withdraw("c1");
        loop.runSeconds(59);
        assertEquals(Set.of("default/web[10.32.0.1]"), known());
        int before = changes;
        loop.runSeconds(1.1);
        assertEquals(Set.of(), known());
        assertEquals(before + 1, changes);
    }

    @Test
    void shouldBelieveWhoeverIsToldOfToHaveAnAddress() {
        announce("c1", "web", "10.32.0.1");
        withdraw("c1");
        announce("c2", "db", "10.32.0.1");
        assertEquals(Set.of("default/db[10.32.0.1]"), known());
        // The labels of one that goes on living, too.
        announce("c2", "sql", "10.32.0.1");
        assertEquals(Set.of("default/sql[10.32.0.1]"), known());
    }

    @Test
    void shouldOmitPodsWhenTheClusterSuppliesThem() {
        // Any source can stand in for the cluster.
        FakeGossip api = new FakeGossip();
        MeshSource cluster = new MeshSource(api.registry(), loop, Optional.empty());
        MeshSource mesh = new MeshSource(gossip.registry(), loop, Optional.of(cluster));
        cluster.begin(() -> {});
        mesh.begin(() -> {});
        api.announce("p", "shop", "old", Map.of(), "10.32.0.2");
        gossip.announce("cni:a:eth0", "shop", "cart", Map.of(), "10.32.0.1");
        gossip.announce("attached-by-weave-net", "", "", Map.of(), "10.32.0.2");
        announce("c3", "db", "10.32.0.3");
        assertEquals(
                List.of("default/db"),
                mesh.snapshot().workloads().stream().map(Workload::fullName).toList());
    }
}
