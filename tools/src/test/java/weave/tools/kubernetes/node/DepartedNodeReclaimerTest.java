package weave.tools.kubernetes.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.tools.ipam.AddressReclaim;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.FakeCluster;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.LeaseLock;
import weave.tools.kubernetes.api.SharedResource;
import weave.tools.kubernetes.cluster.ClusterNode;

class DepartedNodeReclaimerTest {
    private static final String BOOK = "/api/v1/namespaces/kube-system/configmaps/weave-net";
    private static final String LEASE =
            "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/weave-net";

    private final FakeCluster cluster = new FakeCluster();
    private final Map<String, ClusterNode> nodes = new TreeMap<>();
    private final Set<String> present = ConcurrentHashMap.newKeySet();
    private final List<String> inherited = new CopyOnWriteArrayList<>();
    private FakeApiServer api;

    @BeforeEach
    void start() throws IOException {
        api = FakeApiServer.start(cluster);
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    private static String peer(int number) {
        return "02:00:00:00:00:0" + number;
    }

    /** Adds a node and a running peer on it. */
    private DepartedNodeReclaimer at(int number, Duration patience) throws Exception {
        String name = "n" + number;
        cluster.node(name, "10.0.0." + number);
        nodes.put(name, new ClusterNode(name, List.of(), Optional.empty(), true, Map.of()));
        present.add(peer(number));
        AddressReclaim addresses =
                new AddressReclaim() {
                    @Override
                    public boolean isGone(String peer) {
                        return !present.contains(peer);
                    }

                    @Override
                    public OptionalLong takeOver(String peer) {
                        inherited.add(peer + " by " + peer(number));
                        return OptionalLong.of(7);
                    }
                };
        DepartedNodeReclaimer reclaimer =
                new DepartedNodeReclaimer(
                        new ApiClient(api.access()), peer(number), addresses, patience);
        reclaimer.register(name);
        return reclaimer;
    }

    private void lose(int number) {
        nodes.remove("n" + number);
        cluster.remove("n" + number);
        present.remove(peer(number));
    }

    private Map<String, String> listed() throws IOException {
        return PeerAnnotations.read(cluster.object(BOOK)).nodes();
    }

    @Test
    void shouldReclaimEachNodeOnceWhenFivePeersCompete() throws Exception {
        List<DepartedNodeReclaimer> left = new ArrayList<>();
        for (int i = 1; i <= 7; i++) {
            left.add(at(i, Duration.ZERO));
        }
        lose(6);
        lose(7);
        List<Callable<Void>> races = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            int number = i;
            races.add(() -> {
                while (left.get(number).reclaim(nodes, "n" + (number + 1))) {
                    Thread.sleep(5);
                }
                return null;
            });
        }
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Void> race : threads.invokeAll(races)) {
                race.get();
            }
        }

        assertEquals(
                Set.of(peer(6), peer(7)),
                Set.copyOf(inherited.stream().map(line -> line.split(" ")[0]).toList()));
        assertEquals(2, inherited.size(), inherited.toString());
        assertEquals(5, listed().size());
        assertEquals("", cluster.object(LEASE).at("/spec/holderIdentity").asText());
    }

    @Test
    void shouldNotReclaimWhenThePeerIsStillConnected() throws Exception {
        DepartedNodeReclaimer one = at(1, Duration.ZERO);
        at(2, Duration.ZERO);
        lose(2);
        present.add(peer(2));

        assertTrue(one.reclaim(nodes, "n1"));
        assertEquals(List.of(), inherited);
        present.remove(peer(2));
        assertFalse(one.reclaim(nodes, "n1"));
        assertEquals(List.of(peer(2) + " by " + peer(1)), inherited);
    }

    @Test
    void shouldNotReclaimWhenTheNodeListIsStale() throws Exception {
        DepartedNodeReclaimer one = at(1, Duration.ZERO);
        at(2, Duration.ZERO);
        nodes.remove("n2");
        present.remove(peer(2));

        assertTrue(one.reclaim(nodes, "n1"));
        assertEquals(List.of(), inherited);
    }

    @Test
    void shouldNotReclaimWhenAListedPeerHasTheClaim() throws Exception {
        DepartedNodeReclaimer one = at(1, Duration.ZERO);
        DepartedNodeReclaimer two = at(2, Duration.ZERO);
        at(3, Duration.ZERO);
        lose(3);
        SharedResource book = SharedResource.configMap(new ApiClient(api.access()));
        assertTrue(
                book.patch(PeerAnnotations.read(book.read()).claimPatch(peer(3), peer(2)))
                        .isPresent());

        assertTrue(one.reclaim(nodes, "n1"));
        assertEquals(List.of(), inherited);
        assertFalse(two.reclaim(nodes, "n2"));
        assertEquals(List.of(peer(3) + " by " + peer(2)), inherited);
    }

    @Test
    void shouldReclaimWhenTheClaimantIsGoneToo() throws Exception {
        DepartedNodeReclaimer one = at(1, Duration.ZERO);
        at(2, Duration.ZERO);
        at(3, Duration.ZERO);
        SharedResource book = SharedResource.configMap(new ApiClient(api.access()));
        assertTrue(
                book.patch(PeerAnnotations.read(book.read()).claimPatch(peer(2), peer(3)))
                        .isPresent());
        lose(2);
        lose(3);

        while (one.reclaim(nodes, "n1")) {
            assertTrue(inherited.size() < 3);
        }
        assertEquals(Set.of("n1"), Set.copyOf(listed().values()));
        assertEquals(2, inherited.size());
    }

    @Test
    void shouldReclaimUnreadyNodesOnlyWhenConfigured() throws Exception {
        DepartedNodeReclaimer patient = at(1, Duration.ZERO);
        DepartedNodeReclaimer strict = at(2, Duration.ofHours(1));
        at(3, Duration.ZERO);
        present.remove(peer(3));
        Instant now = Instant.now();
        nodes.put("n3", new ClusterNode("n3", List.of(), Optional.of(now), true, Map.of()));
        assertFalse(strict.reclaim(nodes, "n2"));
        nodes.put(
                "n3",
                new ClusterNode(
                        "n3", List.of(), Optional.of(now.minusSeconds(3700)), true, Map.of()));

        assertFalse(patient.reclaim(nodes, "n1"));
        assertEquals(List.of(), inherited);
        assertFalse(strict.reclaim(nodes, "n2"));
        assertEquals(List.of(peer(3) + " by " + peer(2)), inherited);
    }

    @Test
    void shouldReclaimTheFormerPeerOfItsOwnNode() throws Exception {
        at(2, Duration.ZERO);
        DepartedNodeReclaimer one = at(1, Duration.ZERO);
        SharedResource book = SharedResource.configMap(new ApiClient(api.access()));
        assertTrue(
                book.patch(PeerAnnotations.read(book.read()).registerPatch(peer(9), "n1"))
                        .isPresent());

        assertFalse(one.reclaim(nodes, "n1"));
        assertEquals(List.of(peer(9) + " by " + peer(1)), inherited);
    }

    @Test
    void shouldTakeOverTheLeaseWhenItsHolderHasDied() throws Exception {
        SharedResource lease = SharedResource.lease(new ApiClient(api.access()));
        long[] nanos = {0};
        LeaseLock dead = new LeaseLock(lease, "dead", () -> nanos[0]);
        LeaseLock next = new LeaseLock(lease, "next", () -> nanos[0]);
        assertTrue(dead.tryAcquire());

        assertFalse(next.tryAcquire());
        nanos[0] += Duration.ofSeconds(61).toNanos();
        assertTrue(next.tryAcquire());
        dead.release();
        JsonNode held = cluster.object(LEASE);
        assertEquals("next", held.at("/spec/holderIdentity").asText());
    }
}
