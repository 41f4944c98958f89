package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.channel.GossipSender;
import weave.gossip.channel.SurrogateChannel;
import weave.gossip.query.MeshQuery;
import weave.gossip.query.MeshQuery.Reply;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;

/** Queries through a relay, in virtual time. */
class QueriesOverMeshTest {
    private static final String CHANNEL = "queries";
    private static final byte[] REQUEST = {1, 2, 3};
    private static final double TIMEOUT_SECONDS = 5.1;
    private static final double PROMPT_SECONDS = 0.5;

    private final Random random = new Random(1);
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final TestPeer client = peer(1);
    private final TestPeer relay = peer(2);
    private final MeshQuery query = serve(client);
    private Function<byte[], CompletionStage<byte[]>> responder = CompletableFuture::completedStage;

    private TestPeer peer(int number) {
        return TestPeer.start(
                loop, network, number, random.nextLong(), builder -> builder.discovery(false));
    }

    private MeshQuery serve(TestPeer peer) {
        return MeshQuery.join(peer.router, loop, CHANNEL, request -> responder.apply(request));
    }

    private TestPeer behindRelay(int number) {
        TestPeer far = peer(number);
        client.connect(relay);
        far.connect(relay);
        assertTrue(
                loop.runUntil(
                        60, () -> client.forwardsTo(far, relay) && far.forwardsTo(client, relay)));
        return far;
    }

    private List<Reply> askWithin(double seconds) {
        CompletableFuture<List<Reply>> replies = query.askOthers(REQUEST).toCompletableFuture();
        assertTrue(loop.runUntil(seconds, replies::isDone));
        return replies.join();
    }

    private String lastFailureWithin(double seconds) {
        return askWithin(seconds).getLast().failure();
    }

    private void respondAfter(int seconds) {
        responder =
                request -> {
                    CompletableFuture<byte[]> response = new CompletableFuture<>();
                    loop.schedule(
                            TimeUnit.SECONDS.toNanos(seconds), () -> response.complete(request));
                    return response;
                };
    }

    @Test
    void shouldReturnNoRepliesWhenAlone() {
        assertEquals(List.of(), askWithin(PROMPT_SECONDS));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 65_536, 65_537, MeshQuery.RESPONSE_BYTES_MAX})
    void shouldDeliverTheResponseWhenTheRelayDoesNotKnowTheChannel(int size) {
        byte[] body = new byte[size];
        random.nextBytes(body);
        responder = _ -> CompletableFuture.completedStage(body);
        serve(behindRelay(3));

        List<Reply> replies = askWithin(TIMEOUT_SECONDS);

        assertEquals(List.of("host2", "host3"), replies.stream().map(Reply::nickname).toList());
        assertTrue(replies.getFirst().failure().startsWith("no response"));
        assertArrayEquals(body, replies.getLast().body().orElseThrow());
        assertEquals(0, relay.status().terminationCount());
    }

    @Test
    void shouldWaitForASilentPeerAgainWhenItAcknowledges() {
        TestPeer far = behindRelay(3);
        askWithin(TIMEOUT_SECONDS);
        assertTrue(lastFailureWithin(PROMPT_SECONDS).startsWith("no response"));

        serve(far);
        respondAfter(4);
        assertArrayEquals(REQUEST, askWithin(TIMEOUT_SECONDS).getLast().body().orElseThrow());
    }

    @Test
    void shouldWaitOnlyOnceWhenAResponderHangsUntilItRecovers() {
        serve(behindRelay(3));
        respondAfter(600);
        assertEquals("timed out after 5 s", lastFailureWithin(TIMEOUT_SECONDS));
        for (int i = 1; i < 16; i++) {
            assertEquals("timed out after 5 s", lastFailureWithin(PROMPT_SECONDS));
        }
        assertEquals("busy with other queries", lastFailureWithin(PROMPT_SECONDS));

        loop.runSeconds(60);
        respondAfter(2);
        askWithin(PROMPT_SECONDS);
        loop.runSeconds(2);
        assertEquals("", lastFailureWithin(TIMEOUT_SECONDS));
    }

    @Test
    void shouldReportTheReasonWhenAResponderFails() {
        serve(behindRelay(3));
        responder =
                _ -> {
                    throw new IllegalStateException("no\nBPF", new IOException("inner"));
                };
        assertEquals("no BPF", lastFailureWithin(TIMEOUT_SECONDS));
        responder = _ -> CompletableFuture.failedStage(new IOException("off"));
        assertEquals("off", lastFailureWithin(PROMPT_SECONDS));
        responder =
                _ -> CompletableFuture.completedStage(new byte[MeshQuery.RESPONSE_BYTES_MAX + 1]);
        assertEquals("the response exceeds 4 MB", lastFailureWithin(PROMPT_SECONDS));
    }

    @Test
    void shouldRejectAQueryWhenItIsTooLargeOrTooManyAreRunning() {
        behindRelay(3);
        var large = query.askOthers(new byte[8193]).toCompletableFuture();
        var all =
                Stream.generate(() -> query.askOthers(REQUEST).toCompletableFuture())
                        .limit(5)
                        .toList();
        loop.runSeconds(TIMEOUT_SECONDS);

        assertInstanceOf(IllegalArgumentException.class, large.exceptionNow());
        assertInstanceOf(RejectedExecutionException.class, all.get(4).exceptionNow());
        assertEquals(2, all.get(3).resultNow().size());
        assertEquals(2, askWithin(PROMPT_SECONDS).size());
    }

    @Test
    void shouldKeepTheConnectionWhenARelayedMessageIsMalformed() {
        GossipSender far =
                behindRelay(3)
                        .router
                        .registerChannel(CHANNEL, new SurrogateChannel(0, loop::nanoTime));
        far.unicast(client.name, REQUEST);
        loop.runSeconds(1);
        assertEquals(0, client.status().terminationCount());
    }
}
