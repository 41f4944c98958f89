package weave.gossip.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.topology.ConnectionRecord;
import weave.gossip.topology.PeerNews;

class DeltaFilterTest {
    @Test
    void shouldRejectTheSameMessagesWhenItemsAreSkipped() throws WireException {
        PeerName name = new PeerName(1);
        List<ConnectionRecord> put =
                List.of(
                        new ConnectionRecord(name, "10.0.0.1:6783", true, true),
                        new ConnectionRecord(name, "text", false, false));
        PeerNews first =
                new PeerNews(
                        name,
                        1,
                        2,
                        Optional.of(new PeerNews.Delta(1, 5, true, put, List.of(name), 9)));
        PeerNews second = PeerNews.announcement(name, 1, 3);
        byte[] valid = new DeltaMessage.News(List.of(first, second)).encode();
        assertEquals(
                new DeltaMessage.News(List.of(second)),
                DeltaMessage.decode(valid, (_, _, version) -> version == 3));
        for (int at = 1; at < valid.length; at++) {
            byte[] truncated = Arrays.copyOf(valid, at);
            assertEquals(error(truncated, true), error(truncated, false));
            for (byte value : new byte[] {0, 4, 0x70, -1}) {
                byte[] damaged = valid.clone();
                damaged[at] = value;
                assertEquals(error(damaged, true), error(damaged, false));
            }
        }
    }

    private static String error(byte[] message, boolean accepts) {
        try {
            DeltaMessage.decode(message, (_, _, _) -> accepts);
            return "";
        } catch (WireException e) {
            return e.getMessage();
        }
    }
}
