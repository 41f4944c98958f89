package weave.tools.kubernetes;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A daemon's watch over nodes, which hears of each change when a test has it. */
final class SimulatedNodeWatch implements AutoCloseable {
    private static final ObjectWatch.Timeouts TIMES =
            new ObjectWatch.Timeouts(
                    Duration.ofMinutes(10),
                    Duration.ofMinutes(5),
                    Duration.ofMillis(1),
                    Duration.ofMillis(5));

    private final PlayedCluster cluster;
    private final NodeWatch watch;
    private final BlockingQueue<Map<String, ClusterNode>> heard = new LinkedBlockingQueue<>();
    private final BlockingQueue<PlayedApi.Answer> opened = new LinkedBlockingQueue<>();
    private final Deque<String> news = new ArrayDeque<>();
    private final Semaphore cuts = new Semaphore(0);
    private PlayedApi.Answer events;
    private Map<String, ClusterNode> nodes = Map.of();
    private volatile boolean isForgotten;

    SimulatedNodeWatch(PlayedCluster cluster, ApiClient api) {
        this.cluster = cluster;
        this.watch = new NodeWatch(api, TIMES, heard::add);
    }

    void start() {
        watch.start();
        nodes = next(heard);
        events = next(opened);
    }

    /** What the daemon believes. */
    Map<String, ClusterNode> nodes() {
        return nodes;
    }

    /** Something for it to hear when its time comes. */
    void add(String event) {
        news.add(event);
    }

    /** Has it hear of the next change; returns false if there is none. */
    boolean hear() throws IOException {
        if (news.isEmpty()) {
            return false;
        }
        events.chunk(news.remove());
        nodes = next(heard);
        return true;
    }

    /**
     * Breaks its connection off.
     *
     * @param isForgotten whether the server will not know the version any more, and all is listed
     */
    void cut(boolean isForgotten) {
        this.isForgotten = isForgotten;
        cuts.release();
        if (isForgotten) {
            nodes = next(heard);
            news.clear();
        }
        events = next(opened);
    }

    /** Answers a request of it. */
    void play(PlayedApi.Asked request, PlayedApi.Answer answer) throws IOException {
        if (!request.isWatch()) {
            cluster.play(request, answer);
        } else if (isForgotten) {
            isForgotten = false;
            answer.whole(410, "{\"message\":\"too old resource version\"}");
        } else {
            opened.add(answer.begin());
            cuts.acquireUninterruptibly();
        }
    }

    private static <T> T next(BlockingQueue<T> queue) {
        try {
            T next = queue.poll(60, TimeUnit.SECONDS);
            if (next == null) {
                throw new AssertionError("a watch is dead");
            }
            return next;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        watch.close();
        cuts.release();
    }
}
