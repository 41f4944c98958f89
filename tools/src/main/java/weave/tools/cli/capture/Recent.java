package weave.tools.cli.capture;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * The frames of the last moment, in their order. Only when it is over is it certain that the kernel
 * has not handed one of them to the daemon.
 */
final class Recent {
    /** Far longer than one of the kernel's processors takes from the first step to the second. */
    private static final long MOMENT_NANOS = 5_000_000;

    /** How far the processors of the kernel can be apart. */
    private static final long DISORDER_NANOS = 100_000;

    private final Deque<Held> frames = new ArrayDeque<>();

    private record Held(Frame frame, long sinceNanos) {}

    /**
     * Takes one, unless it is there already: where the kernel passes a frame on from one interface
     * to another, it keeps the time at which it came.
     */
    void add(Frame frame, long nowNanos) {
        Iterator<Held> newest = frames.descendingIterator();
        while (newest.hasNext()) {
            Frame other = newest.next().frame;
            if (other.nanos() < frame.nanos() - DISORDER_NANOS) {
                break;
            }
            if (other.nanos() == frame.nanos() && frame.isWrappedIn(other, 0)) {
                return;
            }
        }
        frames.addLast(new Held(frame, nowNanos));
    }

    /**
     * Takes a frame back that was handed on.
     *
     * @param upcall the same with another header before its own
     */
    void remove(Frame upcall, int header) {
        Iterator<Held> newest = frames.descendingIterator();
        while (newest.hasNext()) {
            if (newest.next().frame.isWrappedIn(upcall, header)) {
                newest.remove();
                return;
            }
        }
    }

    /** Hands over those that are older. */
    void settle(long nowNanos, Consumer<Frame> taker) {
        while (!frames.isEmpty() && nowNanos - frames.getFirst().sinceNanos >= MOMENT_NANOS) {
            taker.accept(frames.removeFirst().frame);
        }
    }

    boolean isEmpty() {
        return frames.isEmpty();
    }
}
