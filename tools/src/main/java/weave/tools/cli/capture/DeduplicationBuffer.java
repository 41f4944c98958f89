package weave.tools.cli.capture;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * Delays frames briefly, in order, to remove duplicates. Only after the delay is it certain that
 * the kernel has not passed a frame to the daemon as an upcall.
 */
final class DeduplicationBuffer {
    /** Far longer than a CPU takes from receiving a frame to the upcall. */
    private static final long DELAY_NANOS = 5_000_000;

    /** The most by which frames from different CPUs can be out of order. */
    private static final long REORDER_NANOS = 100_000;

    private final Deque<Held> frames = new ArrayDeque<>();

    private record Held(CapturedFrame frame, long sinceNanos) {}

    /**
     * Adds a frame unless it is a duplicate. A frame keeps its timestamp when the kernel forwards
     * it to another interface.
     */
    void add(CapturedFrame frame, long nowNanos) {
        Iterator<Held> newest = frames.descendingIterator();
        while (newest.hasNext()) {
            CapturedFrame other = newest.next().frame;
            if (other.nanos() < frame.nanos() - REORDER_NANOS) {
                break;
            }
            if (other.nanos() == frame.nanos() && frame.isWrappedIn(other, 0)) {
                return;
            }
        }
        frames.addLast(new Held(frame, nowNanos));
    }

    /**
     * Removes the frame that an upcall contains.
     *
     * @param upcall the frame, preceded by {@code header} bytes
     */
    void remove(CapturedFrame upcall, int header) {
        Iterator<Held> newest = frames.descendingIterator();
        while (newest.hasNext()) {
            if (newest.next().frame.isWrappedIn(upcall, header)) {
                newest.remove();
                return;
            }
        }
    }

    /** Passes the frames whose delay has ended to the consumer. */
    void release(long nowNanos, Consumer<CapturedFrame> consumer) {
        while (!frames.isEmpty() && nowNanos - frames.getFirst().sinceNanos >= DELAY_NANOS) {
            consumer.accept(frames.removeFirst().frame);
        }
    }

    boolean isEmpty() {
        return frames.isEmpty();
    }
}
