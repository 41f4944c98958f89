package weave.tools.daemon.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import weave.core.dataplane.DataplaneStatus;
import weave.core.engine.DataplaneCounter;
import weave.core.engine.Limits;
import weave.core.peer.PeerName;
import weave.gossip.mesh.MeshStatus;

class DatapathReportTest {
    private static final PeerName NAME = new PeerName(0x02_5E00_5300_01L);

    private static Object sleeve(int addresses) {
        List<DataplaneStatus.MacEntry> macs = new ArrayList<>();
        macs.add(new DataplaneStatus.MacEntry(1, 7, 0));
        for (int i = 0; i < addresses; i++) {
            macs.add(new DataplaneStatus.MacEntry(2 + i, NAME.value(), 0));
        }
        Map<DataplaneCounter, Long> counters = Map.of(DataplaneCounter.FRAMES_CAPTURED, 0L);
        DataplaneStatus dataplane = new DataplaneStatus(counters, macs, Map.of("Queues", "1"));
        MeshStatus.Peer peer = new MeshStatus.Peer(NAME, "host2", 1, 1, true, 1, List.of());
        MeshStatus mesh =
                new MeshStatus(
                        NAME,
                        "host1",
                        6783,
                        1,
                        1,
                        2,
                        false,
                        false,
                        100,
                        List.of(peer),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        0,
                        List.of(),
                        List.of(),
                        List.of());
        return DatapathReport.of(
                        "tap", dataplane, null, Map.of(), Map.of(), mesh, Map.of(), Instant.EPOCH)
                .overlayDiagnostics()
                .get("sleeve");
    }

    @Test
    void shouldNameWhoFillsTheTable() {
        assertEquals(
                "60000 at 02:5e:00:53:00:01(host2), whose oldest entries are evicted; other peers"
                        + " are not affected",
                ((Map<?, ?>) sleeve(60_000)).get("MAC addresses"));
        assertFalse(((Map<?, ?>) sleeve(Limits.MACS_MAX / 2)).containsKey("MAC addresses"));
    }
}
