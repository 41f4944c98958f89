package weave.tools.kubernetes.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.tools.kubernetes.node.NodeWatchTest.until;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.core.policy.Policies;
import weave.gossip.store.StateStore;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.FakePolicyObjects;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.policy.file.TieredPolicyParser;
import weave.tools.policy.source.Takeover;
import weave.tools.support.task.TestScheduler;

class ClusterNodesTest {
    private static final JsonMapper JSON = new JsonMapper();

    /** Stores the nodes, since {@code FakeCluster} gives them no labels. */
    private static final FakePolicyObjects.Kind STAND_IN = FakePolicyObjects.Kind.NAMESPACES;

    private final FakePolicyObjects objects = new FakePolicyObjects();
    private final AtomicInteger changes = new AtomicInteger();

    @Test
    void shouldReportLabelsOnlyWhenAPolicySelectsNodes(@TempDir Path folder) throws Exception {
        label("first");
        try (FakeApiServer api = FakeApiServer.start(this::handle);
                ClusterNodes source =
                        new ClusterNodes(
                                new ClusterWatches(new ApiClient(api.access())),
                                new Takeover(StateStore.open(folder + "/")))) {
            source.begin(TestScheduler.SHARED, changes::incrementAndGet);
            until(() -> changes.get() == 1);
            source.applied(denying("namespaces"));

            label("second");
            until(() -> labels(source).equals(Optional.of(Map.of("rack", "second"))));
            source.applied(denying("namespaces"));
            assertEquals(1, changes.get());

            // These may have been compiled with the first labels.
            source.applied(denying("nodes"));
            source.applied(denying("nodes"));
            assertEquals(2, changes.get());

            label("third");
            until(() -> changes.get() == 3);
            assertEquals(Optional.of(Map.of("rack", "third")), labels(source));
        }
    }

    private void handle(FakeApiServer.Request request, FakeApiServer.Response response)
            throws IOException {
        String path = request.path().replace("/api/v1/nodes", STAND_IN.path());
        objects.handle(
                new FakeApiServer.Request(
                        request.method(), path, request.headers(), request.body()),
                response);
    }

    private void label(String rack) {
        Object metadata = Map.of("name", "node1", "labels", Map.of("rack", rack));
        objects.put(STAND_IN, JSON.valueToTree(Map.of("metadata", metadata)));
    }

    private static Optional<Map<String, String>> labels(ClusterNodes source) {
        return source.snapshot().nodes().getFirst().labels();
    }

    private static Policies denying(String peer) throws IOException {
        String spec =
                """
                {"tier": "Admin", "priority": 1, "subject": {"namespaces": {}},
                 "egress": [{"action": "Deny", "to": [{"%s": {}}]}]}
                """
                        .formatted(peer);
        return Policies.of(
                List.of(TieredPolicyParser.policy("it", JSON.readTree(spec)).policy()),
                List.of(),
                Map.of());
    }
}
