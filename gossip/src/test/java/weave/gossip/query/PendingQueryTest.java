package weave.gossip.query;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.query.MeshQuery.Reply;

class PendingQueryTest {
    private record Sent(PeerName peer, Message message) {}

    @Test
    void shouldBoundTheWindowAndTheTotalWhenLargeResponsesArriveInAnyOrder() {
        Random random = new Random(1);
        byte[] body = new byte[QueryLimits.RESPONSE_BYTES_MAX];
        random.nextBytes(body);
        List<Sent> inFlight = new ArrayList<>();
        List<Recipient> peers =
                IntStream.rangeClosed(1, 100)
                        .mapToObj(n -> new Recipient(new PeerName(n), n, ""))
                        .toList();
        PendingQuery query =
                new PendingQuery(
                        7,
                        (peer, message) -> inFlight.add(new Sent(peer, message)),
                        new UnresponsivePeers());
        var result =
                query.start(new byte[0], peers, peer -> peer.value() != 1).toCompletableFuture();

        while (!inFlight.isEmpty()) {
            assertTrue(
                    inFlight.stream().mapToInt(PendingQueryTest::requestedBytes).sum() <= 2 << 20);
            Sent next = inFlight.remove(random.nextInt(inFlight.size()));
            Message chunk = Message.chunk(7, body, next.message.offset(), requestedBytes(next));
            query.receive(next.peer, chunk);
            query.receive(next.peer, chunk);
        }

        List<Reply> replies = result.resultNow();
        assertEquals(
                Map.of("", 8L, "unreachable", 1L, "the responses of all hosts exceed 32 MB", 91L),
                replies.stream()
                        .collect(Collectors.groupingBy(Reply::failure, Collectors.counting())));
        replies.forEach(reply -> reply.body().ifPresent(bytes -> assertArrayEquals(body, bytes)));
    }

    private static int requestedBytes(Sent sent) {
        return sent.message.type() == Message.Type.REQUEST
                ? sent.message.size()
                : QueryLimits.CHUNK_BYTES;
    }
}
