package weave.gossip.mesh;

import java.util.function.Consumer;
import weave.core.overlay.Reachability;

/**
 * Decides whether an established connection has stopped carrying frames. A silent neighbour whose
 * kernel still acknowledges TCP has a stalled daemon, which no other route would avoid.
 */
final class LinkInterruption {
    private final MeshTimes times;
    private final ControlLoop loop;
    private final Wire wire;
    private final Consumer<Boolean> onChange;
    private Cancellable recheck = () -> {};
    private boolean isInterrupted;

    /**
     * @param onChange receives the new value of {@link #isInterrupted}
     */
    LinkInterruption(MeshTimes times, ControlLoop loop, Wire wire, Consumer<Boolean> onChange) {
        this.times = times;
        this.loop = loop;
        this.wire = wire;
        this.onChange = onChange;
    }

    boolean isInterrupted() {
        return isInterrupted;
    }

    void update(Reachability state) {
        recheck.cancel();
        if (state != Reachability.SILENT) {
            set(state == Reachability.UNREACHABLE);
        } else if (wire.isAcknowledged(times.stalledNeighbour())) {
            recheck = loop.schedule(times.routesDelay(), () -> update(state));
        } else {
            set(true);
        }
    }

    void cancel() {
        recheck.cancel();
    }

    private void set(boolean value) {
        if (value != isInterrupted) {
            isInterrupted = value;
            onChange.accept(value);
        }
    }
}
