package weave.gossip.query;

import java.util.concurrent.TimeUnit;

/** The sizes and times of queries. */
final class QueryLimits {
    static final int TIMEOUT_SECONDS = 5;
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);

    /** How long a query waits for a peer that timed out before. */
    static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The copies for all peers may leave on one connection. */
    static final int REQUEST_BYTES_MAX = 8 << 10;

    static final int RESPONSE_BYTES_MAX = 4 << 20;

    /** For the responses to one query, and for those that a peer holds until they are fetched. */
    static final int TOTAL_BYTES_MAX = 32 << 20;

    static final int CHUNK_BYTES = 64 << 10;

    /** Chunks in flight for one query. Relays queue unicasts without backpressure. */
    static final int WINDOW_CHUNKS = 16;

    /** One peer's share of the window: enough for the largest response at a 250 ms round trip. */
    static final int PEER_WINDOW_CHUNKS = 4;

    /** Their windows together fill a quarter of a connection's send buffer. */
    static final int QUERIES_MAX = 4;

    static final int SERVED_MAX = 16;

    private QueryLimits() {}
}
