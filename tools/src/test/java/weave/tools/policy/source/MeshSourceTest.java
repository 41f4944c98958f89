package weave.tools.policy.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Node;
import weave.core.policy.Selector;
import weave.core.policy.Workload;
import weave.gossip.ipam.Cidr;
import weave.gossip.testkit.VirtualLoop;
import weave.tools.policy.Texts;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.TestScheduler;
import weave.tools.workload.registry.FakeGossip;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;

class MeshSourceTest {
    private static final Set<String> WEB = Set.of("default/web[10.32.0.1]");
    private static final NamespacePolicy NOBODY =
            new NamespacePolicy(
                    "default",
                    "nobody",
                    new Selector(Map.of(), List.of(), List.of(), List.of()),
                    Set.of(Direction.INGRESS),
                    Map.of());

    private final VirtualLoop loop = new VirtualLoop();
    private final List<MeshSource> started = new ArrayList<>();
    private final HostGroups groups = new HostGroups();
    private final List<Node> nodes = new ArrayList<>();
    private final long startMillis = System.currentTimeMillis();
    private FakeGossip gossip = new FakeGossip();
    private MeshSource source;
    private String boot = "first";
    private int changes;
    @TempDir private Path folder;

    @BeforeEach
    void begin() {
        source = source(gossip, Optional.empty());
        source.begin(TestScheduler.SHARED, () -> changes++);
        loop.runSeconds(0.1);
    }

    @AfterEach
    void close() {
        started.forEach(MeshSource::close);
    }

    private SavedWorkloads file() {
        return new SavedWorkloads(
                folder.resolve("workloads"),
                boot,
                () -> Instant.ofEpochMilli(startMillis).plusNanos(loop.nanoTime()));
    }

    private MeshSource source(FakeGossip mesh, Optional<PolicySource> cluster) {
        var memory = new MeshSource.Memory(file(), file().read(), mesh, () -> nodes);
        started.add(new MeshSource(mesh.registry(), loop, cluster, groups, memory));
        return started.getLast();
    }

    /** Returns what the first tables of the next daemon are compiled from. */
    private Set<String> restartAfter(double seconds) {
        source.close();
        loop.runSeconds(seconds);
        gossip = new FakeGossip();
        source = source(gossip, Optional.empty());
        Set<String> first = known();
        source.begin(TestScheduler.SHARED, () -> changes++);
        loop.runSeconds(0.1);
        return first;
    }

    @Test
    void shouldFollowAHostsGroupsWhenTheyArriveLateOrEnd() {
        announce("c1", "web", "10.32.0.1");
        assertEquals(List.of(Optional.empty()), hostGroups());
        int before = changes;
        groups.set(Set.of(), Map.of(new PeerName(2), Set.of("web")));
        assertTrue(changes > before);
        assertEquals(List.of(Optional.of(Set.of("web"))), hostGroups());
        restartAfter(5);
        assertEquals(List.of(Optional.of(Set.of("web"))), hostGroups());
        groups.set(Set.of(), Map.of());
        assertEquals(List.of(Optional.empty()), hostGroups());
    }

    @Test
    void shouldKnowNoGroupsWhenHostsOfDifferentOnesAnnounceAnAddress() {
        groups.set(Set.of(), Map.of(new PeerName(2), Set.of("web"), new PeerName(3), Set.of()));
        announce("c1", "web", "10.32.0.1");
        gossip.announceFrom(new PeerName(3), "c2", "", "web", Map.of(), "10.32.0.1");
        loop.runSeconds(0.1);
        assertEquals(List.of(Optional.empty(), Optional.empty()), hostGroups());
    }

    private List<Optional<Set<String>>> hostGroups() {
        return source.snapshot().workloads().stream().map(Workload::hostGroups).toList();
    }

