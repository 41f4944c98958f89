package weave.tools.kubernetes.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.FakeCluster;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.support.task.TestScheduler;

class ClusterSafeguardsTest {
    private static final String CONFIG_MAP = "/api/v1/namespaces/kube-system/configmaps/weave-net";
    private static final List<String> ALL = Safeguards.flags(Safeguards.ALL);

    @TempDir private Path folder;

    private volatile FakeCluster cluster = new FakeCluster();
    private volatile boolean isDown;
    private FakeApiServer api;

    @BeforeEach
    void startServer() throws IOException {
        api =
                FakeApiServer.start((request, answer) -> {
                    if (isDown) {
                        answer.whole(503, "unavailable");
                    } else {
                        cluster.handle(request, answer);
                    }
                });
    }

    @AfterEach
    void stopServer() throws IOException {
        api.close();
    }

    private ClusterSafeguards node(String name, boolean isUsed) throws IOException {
        InstallationRecord record = new InstallationRecord(new ApiClient(api.access()));
        return new ClusterSafeguards(record, folder.resolve(name).toString(), isUsed);
    }

    /** The flags, once the node has read the record. */
    private List<String> start(String name, boolean isUsed) throws Exception {
        ClusterSafeguards node = node(name, isUsed);
        node.refresh();
        assertEquals(List.of(), node.findings());
        return node.choose(TestScheduler.SHARED).flags();
    }

    private void record(String safeguards) throws IOException {
        cluster.put(
                CONFIG_MAP,
                "{\"metadata\":{\"annotations\":{\"weaved.org/safeguards\":\"%s\"}}}"
                        .formatted(safeguards));
    }

    @Test
    void shouldApplyAllSafeguardsOnEveryNodeWhenTheInstallationIsNew() throws Exception {
        assertEquals(ALL, start("one", false));
        assertEquals(ALL, start("one", true));
        assertEquals(ALL, start("two", true));
    }

    @Test
    void shouldKeepTheMtuWhenTheInstallationBeganWithAnEarlierRelease() throws Exception {
        record("http-read-only,refuse-container-peers");

        assertTrue(ALL.contains("--mtu=auto"));
        assertFalse(start("added", false).contains("--mtu=auto"));
        assertFalse(Safeguards.provisional("").contains("--mtu=auto"));
    }

    @Test
    void shouldApplyNoneWhenAnEarlierReleaseCreatedTheConfigMap() throws Exception {
        cluster.put(CONFIG_MAP, "{}");
        assertEquals(List.of(), start("one", true));
        assertEquals(List.of(), start("added", false));
    }

    @Test
    void shouldApplyNoneWhenTheFirstNodeHadANetworkButThereIsNoConfigMap() throws Exception {
        assertEquals(List.of(), start("one", true));
        assertEquals(List.of(), start("added", false));
    }

    @Test
    void shouldAgreeWhenNodesWithDifferentProposalsStartAtOnce() throws Exception {
        List<Callable<List<String>>> starts = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            int number = i;
            starts.add(() -> start("node" + number, number % 2 == 0));
        }
        Set<List<String>> results = new HashSet<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<List<String>> result : threads.invokeAll(starts)) {
                results.add(result.get());
            }
        }
        assertEquals(1, results.size(), results.toString());
    }

    @Test
    void shouldApplyOnlyRecordedSafeguardsWhenAnotherReleaseWroteTheRecord() throws Exception {
        record("of-a-later-release, http-read-only");
        assertEquals(List.of("--http-read-only=true"), start("one", false));
        record("");
        assertEquals(List.of(), start("one", true));
    }

    @Test
    void shouldUseTheCopyWhenTheApiServerIsDown() throws Exception {
        record("http-read-only");
        start("one", false);
        isDown = true;
        assertEquals(List.of("--http-read-only=true"), start("one", true));
    }

    @Test
    void shouldRestoreTheRecordWhenTheConfigMapWasDeleted() throws Exception {
        start("one", false);
        cluster = new FakeCluster();
        assertEquals(ALL, start("one", true));
        assertEquals(ALL, start("two", true));

        cluster.put(CONFIG_MAP, "{}");
        assertEquals(ALL, start("one", true));
        assertEquals(ALL, start("three", true));
    }

    @Test
    void shouldStayNewWhenTheFirstRunNeverReachedTheApiServer() throws Exception {
        isDown = true;
        node("one", false).refresh();
        isDown = false;
        assertEquals(ALL, start("one", true));
    }

    @Test
    void shouldApplyAllUntilTheRecordIsReadWhenTheCopyIsDamaged() throws Exception {
        Files.writeString(folder.resolve("onesafeguards"), "recorded http-read-only");
        cluster.put(CONFIG_MAP, "{}");
        isDown = true;
        ClusterSafeguards node = node("one", true);
        ClusterSafeguards.Choice choice = node.choose(TestScheduler.SHARED);
        assertEquals(ALL.stream().filter(flag -> !flag.endsWith("=auto")).toList(), choice.flags());
        assertEquals("SafeguardsProvisional", node.findings().getFirst().reason());
        assertFalse(choice.outdated().isDone());

        isDown = false;
        choice.outdated().get();
        assertEquals(List.of(), node.choose(TestScheduler.SHARED).flags());
    }
}
