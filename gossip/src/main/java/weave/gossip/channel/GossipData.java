package weave.gossip.channel;

import java.util.List;

/**
 * Something to say on a channel. It waits in slots until the neighbours can take it; the same
 * instance may wait in several, so it never changes.
 */
public interface GossipData {
    /**
     * Encodes the messages. They have the state of now: newer state than when they were queued is
     * welcome.
     */
    List<byte[]> encode();

    /** A new instance that says both; {@code later} was queued after this. */
    GossipData merge(GossipData later);

    /** Whether a busy relay may hold this back for some milliseconds, to merge it with more. */
    default boolean mayBeBatched() {
        return false;
    }
}
