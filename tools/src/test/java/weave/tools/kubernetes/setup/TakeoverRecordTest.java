package weave.tools.kubernetes.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.gossip.store.StateStore;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.FakeCluster;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.policy.source.Takeover;

class TakeoverRecordTest {
    private static final String CONFIG_MAP = "/api/v1/namespaces/kube-system/configmaps/weave-net";

    @TempDir private Path folder;

    private final FakeCluster cluster = new FakeCluster();
    private FakeApiServer api;

    @BeforeEach
    void startServer() throws IOException {
        api = FakeApiServer.start(cluster);
    }

    @AfterEach
    void stopServer() throws IOException {
        api.close();
    }

    private void leaveWeaveNetState(String node) throws IOException {
        Files.writeString(folder.resolve(node + "-netdata.db"), "");
    }

    private Takeover start(String node) throws IOException {
        String prefix = folder.resolve(node).toString();
        StateStore store = StateStore.open(prefix);
        Takeover takeover = new Takeover(store);
        takeover.detect(prefix);
        store.put("peer-name", new byte[] {1});
        return takeover;
    }

    private boolean synchronize(Takeover node) throws IOException {
        return new TakeoverRecord(new ApiClient(api.access()), node).synchronize();
    }

    @Test
    void shouldStayRecordedWhenWeaveNetsStateIsDeleted() throws IOException {
        leaveWeaveNetState("old");
        assertTrue(start("old").isRecorded());

        Files.delete(folder.resolve("old-netdata.db"));
        assertTrue(start("old").isRecorded());
    }

    @Test
    void shouldRecordNothingWhenAnEarlierReleaseHasRun() throws IOException {
        assertFalse(start("upgraded").isRecorded());
        leaveWeaveNetState("upgraded");

        assertFalse(start("upgraded").isRecorded());
    }

    @Test
    void shouldReachLaterNodesWhenOneNodeTookOver() throws IOException {
        cluster.put(CONFIG_MAP, "{}");
        Takeover added = start("added");
        assertFalse(synchronize(added));
        assertFalse(added.isRecorded());

        leaveWeaveNetState("old");
        assertTrue(synchronize(start("old")));

        assertTrue(synchronize(added));
        assertTrue(start("added").isRecorded());
    }

    @Test
    void shouldLeaveTheClusterAloneWhenItIsANewInstallation() throws IOException {
        leaveWeaveNetState("reused");
        Takeover reused = start("reused");
        assertFalse(synchronize(reused));
        cluster.put(
                CONFIG_MAP, "{\"metadata\":{\"annotations\":{\"weaved.org/safeguards\":\"x\"}}}");

        assertTrue(synchronize(reused));

        assertEquals(
                List.of("GET"),
                api.requests().stream().map(FakeApiServer.Request::method).distinct().toList());
    }
}
