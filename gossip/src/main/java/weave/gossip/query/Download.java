package weave.gossip.query;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Assembles one response from its chunks, which a change of routes may reorder. */
final class Download {
    private final byte[] body;
    private final Set<Integer> fetchedOffsets = new HashSet<>();
    private int nextOffset;

    Download(Message first) {
        body = Arrays.copyOf(first.data(), first.size());
        nextOffset = first.data().length;
    }

    int inFlight() {
        return fetchedOffsets.size();
    }

    boolean canFetch() {
        return nextOffset < body.length && inFlight() < QueryLimits.PEER_WINDOW_CHUNKS;
    }

    /** Returns the offset of the next chunk, which is then in flight. */
    int fetchNext() {
        int offset = nextOffset;
        fetchedOffsets.add(offset);
        nextOffset += QueryLimits.CHUNK_BYTES;
        return offset;
    }

    /** Ignores a chunk that is not in flight. */
    void add(Message chunk) {
        int length = Math.min(QueryLimits.CHUNK_BYTES, body.length - chunk.offset());
        if (chunk.data().length == length && fetchedOffsets.remove(chunk.offset())) {
            System.arraycopy(chunk.data(), 0, body, chunk.offset(), length);
        }
    }

    /** Empty until all chunks have arrived. */
    Optional<byte[]> body() {
        return nextOffset >= body.length && inFlight() == 0 ? Optional.of(body) : Optional.empty();
    }
}
