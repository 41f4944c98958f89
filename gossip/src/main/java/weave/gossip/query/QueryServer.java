package weave.gossip.query;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import weave.core.peer.PeerName;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;

/** Serves the requests of other peers, and holds each response until it is fetched or expires. */
final class QueryServer {
    private static final String BUSY = "busy with other queries";

    /** How long an unfinished call counts as being served, so a hung responder gets few calls. */
    private static final long ABANDON_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ControlLoop loop;
    private final BiConsumer<PeerName, Message> sender;
    private final Function<byte[], CompletionStage<byte[]>> responder;
    private final Map<Key, Cancellable> running = new HashMap<>();
    private final Map<Key, HeldResponse> held = new HashMap<>();

    private record Key(PeerName peer, long id) {}

    /** Each chunk is sent once, so repeated fetches cannot fill a connection. */
    private record HeldResponse(byte[] body, Set<Integer> unsentOffsets, Cancellable expiry) {}

    QueryServer(
            ControlLoop loop,
            BiConsumer<PeerName, Message> sender,
            Function<byte[], CompletionStage<byte[]>> responder) {
        this.loop = loop;
        this.sender = sender;
        this.responder = responder;
    }

    void onRequest(PeerName source, Message request) {
        Key key = new Key(source, request.id());
        if (running.containsKey(key) || held.containsKey(key)) {
            return;
        }
        if (running.size() + held.size() >= QueryLimits.SERVED_MAX) {
            fail(key, BUSY);
            return;
        }
        sender.accept(source, Message.ack(key.id));
        running.put(key, loop.schedule(ABANDON_NANOS, () -> running.remove(key)));
        long deadlineNanos = loop.nanoTime() + QueryLimits.TIMEOUT_NANOS;
        CompletableFuture.completedStage(request.data())
                .thenCompose(responder)
                .whenCompleteAsync(
                        (body, failure) ->
                                finished(key, request.size(), deadlineNanos, body, failure),
                        loop);
    }

    private void finished(
            Key key, int firstChunkBytes, long deadlineNanos, byte[] body, Throwable failure) {
        Optional.ofNullable(running.remove(key)).ifPresent(Cancellable::cancel);
        long remainingNanos = deadlineNanos - loop.nanoTime();
        if (remainingNanos <= 0) {
            return;
        }
        if (failure != null) {
            Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
            fail(key, Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
        } else if (body.length > QueryLimits.RESPONSE_BYTES_MAX) {
            fail(key, "the response exceeds " + (QueryLimits.RESPONSE_BYTES_MAX >> 20) + " MB");
        } else if (heldBytes() + body.length > QueryLimits.TOTAL_BYTES_MAX) {
            fail(key, BUSY);
        } else {
            Message first = Message.chunk(key.id, body, 0, firstChunkBytes);
            hold(key, body, first.data().length, remainingNanos);
            sender.accept(key.peer, first);
        }
    }

    private int heldBytes() {
        return held.values().stream().mapToInt(response -> response.body.length).sum();
    }

    private void hold(Key key, byte[] body, int sentBytes, long nanos) {
        Set<Integer> unsent = new HashSet<>();
        for (int offset = sentBytes; offset < body.length; offset += QueryLimits.CHUNK_BYTES) {
            unsent.add(offset);
        }
        if (!unsent.isEmpty()) {
            held.put(
                    key,
                    new HeldResponse(body, unsent, loop.schedule(nanos, () -> held.remove(key))));
        }
    }

    void onFetch(PeerName source, Message fetch) {
        Key key = new Key(source, fetch.id());
        HeldResponse response = held.get(key);
        if (response == null || !response.unsentOffsets.remove(fetch.offset())) {
            return;
        }
        sender.accept(
                source,
                Message.chunk(key.id, response.body, fetch.offset(), QueryLimits.CHUNK_BYTES));
        if (response.unsentOffsets.isEmpty()) {
            response.expiry.cancel();
            held.remove(key);
        }
    }

    private void fail(Key key, String reason) {
        sender.accept(key.peer, Message.failure(key.id, reason));
    }
}
