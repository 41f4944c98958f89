package weave.gossip.query;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import weave.gossip.gob.GobException;

class QueryCodecTest {
    private static final byte[] BODY = new byte[100];
    private static final List<Message> SAMPLES =
            List.of(
                    Message.request(-1, 10, new byte[3]),
                    Message.ack(-1),
                    Message.chunk(-1, BODY, 0, 10),
                    Message.chunk(-1, BODY, 10, 90),
                    Message.fetch(-1, 10),
                    Message.failure(-1, "off"));

    @Test
    void shouldRejectAMessageWhenItExceedsALimit() {
        for (Message message :
                List.of(
                        Message.request(1, 0, new byte[QueryLimits.REQUEST_BYTES_MAX + 1]),
                        Message.fetch(1, -1),
                        new Message(
                                Message.Type.CHUNK, 1, 0, QueryLimits.RESPONSE_BYTES_MAX + 1, BODY),
                        new Message(Message.Type.CHUNK, 1, 1, BODY.length, BODY))) {
            assertThrows(GobException.class, () -> QueryCodec.decode(QueryCodec.encode(message)));
        }
    }

    @Test
    void shouldDecodeOrRejectWhenBytesAreCorrupted() {
        Random random = new Random(1);
        int accepted = 0;
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = QueryCodec.encode(SAMPLES.get(round % SAMPLES.size()));
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            int length = random.nextInt(8) == 0 ? random.nextInt(bytes.length) : bytes.length;
            try {
                Message message = QueryCodec.decode(Arrays.copyOf(bytes, length));
                Download download = new Download(Message.chunk(-1, BODY, 0, 10));
                download.fetchNext();
                download.add(message);
                assertFalse(message.reason().isEmpty());
                accepted++;
            } catch (GobException _) {
                // The only permitted failure.
            }
        }
        assertTrue(accepted > 0);
    }
}