    @Test
    void shouldKeepSavedWorkloadsWhenTheirPeerHasNotAnswered() {
        gossip.announce("c1", "shop", "web", Map.of("a", "ä b"), "10.32.0.1", "fd00::1");
        announce("c2", "db", "10.32.0.2");
        Set<Workload> before = Set.copyOf(source.snapshot().workloads());

        assertEquals(2, restartAfter(5).size());
        assertEquals(before, Set.copyOf(source.snapshot().workloads()));
        assertEquals(2, gossip.registry().snapshot().retained().size());
        announce("c2", "db", "10.32.0.2");
        assertEquals(before, Set.copyOf(source.snapshot().workloads()));
        gossip.answer();
        assertEquals(Set.of("default/db[10.32.0.2]"), known());
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void shouldDropRetainedWorkloadsAtOnceWhenTheirHostIsRevoked(boolean areSaved) {
        announce("c1", "web", "10.32.0.1");
        if (areSaved) {
            restartAfter(5);
        } else {
            gossip.withdraw("c1");
        }
        assertEquals(WEB, known());

        gossip.revoke();

        assertEquals(Set.of(), known());
        loop.runSeconds(1);
        assertEquals(Set.of(), restartAfter(1));
    }

    @Test
    void shouldDropSavedWorkloadsAfterAMinuteWhenTheirPeerIsNotUnattended() {
        announce("c1", "web", "10.32.0.1");
        restartAfter(5);
        gossip.setUnattended(true);
        loop.runSeconds(3600);
        assertEquals(WEB, restartAfter(5));
        loop.runSeconds(59);
        assertEquals(WEB, known());
        loop.runSeconds(1.1);
        assertEquals(Set.of(), known());
    }

    @Test
    void shouldKeepALostPeersWorkloadsWhenItMayBeUnattended() {
        announce("c1", "web", "10.32.0.1");
        announce("c2", "db", "10.32.0.2");
        gossip.answer();
        gossip.withdraw("c2");
        loop.runSeconds(1);
        gossip.setUnattended(true);
        gossip.withdraw("c1");
        loop.runSeconds(3600);
        assertEquals(WEB, known());

        gossip.setUnattended(false);
        loop.runSeconds(61);
        assertEquals(Set.of(), known());
    }

    @Test
    void shouldDropASavedWorkloadWhenItsAddressHasANewHolder() {
        for (int i = 1; i <= 3; i++) {
            announce("c" + i, "web", "10.32.0." + i);
        }
        restartAfter(5);
        announce("c4", "db", "10.32.0.1");
        List<Cidr> second = List.of(Cidr.parse("10.32.0.2/12"));
        gossip.registry().attached("local", "", new Interface(Source.CNI, 7, 7, second));
        List<AddressPrefix> third = Texts.addresses("10.32.0.3");
        nodes.add(new Node("n", List.of(), third, OptionalLong.empty(), List.of(), false));
        assertEquals(Set.of("default/db[10.32.0.1]"), known());

        loop.runSeconds(0.1);
        gossip.registry().ended("local");
        assertEquals(Set.of("default/db[10.32.0.1]"), known());
    }

    @Test
    void shouldIgnoreSavedWorkloadsWhenRestartsHaveNotConfirmedThemForLong() {
        announce("c1", "web", "10.32.0.1");
        loop.runSeconds(3600);
        assertEquals(WEB, restartAfter(400));
        assertEquals(Set.of(), restartAfter(400));
    }

    @Test
    void shouldIgnoreSavedWorkloadsWhenTheHostHasRebootedOrTheFileIsDamaged() throws IOException {
        announce("c1", "web", "10.32.0.1");
        source.close();
        Path file = folder.resolve("workloads");
        byte[] bytes = Files.readAllBytes(file);
        assertEquals(1, file().read().size());
        boot = "second";
        assertEquals(List.of(), file().read());
        boot = "first";
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
        assertEquals(List.of(), file().read());
    }

    @Test
    void shouldNotProlongTheGraceOfAVanishedWorkloadWhenRestarted() {
        announce("c1", "web", "10.32.0.1");
        withdraw("c1");
        assertEquals(WEB, restartAfter(50));
        loop.runSeconds(10);
        assertEquals(Set.of(), known());
    }

    @ParameterizedTest
    @CsvSource({"reported, 4", "alone, 10", "silent, 36", "attachment, 0", "policy, 0"})
    void shouldLeaveInheritedTablesInForceWhenNothingIsSaved(String event, int seconds) {
        List<NamespacePolicy> policies = new ArrayList<>();
        PolicySource file =
                new PolicySource() {
                    @Override
                    public void begin(Scheduler scheduler, Runnable changed) {}

                    @Override
                    public Snapshot snapshot() {
                        return new Snapshot(List.copyOf(policies), Map.of(), List.of());
                    }
                };
        List<Cidr> address = List.of(Cidr.parse("10.32.0.2/12"));
        gossip.registry().attached("old", "", new Interface(Source.DISCOVERED, 7, 7, address));
        InheritedTables tables = new InheritedTables(gossip.registry(), loop, gossip, file);
        assertFalse(tables.isReady());
        tables.begin(TestScheduler.SHARED, () -> {});
        gossip.registry().attached("old", "web", new Interface(Source.CNI, 7, 7, address));
        assertFalse(tables.isReady());

        gossip.setAlone(event.equals("alone"));
        switch (event) {
            case "reported" -> gossip.answer();
            case "attachment" ->
                    gossip.registry().attached("new", "", new Interface(Source.CNI, 8, 8, address));
            case "policy" -> policies.add(NOBODY);
            default -> {}
        }
        if (seconds > 0) {
            loop.runSeconds(seconds - 0.5);
            assertFalse(tables.isReady());
            loop.runSeconds(1);
        }
        assertTrue(tables.isReady());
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
        groups.set(Set.of(), Map.of(new PeerName(2), Set.of()));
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
        MeshSource cluster = source(api, Optional.empty());
        MeshSource mesh = source(gossip, Optional.of(cluster));
        cluster.begin(TestScheduler.SHARED, () -> {});
        mesh.begin(TestScheduler.SHARED, () -> {});
        api.announce("p", "shop", "old", Map.of(), "10.32.0.2");
        gossip.announce("cni:a:eth0", "shop", "cart", Map.of(), "10.32.0.1");
        gossip.announce("attached-by-weave-net", "", "", Map.of(), "10.32.0.2");
        announce("c3", "db", "10.32.0.3");
        assertEquals(
                List.of("default/db"),
                mesh.snapshot().workloads().stream().map(Workload::fullName).toList());
    }
}
