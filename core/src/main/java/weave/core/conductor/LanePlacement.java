package weave.core.conductor;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import weave.core.engine.Connections;
import weave.core.engine.Engine;
import weave.core.engine.SleeveConnection;
import weave.core.frame.FlowHash;
import weave.core.tuning.Tuning;

/**
 * Moves each lane's {@link ReceivingOwner} to the queue at which the NIC delivers it, as far as the
 * load stays balanced. That saves a copy of each datagram. Used on the conductor's thread.
 */
public final class LanePlacement {
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A move may reorder a few datagrams. */
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Less than a lane's probes in one sample, and more than an idle connection's heartbeats. */
    private static final int DATAGRAMS_MIN = 3;

    /** The share of a lane's datagrams that must arrive at one queue. */
    private static final double ARRIVING_SHARE = 0.9;

    /** Datagrams a second that any thread handles, so that balance does not matter. */
    private static final double LIGHT_LOAD = 100_000;

    private static final double ABOVE_MEAN_MAX = 1.25;

    /**
     * The TAP gives a TCP flow to the queue that writes its ACKs. Moving a lane that mostly
     * acknowledges would have its egress copy the data, which is this many times more.
     */
    private static final int SENDER_RATIO = 4;

    private final Engine engine;
    private final List<Connections<SleeveConnection>> connectionsOfAll;
    private Map<SleeveConnection, History> histories = new HashMap<>();
    private long sampledNanos;

    /** One lane's counters at the last sample, and what they showed. */
    private static final class History {
        final long[] arrivals = new long[Tuning.QUEUES_MAX];
        long bytesSent;
        long bytesReceived;
        long restUntilNanos = Long.MIN_VALUE;
        double rate;
        int target;
    }

    public LanePlacement(Engine engine, long nowNanos) {
        this.engine = engine;
        connectionsOfAll = engine.connectionsOfAll();
        sampledNanos = nowNanos;
    }

    long deadlineNanos() {
        return sampledNanos + SAMPLE_NANOS;
    }

    public void onTimer(long nowNanos) {
        if (nowNanos < deadlineNanos()) {
            return;
        }
        double seconds = (nowNanos - sampledNanos) / 1e9;
        sampledNanos = nowNanos;
        Map<SleeveConnection, History> present = new HashMap<>();
        double[] loads = new double[connectionsOfAll.size()];
        for (Connections<SleeveConnection> ofQueue : connectionsOfAll) {
            Connections.Table<SleeveConnection> table = ofQueue.currentAcquire();
            for (int i = 0; i < table.count(); i++) {
                SleeveConnection lane = table.at(i);
                History history = histories.containsKey(lane) ? histories.get(lane) : new History();
                sample(lane, history, seconds);
                loads[history.target] += history.rate;
                present.put(lane, history);
            }
        }
        histories = present;
        double limit =
                Math.max(LIGHT_LOAD, ABOVE_MEAN_MAX * Arrays.stream(loads).average().orElse(0));
        // The same order in each sample, so that the same lanes stay at home.
        present.keySet().stream()
                .sorted(Comparator.comparingInt(SleeveConnection::id))
                .forEach(lane -> place(lane, present.get(lane), loads, limit));
    }

    private void sample(SleeveConnection lane, History history, double seconds) {
        long total = 0;
        long most = 0;
        int busiest = 0;
        for (int queue = 0; queue < connectionsOfAll.size(); queue++) {
            long count = lane.owner().arrivals(queue) - history.arrivals[queue];
            history.arrivals[queue] += count;
            total += count;
            if (count > most) {
                most = count;
                busiest = queue;
            }
        }
        long sent = lane.sent().bulkBytes(FlowHash.TCP) - history.bytesSent;
        long received = lane.bytesReceived() - history.bytesReceived;
        history.bytesSent += sent;
        history.bytesReceived += received;
        history.rate = total / seconds;
        history.target = lane.owner().wanted();
        if (sampledNanos < history.restUntilNanos || total < DATAGRAMS_MIN) {
            return;
        }
        if (sent > SENDER_RATIO * received) {
            history.target = engine.homeOf(lane);
        } else if (most >= ARRIVING_SHARE * total) {
            history.target = busiest;
        }
    }

    private void place(SleeveConnection lane, History history, double[] loads, double limit) {
        if (sampledNanos < history.restUntilNanos) {
            return;
        }
        int home = engine.homeOf(lane);
        int target = history.target;
        // A lane that is at home needs more room to leave than one that has left needs to stay.
        double room = lane.owner().wanted() == target ? ABOVE_MEAN_MAX * limit : limit;
        if (loads[target] > room && loads[home] + history.rate < loads[target]) {
            loads[target] -= history.rate;
            loads[home] += history.rate;
            target = home;
        }
        if (target != lane.owner().wanted()) {
            lane.owner().want(target);
            history.restUntilNanos = sampledNanos + REST_NANOS;
        }
    }
}
