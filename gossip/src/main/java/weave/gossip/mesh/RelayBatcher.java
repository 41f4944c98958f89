package weave.gossip.mesh;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.TokenBucket;

/**
 * Relays one channel's gossip: at once while there is little, and in batches during a burst. If all
 * of N peers publish together, each would otherwise send N messages to each chosen neighbour.
 */
final class RelayBatcher {
    /** How many updates in a row are relayed at once. After them it is one per interval. */
    static final int BURST = 16;

    private final ControlLoop loop;
    private final BiConsumer<GossipData, PeerName> sender;
    private final TokenBucket bucket;
    private final List<GossipData> batch = new ArrayList<>();
    private Cancellable timer = () -> {};

    /** Whether a token is reserved, and the timer runs until it is due. */
    private boolean isWaiting;

    /** The neighbour from which the whole batch came, or {@link PeerName#NONE}. */
    private PeerName source = PeerName.NONE;

    /**
     * @param intervalNanos also the longest delay
     * @param sender sends data to neighbours other than the given one
     */
    RelayBatcher(ControlLoop loop, long intervalNanos, BiConsumer<GossipData, PeerName> sender) {
        this.loop = loop;
        this.sender = sender;
        this.bucket = new TokenBucket(BURST, intervalNanos, loop.nanoTime());
    }

    /**
     * @param mayWait if not, the data leaves now, with the earlier updates that it may depend on
     */
    void relay(GossipData data, PeerName from, boolean mayWait) {
        source = batch.isEmpty() || source.equals(from) ? from : PeerName.NONE;
        batch.add(data);
        if (mayWait && !isWaiting) {
            long waitNanos = bucket.take(loop.nanoTime());
            if (waitNanos > 0) {
                isWaiting = true;
                timer = loop.schedule(waitNanos, this::endWait);
            }
        }
        if (!mayWait || !isWaiting) {
            flush();
        }
    }

    void stop() {
        timer.cancel();
    }

    private void endWait() {
        isWaiting = false;
        flush();
    }

    private void flush() {
        if (!batch.isEmpty()) {
            List<GossipData> due = List.copyOf(batch);
            batch.clear();
            sender.accept(merged(due), source);
        }
    }

    /** Merges by halves, because each merge copies both sides. */
    private static GossipData merged(List<GossipData> parts) {
        int half = parts.size() / 2;
        return half == 0
                ? parts.getFirst()
                : merged(parts.subList(0, half)).merge(merged(parts.subList(half, parts.size())));
    }
}
