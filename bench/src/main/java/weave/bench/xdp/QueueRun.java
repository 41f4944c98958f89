package weave.bench.xdp;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.Callable;
import weave.bench.lab.Patience;
import weave.linux.call.CallState;
import weave.linux.call.Scheduling;

/** Works on one queue by one thread on one processor, for some time or until {@link #stop}. */
final class QueueRun implements Callable<QueueRun.Result> {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The beginning does not count, as the rings are still empty. */
    private static final long SETTLE_NANOS = 100_000_000;

    private static final double NANOS_PER_SECOND = 1e9;

    private final QueueWork work;

    /** {@code null} if the work has its own sockets. */
    private final QueueSocket socket;

    private final int processor;
    private final double seconds;
    private volatile boolean stopped;

    /**
     * The result.
     *
     * @param frames the number of frames moved
     * @param heapBytes the bytes that the thread has allocated in this time
     */
    record Result(long frames, long nanos, long heapBytes) {}

    /**
     * @param frame the frame that is sent by tasks that send frames of our own
     * @param seconds how long to measure
     */
    QueueRun(XdpTask task, QueueSocket socket, byte[] frame, int processor, double seconds) {
        this(task.work(socket, frame), socket, processor, seconds);
    }

    /** Makes a run with any kind of work. */
    QueueRun(QueueWork work, int processor, double seconds) {
        this(work, null, processor, seconds);
    }

    private QueueRun(QueueWork work, QueueSocket socket, int processor, double seconds) {
        this.work = work;
        this.socket = socket;
        this.processor = processor;
        this.seconds = seconds;
    }

    void stop() {
        stopped = true;
    }

    /** Works on the calling thread, which it binds to the processor. */
    @Override
    public Result call() {
        Scheduling.bindTo(new CallState(), List.of(processor));
        settle();
        long heap = THREADS.getCurrentThreadAllocatedBytes();
        long begin = System.nanoTime();
        long frames = work((long) (seconds * NANOS_PER_SECOND));
        long nanos = System.nanoTime() - begin;
        return new Result(frames, nanos, THREADS.getCurrentThreadAllocatedBytes() - heap);
    }

    private void settle() {
        long begin = System.nanoTime();
        work(SETTLE_NANOS);
        while (!stopped && !isUnderWay() && System.nanoTime() - begin < Patience.SOON.toNanos()) {
            work.turn();
        }
        if (socket != null) {
            socket.endSettling();
        }
    }

    private boolean isUnderWay() {
        return work.isUnderWay() && (socket == null || !socket.isLinkDown());
    }

    private long work(long nanos) {
        long begin = System.nanoTime();
        long frames = 0;
        while (!stopped && System.nanoTime() - begin < nanos) {
            frames += work.turn();
        }
        return frames;
    }
}
