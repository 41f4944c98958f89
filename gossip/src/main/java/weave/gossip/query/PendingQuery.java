package weave.gossip.query;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import weave.core.peer.PeerName;
import weave.gossip.query.MeshQuery.Reply;

/** Collects the replies to one request, and paces the chunks of large responses. */
final class PendingQuery {
    private static final String SILENT =
            "no response: it runs Weave Net or an older weaved, or is down";
    private static final String TIMED_OUT = "timed out after " + QueryLimits.TIMEOUT_SECONDS + " s";

    private final long id;
    private final BiConsumer<PeerName, Message> sender;
    private final UnresponsivePeers unresponsive;
    private final Map<PeerName, Recipient> waiting = new HashMap<>();
    private final Set<PeerName> acknowledged = new HashSet<>();
    private final Map<PeerName, Download> downloads = new LinkedHashMap<>();
    private final Map<PeerName, Reply> replies = new TreeMap<>();
    private final CompletableFuture<List<Reply>> result = new CompletableFuture<>();
    private int totalBytes;
    private boolean isGraceOver;

    PendingQuery(long id, BiConsumer<PeerName, Message> sender, UnresponsivePeers unresponsive) {
        this.id = id;
        this.sender = sender;
        this.unresponsive = unresponsive;
    }

    CompletionStage<List<Reply>> start(
            byte[] request, List<Recipient> peers, Predicate<PeerName> hasRoute) {
        // First chunks are not fetched, so all of them together must fit into one window.
        int firstChunkBytes =
                QueryLimits.CHUNK_BYTES
                        * QueryLimits.WINDOW_CHUNKS
                        / Math.max(QueryLimits.WINDOW_CHUNKS, peers.size());
        for (Recipient peer : peers) {
            waiting.put(peer.name(), peer);
            if (hasRoute.test(peer.name())) {
                sender.accept(peer.name(), Message.request(id, firstChunkBytes, request));
            } else {
                fail(peer.name(), "unreachable");
            }
        }
        completeIfDone();
        return result;
    }

    void receive(PeerName source, Message message) {
        if (!waiting.containsKey(source)) {
            return;
        }
        acknowledged.add(source);
        if (message.type() == Message.Type.FAILURE) {
            fail(source, message.reason());
        } else if (message.type() == Message.Type.CHUNK) {
            addChunk(source, message);
        }
        fillWindow();
        completeIfDone();
    }

    private void addChunk(PeerName source, Message chunk) {
        if (downloads.containsKey(source)) {
            downloads.get(source).add(chunk);
        } else if (totalBytes + chunk.size() > QueryLimits.TOTAL_BYTES_MAX) {
            fail(
                    source,
                    "the responses of all hosts exceed "
                            + (QueryLimits.TOTAL_BYTES_MAX >> 20)
                            + " MB");
        } else if (chunk.offset() == 0) {
            totalBytes += chunk.size();
            downloads.put(source, new Download(chunk));
        }
        Optional.ofNullable(downloads.get(source))
                .flatMap(Download::body)
                .ifPresent(body -> settle(source, Optional.of(body), ""));
    }

    private void fillWindow() {
        int inFlight = downloads.values().stream().mapToInt(Download::inFlight).sum();
        for (Map.Entry<PeerName, Download> entry : downloads.entrySet()) {
            while (inFlight < QueryLimits.WINDOW_CHUNKS && entry.getValue().canFetch()) {
                sender.accept(entry.getKey(), Message.fetch(id, entry.getValue().fetchNext()));
                inFlight++;
            }
        }
    }

    void endGrace() {
        isGraceOver = true;
        completeIfDone();
    }

    void timeOut() {
        waiting.values().stream()
                .filter(peer -> !downloads.containsKey(peer.name()))
                .forEach(peer -> unresponsive.add(peer, acknowledged.contains(peer.name())));
        complete();
    }

    private void completeIfDone() {
        if (waiting.values().stream()
                .allMatch(peer -> isGraceOver && unresponsive.contains(peer))) {
            complete();
        }
    }

    private void complete() {
        for (PeerName peer : List.copyOf(waiting.keySet())) {
            fail(peer, acknowledged.contains(peer) ? TIMED_OUT : SILENT);
        }
        result.complete(List.copyOf(replies.values()));
    }

    private void fail(PeerName peer, String reason) {
        settle(peer, Optional.empty(), reason);
    }

    private void settle(PeerName peer, Optional<byte[]> body, String failure) {
        downloads.remove(peer);
        replies.put(peer, new Reply(peer, waiting.remove(peer).nickname(), body, failure));
    }
}
