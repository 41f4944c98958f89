package weave.core.bulk;

import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import weave.core.control.ForwardingSnapshot;
import weave.core.sleeve.link.Deadline;

/**
 * Decides when one neighbour's bulk flows use sleeve, and keeps their lease. All rates are in
 * bit/s. Used by one thread, except {@link #status}.
 *
 * <pre>
 *            ESP reaches the threshold
 *   in ESP ─────────────────────────────▶ split: echoes renew the lease, heavy flows move
 *      ▲  ▲── echoes lost, or an obstacle ──┘ │
 *      │                                      │ the total has been low for 5 s
 *      └───────── trial ◀─────────────────────┘ if ESP then carries more, the next split waits
 * </pre>
 *
 * The trial needs no cause: it finds an engine without CPU at either end, and a path that treats
 * UDP worse.
 */
public final class FlowMover {
    /** The key of {@link #status} in a connection's details. */
    public static final String DETAIL = "bulk";

    /** TCP retransmits after 0.2 and 0.6 s, so its second attempt finds the flow in ESP. */
    static final long LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long ECHO_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long FIRST_ECHO_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long IDLE_SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Below this share of the threshold, samples are rare. */
    private static final double IDLE_SHARE = 0.125;

    /** Longer than a cold engine needs to reach its speed. */
    private static final long LOW_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long TRIAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** One path is slower than the other below this share of its rate. */
    private static final double SLOWER_SHARE = 0.8;

    /** A split that lasts this long resets the backoffs. */
    private static final long STABLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** What the mover needs from its connection. None of the methods calls back into it. */
    public interface Actions {
        /** The neighbour's, or {@link ForwardingSnapshot#NO_SHORT_ID} unless ESP leads to it. */
        int shortId();

        double threshold();

        /** Why sleeve cannot take flows now. */
        Optional<String> obstacle();

        /** Tells sleeve whether it carries bulk flows. */
        void share(boolean isShared);

        void sendEcho();
    }

    private final BulkTable table;
    private final Actions actions;
    private final Deadline sample = new Deadline();
    private final Deadline echo = new Deadline();
    private final Backoff lostEchoes = new Backoff(1, 64);
    private final Backoff slowSleeve = new Backoff(30, 960);
    private final Average low = new Average();
    private final Average trial = new Average();

    private int shortId = ForwardingSnapshot.NO_SHORT_ID;
    private long espBytes;
    private long sampledNanos;

    /** {@code null} unless the traffic is split. */
    private HeavyFlows flows;

    private long splitNanos;
    private long leaseEndNanos;

    /** The most that ESP carried when flows moved. */
    private double espPeak;

    /** The total before the trial; 0 without a trial. */
    private double splitRate;

    private long heldUntilNanos;
    private String heldFor = "";
    private volatile String status = "";

    /** Seconds that double with each use. */
    private static final class Backoff {
        private final int first;
        private final int last;
        private int seconds;

        Backoff(int first, int last) {
            this.first = first;
            this.last = last;
        }

        long nextNanos() {
            seconds = Math.clamp(2L * seconds, first, last);
            return TimeUnit.SECONDS.toNanos(seconds);
        }

        void reset() {
            seconds = 0;
        }
    }

    /** A rate, averaged over the samples since the last reset. */
    private static final class Average {
        private long nanos;
        private double sum;

        void add(double rate, long forNanos) {
            nanos += forNanos;
            sum += rate * forNanos;
        }

        double rate() {
            return sum / nanos;
        }

        void reset() {
            nanos = 0;
            sum = 0;
        }
    }

    public FlowMover(BulkTable table, Actions actions, long nowNanos) {
        this.table = table;
        this.actions = actions;
        heldUntilNanos = nowNanos;
        sample.set(nowNanos);
    }

    /** The split, or why there is none although ESP is busy; otherwise empty. */
    public String status() {
        return status;
    }

    public long deadlineNanos() {
        return Math.min(sample.atNanos(), echo.atNanos());
    }

    public void onTimer(long nowNanos) {
        endIfExpired(nowNanos);
        if (sample.fires(nowNanos)) {
            sample(nowNanos);
        }
        if (echo.fires(nowNanos)) {
            actions.sendEcho();
            echo.set(Deadline.nextMultiple(nowNanos, ECHO_NANOS));
        }
    }

    public void echoReturned(long nowNanos) {
        endIfExpired(nowNanos);
        if (flows != null) {
            leaseEndNanos = nowNanos + LEASE_NANOS;
            table.lease(shortId, leaseEndNanos);
        }
    }

