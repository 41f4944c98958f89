package weave.gossip.mesh;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import weave.gossip.join.MembershipMessage;
import weave.gossip.membership.Digest;
import weave.gossip.membership.DocumentStamp;
import weave.gossip.membership.Membership;
import weave.gossip.membership.SignedDocument;

/**
 * The exchange of signed documents on one connection between members. A host offers what it has,
 * and fetches each document from one neighbour at a time.
 */
final class DocumentExchange {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** After this time without a document, another neighbour is asked for it. */
    private static final long FETCH_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * A document may be refused until its author's record has arrived. Checksums repair the rest.
     */
    private static final int REQUESTS_MAX = 3;

    private static final int OFFERS_MAX = 1 << 16;

    /** Fits into one mesh message. */
    private static final int DELIVERY_BYTES_MAX = 8 << 20;

    private final ControlLoop loop;
    private final Membership own;
    private final Map<Digest, Long> fetchNanos;
    private final Consumer<MembershipMessage> sender;
    private final Delayed retry;

    /** What the other end has and this host lacks, by slot. */
    private final Map<Digest, Offered> offers = new LinkedHashMap<>();

    /** The slots of the unanswered request. */
    private List<Digest> requested = List.of();

    /** Runs after a delivery; {@code null} while a request is answered at once. */
    private Cancellable pause;

    /** The last request that arrived during the pause; {@code null} if none did. */
    private MembershipMessage.Want deferred;

    private record Offered(DocumentStamp stamp, int requests) {}

    /**
     * @param fetchNanos when each slot was requested; shared by all connections
     */
    DocumentExchange(
            ControlLoop loop,
            Membership own,
            Map<Digest, Long> fetchNanos,
            Consumer<MembershipMessage> sender) {
        this.loop = loop;
        this.own = own;
        this.fetchNanos = fetchNanos;
        this.sender = sender;
        this.retry = new Delayed(loop, RETRY_NANOS, this::request);
    }

    boolean isOf(Membership membership) {
        return own == membership;
    }

    void offer(List<SignedDocument> documents) {
        if (!documents.isEmpty()) {
            sender.accept(
                    new MembershipMessage.Offer(
                            documents.stream().map(SignedDocument::stamp).toList()));
        }
    }

    /** Sends documents unasked, and in front of whatever is sent next. */
    void push(List<SignedDocument> documents) {
        documents.forEach(it -> sender.accept(new MembershipMessage.Delivery(List.of(it))));
    }

    /** Has the other end offer its documents, unless they are the same. */
    void compare() {
        sender.accept(new MembershipMessage.Checksum(own.documents().digest()));
    }

    void receive(MembershipMessage message) {
        switch (message) {
            case MembershipMessage.Checksum it when !it.digest().equals(own.documents().digest()) ->
                    offer(own.documents().all());
            case MembershipMessage.Offer it -> note(it.stamps());
            case MembershipMessage.Want it -> deliver(it);
            case MembershipMessage.Delivery it -> {
                endRequest();
                own.mergeDocuments(it.documents());
                offers.values().removeIf(offered -> !own.documents().lacks(offered.stamp));
                if (offers.values().stream().anyMatch(offered -> offered.requests == 0)) {
                    request();
                } else if (!offers.isEmpty()) {
                    retry.request();
                }
            }
            default -> {}
        }
    }

    void close() {
        endRequest();
        offers.clear();
        retry.cancel();
        if (pause != null) {
            pause.cancel();
        }
    }

    private void note(List<DocumentStamp> stamps) {
        for (DocumentStamp stamp : stamps) {
            if (own.documents().lacks(stamp) && offers.size() < OFFERS_MAX) {
                offers.put(stamp.slot(), new Offered(stamp, 0));
            }
        }
        request();
    }

    private void request() {
        if (!requested.isEmpty()) {
            return;
        }
        offers.values()
                .removeIf(it -> it.requests >= REQUESTS_MAX || !own.documents().lacks(it.stamp));
        long now = loop.nanoTime();
        fetchNanos.values().removeIf(since -> now - since >= FETCH_TIMEOUT_NANOS);
        requested = offers.keySet().stream().filter(slot -> !fetchNanos.containsKey(slot)).toList();
        for (Digest slot : requested) {
            fetchNanos.put(slot, now);
            offers.computeIfPresent(slot, (_, it) -> new Offered(it.stamp, it.requests + 1));
        }
        if (!requested.isEmpty()) {
            sender.accept(new MembershipMessage.Want(requested));
        } else if (!offers.isEmpty()) {
            retry.request();
        }
    }

    private void endRequest() {
        requested.forEach(fetchNanos::remove);
        requested = List.of();
    }

    private void deliver(MembershipMessage.Want want) {
        if (pause != null) {
            deferred = want;
            return;
        }
        List<SignedDocument> documents = new ArrayList<>();
        long bytes = 0;
        for (Digest slot : want.slots()) {
            SignedDocument document = own.documents().find(slot).orElse(null);
            if (document != null && bytes + document.length() <= DELIVERY_BYTES_MAX) {
                documents.add(document);
                bytes += document.length();
            }
        }
        pause = loop.schedule(MemberSession.PAUSE_NANOS_PER_BYTE * bytes, this::resume);
        sender.accept(new MembershipMessage.Delivery(documents));
    }

    private void resume() {
        MembershipMessage.Want want = deferred;
        pause = null;
        deferred = null;
        if (want != null) {
            deliver(want);
        }
    }
}
