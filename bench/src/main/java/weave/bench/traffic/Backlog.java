package weave.bench.traffic;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import weave.bench.lab.Patience;
import weave.bench.traffic.Responder.Count;

/** A slow path's queues may hold back all traffic of a short measurement. */
final class Backlog {
    /** How long they may take to drain before the path counts as broken. */
    static final Duration DRAIN = Duration.ofSeconds(15);

    private static final Duration POLL = Duration.ofMillis(200);

    private Backlog() {}

    /** The receiver's count as soon as it exceeds an amount, or after {@link #DRAIN}. */
    static Count countAbove(Responder receiver, long amount) {
        AtomicReference<Count> last = new AtomicReference<>();
        Patience.holdsWithin(
                DRAIN, POLL, () -> last.updateAndGet(_ -> receiver.count()).amount() != amount);
        return last.get();
    }
}