    /** Returns all flows to ESP. */
    public void endSplit() {
        if (flows != null) {
            table.lease(shortId, 0);
            flows.clear();
            flows = null;
            echo.clear();
            actions.share(false);
            status = "";
        }
    }

    private void endIfExpired(long nowNanos) {
        if (flows != null && nowNanos >= leaseEndNanos) {
            endSplit();
            hold(nowNanos + lostEchoes.nextNanos(), "sleeve's echoes did not return");
        }
    }

    private void hold(long untilNanos, String reason) {
        heldUntilNanos = untilNanos;
        heldFor = reason;
    }

    private void sample(long nowNanos) {
        long nanos = nowNanos - sampledNanos;
        sampledNanos = nowNanos;
        double espRate = takeEspBytes() * Byte.SIZE * 1e9 / Math.max(nanos, 1);
        double threshold = actions.threshold();
        if (flows != null && actions.obstacle().isPresent()) {
            endSplit();
        }
        if (flows == null) {
            sampleEsp(espRate, threshold, nanos);
        } else {
            sampleSplit(espRate, threshold, nanos);
        }
        boolean isIdle = flows == null && espRate < threshold * IDLE_SHARE;
        // A whole interval, because a late timer would otherwise leave a sample of no time.
        sample.set(
                isIdle
                        ? Deadline.nextMultiple(nowNanos + SAMPLE_NANOS, IDLE_SAMPLE_NANOS)
                        : nowNanos + SAMPLE_NANOS);
    }

    private long takeEspBytes() {
        int current = actions.shortId();
        boolean isSame = current == shortId;
        if (!isSame) {
            endSplit();
            shortId = current;
        }
        long before = espBytes;
        espBytes = shortId == ForwardingSnapshot.NO_SHORT_ID ? 0 : table.espBytes(shortId);
        return isSame ? espBytes - before : 0;
    }

    private void sampleEsp(double espRate, double threshold, long nanos) {
        if (splitRate > 0) {
            continueTrial(espRate, threshold, nanos);
        }
        if (espRate < threshold) {
            status = "";
            return;
        }
        Optional<String> reason =
                actions.obstacle()
                        .or(() -> Optional.of(heldFor).filter(_ -> sampledNanos < heldUntilNanos));
        status = reason.map(why -> "all " + text(espRate) + " in ESP: " + why).orElse("");
        if (reason.isEmpty() && splitRate == 0) {
            beginSplit();
        }
    }

    private void continueTrial(double espRate, double threshold, long nanos) {
        trial.add(espRate, nanos);
        if (trial.nanos >= TRIAL_NANOS) {
            if (trial.rate() >= threshold && splitRate < SLOWER_SHARE * trial.rate()) {
                hold(
                        sampledNanos + slowSleeve.nextNanos(),
                        "sleeve carried only " + text(splitRate));
            }
            splitRate = 0;
        }
    }

    private void beginSplit() {
        flows = new HeavyFlows(table, shortId);
        // A program may have claimed a slot just as the last lease ended.
        flows.clear();
        splitNanos = sampledNanos;
        leaseEndNanos = sampledNanos + FIRST_ECHO_NANOS;
        espPeak = 0;
        low.reset();
        actions.share(true);
        echo.set(sampledNanos);
    }

    private void sampleSplit(double espRate, double threshold, long nanos) {
        flows.sample(threshold, nanos / 1e9, sampledNanos);
        double total = espRate + flows.movedRate();
        int moved = flows.movedCount();
        status =
                moved == 0
                        ? ""
                        : "%d %s with %s on sleeve, %s in ESP"
                                .formatted(
                                        moved,
                                        moved == 1 ? "flow" : "flows",
                                        text(flows.movedRate()),
                                        text(espRate));
        if (espRate >= threshold && flows.move(espRate - threshold / 2)) {
            espPeak = Math.max(espPeak, espRate);
        }
        if (total >= Math.max(threshold / 2, SLOWER_SHARE * espPeak)) {
            low.reset();
        } else {
            low.add(total, nanos);
        }
        if (sampledNanos - splitNanos >= STABLE_NANOS) {
            lostEchoes.reset();
            slowSleeve.reset();
        }
        if (low.nanos >= LOW_NANOS) {
            splitRate = moved == 0 ? 0 : low.rate();
            trial.reset();
            endSplit();
        }
    }

    private static String text(double rate) {
        return rate >= 1e9
                ? String.format(Locale.ROOT, "%.1f Gbit/s", rate / 1e9)
                : String.format(Locale.ROOT, "%.1f Mbit/s", rate / 1e6);
    }
}
