package weave.gossip.shared;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import weave.core.peer.PeerName;
import weave.gossip.mesh.ControlLoop;

/**
 * Holds entries whose origin is not in the topology yet. A neighbour relays a new peer's entries at
 * once, but delays the topology update that introduces the peer. Without this buffer the entries
 * would be missing until the next periodic gossip. Used on the control loop only.
 */
final class EarlyEntries<E extends SharedEntry<E>> {
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Several times the delay of a topology update. */
    static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The total length of the messages held. Periodic gossip repairs the loss of further ones. */
    static final int BYTES_MAX = 4 << 20;

    private final ControlLoop loop;
    private final Predicate<PeerName> isKnown;
    private final Consumer<List<E>> receiver;
    private final Queue<Batch<E>> batches = new ArrayDeque<>();
    private long bytes;

    private record Batch<E>(List<E> entries, int messageLength, long expiryNanos) {}

    /**
     * @param receiver gets the entries whose origin has become known
     */
    EarlyEntries(ControlLoop loop, Predicate<PeerName> isKnown, Consumer<List<E>> receiver) {
        this.loop = loop;
        this.isKnown = isKnown;
        this.receiver = receiver;
    }

    /** Keeps those entries of a message whose origin is unknown. */
    void hold(List<E> entries, int messageLength) {
        List<E> early = new ArrayList<>(entries.stream().filter(one -> !isReady(one)).toList());
        if (early.isEmpty() || bytes + messageLength > BYTES_MAX) {
            return;
        }
        if (batches.isEmpty()) {
            loop.schedule(RETRY_NANOS, this::retry);
        }
        batches.add(new Batch<>(early, messageLength, loop.nanoTime() + HOLD_NANOS));
        bytes += messageLength;
    }

    private boolean isReady(E entry) {
        return isKnown.test(entry.origin());
    }

    private void retry() {
        List<E> ready = new ArrayList<>();
        for (Iterator<Batch<E>> all = batches.iterator(); all.hasNext(); ) {
            Batch<E> batch = all.next();
            batch.entries().stream().filter(this::isReady).forEach(ready::add);
            batch.entries().removeIf(this::isReady);
            if (batch.entries().isEmpty() || loop.nanoTime() - batch.expiryNanos() >= 0) {
                all.remove();
                bytes -= batch.messageLength();
            }
        }
        if (!batches.isEmpty()) {
            loop.schedule(RETRY_NANOS, this::retry);
        }
        if (!ready.isEmpty()) {
            receiver.accept(ready);
        }
    }
}
