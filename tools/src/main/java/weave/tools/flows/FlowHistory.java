package weave.tools.flows;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.kernel.endpoint.FlowSample;
import weave.tools.flows.CountSeries.Point;
import weave.tools.flows.PolicyAttribution.Cause;
import weave.tools.flows.model.Flow.Verdict;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowRemarks;

/**
 * One host's flows of the last hour. Beyond a limit, the flows of the clients that have most are
 * summed into overflow flows, so a scan displaces only the scanner's. Times are monotonic
 * milliseconds. Used by one thread at a time.
 */
final class FlowHistory {
    static final int FLOWS_MAX = 12_000;
    static final int PORTS_PER_PEER = 128;
    static final int FLOWS_PER_CLIENT = 4096;

    /** A handshake without a response counts as failed after this time. */
    static final long ANSWER_TIMEOUT_MILLIS = 2_000;

    /** If clients with so few flows fill the history, the oldest flows are dropped. */
    private static final int FLOWS_PER_CLIENT_MIN = 16;

    private static final long TRIM_INTERVAL_MILLIS = 60_000;
    private static final Comparator<Row> NEWEST_FIRST =
            Comparator.<Row>comparingLong(row -> row.lastSeen).reversed();

    /** An unanswered datagram is no failure, so a UDP scan is recognised by its few packets. */
    private static final Comparator<Row> MOST_USEFUL_FIRST =
            Comparator.<Row, Boolean>comparing(row -> row.successes <= 0)
                    .thenComparingLong(row -> -row.packets)
                    .thenComparing(NEWEST_FIRST);

    private final Map<FlowKey, Row> rows = new HashMap<>();

    /** The row of the latest connection, if that had a name or remarks, by its key without them. */
    private final Map<FlowKey, Row> latestNamed = new HashMap<>();

    private final Deque<Unanswered> unanswered = new ArrayDeque<>();
    private final CountSeries lost = new CountSeries();
    private final BiConsumer<FlowKey, FlowCounts> listener;
    private NavigableSet<Long> cursors = new TreeSet<>();
    private long now;
    private long trimmedAt;
    private int trimmedSize;

    /** A flow's totals in a period. */
    record Entry(
            FlowKey key, List<String> policies, FlowCounts counts, long firstSeen, long lastSeen) {}

    private record Unanswered(Row row, long count, long deadline) {}

    /** A recorded flow. */
    private static final class Row {
        private final FlowKey key;
        private final CountSeries series = new CountSeries();
        private List<String> policies = List.of();
        private long firstSeen;
        private long lastSeen;
        private long successes;
        private long packets;

        /**
         * The handshakes in {@link FlowHistory#unanswered}, and how many of them have a response by
         * now.
         */
        private long waiting;

        private long answered;

        /** The overflow flow that has taken this one's counts; otherwise {@code null}. */
        private Row successor;

        Row(FlowKey key, long time) {
            this.key = key;
            this.firstSeen = time;
            this.lastSeen = time;
        }
    }

    /**
     * @param listener receives every increase
     */
    FlowHistory(BiConsumer<FlowKey, FlowCounts> listener) {
        this.listener = listener;
    }

    /**
     * Sets the time of the following additions.
     *
     * @param exactTimes those for which {@link #after} must stay exact
     */
    void advance(long time, Collection<Long> exactTimes) {
        now = time;
        cursors = new TreeSet<>(exactTimes);
    }

    /**
     * Adds a sample.
     *
     * @param key without a domain name and remarks
     * @param cause empty if it is unknown
     */
    void add(FlowKey key, FlowSample.Totals totals, Optional<Cause> cause) {
        Row row = rowFor(key, totals.connections() > 0, cause);
        long answers = totals.lateAnswers() + Math.max(0, -totals.unanswered());
        long inTime = Math.min(answers, row.waiting - row.answered);
        row.answered += inTime;
        if (totals.unanswered() > 0) {
            row.waiting += totals.unanswered();
            unanswered.add(new Unanswered(row, totals.unanswered(), now + ANSWER_TIMEOUT_MILLIS));
        }
        long accepted =
                totals.connections()
                        - totals.refused()
                        - totals.unanswered()
                        + totals.lateAnswers();
        row.successes += accepted;
        row.packets += totals.packets();
        count(
                row,
                new FlowCounts(
                        totals.connections(),
                        totals.refused() - (answers - inTime),
                        totals.packets(),
                        totals.bytes()));
    }

    /** Established connections keep their name, whatever the container resolves later. */
    private Row rowFor(FlowKey key, boolean hasConnections, Optional<Cause> cause) {
        String domain = cause.map(Cause::domain).orElse("");
        FlowRemarks remarks = cause.map(Cause::remarks).orElse(FlowRemarks.NONE);
        Row latest = latestNamed.get(key);
        if (latest == null && !domain.isEmpty()) {
            latest = rows.get(key);
        }
        if (latest != null && !hasConnections) {
            boolean isRenamed = !domain.isEmpty() && !domain.equals(latest.key.domain());
            if (cause.isEmpty() || (isRenamed && remarks.equals(latest.key.remarks()))) {
                return latest;
            }
            domain = isRenamed && !latest.key.domain().isEmpty() ? latest.key.domain() : domain;
        }
        Row row = rows.computeIfAbsent(key.with(domain, remarks), named -> new Row(named, now));
        cause.ifPresent(known -> row.policies = known.policies());
        latestNamed.compute(key, (_, _) -> row.key.equals(key) ? null : row);
        return row;
    }

    private void count(Row row, FlowCounts counts) {
        row.series.add(List.of(new Point(now, counts)), now, cursors);
        row.lastSeen = now;
        listener.accept(row.key, counts);
    }

    void addLost(long packets) {
        if (packets > 0) {
            lost.add(List.of(new Point(now, new FlowCounts(0, 0, packets, 0))), now, cursors);
        }
    }

    /** Counts the handshakes whose time is over as failed. Call it after an interval's samples. */
    void expireHandshakes() {
        while (!unanswered.isEmpty() && unanswered.peek().deadline <= now) {
            Unanswered oldest = unanswered.remove();
            Row row = oldest.row;
            long answered = Math.min(oldest.count, row.answered);
            row.answered -= answered;
            row.waiting -= oldest.count;
            while (row.successor != null) {
                row = row.successor;
            }
            if (oldest.count > answered) {
                count(row, new FlowCounts(0, oldest.count - answered, 0, 0));
            }
        }
    }

    /** Applies the limits if the history has grown, or once a minute. Returns whether it did. */
    boolean trimIfDue() {
        if (rows.size() - trimmedSize < PORTS_PER_PEER / 2
                && now - trimmedAt < TRIM_INTERVAL_MILLIS) {
            return false;
        }
        rows.values().removeIf(row -> now - row.lastSeen >= CountSeries.RETENTION_MILLIS);
        limit(FlowKey::anyPort, PORTS_PER_PEER, FlowKey::anyPort);
        int quota = FLOWS_PER_CLIENT;
        do {
            limit(FlowHistory::client, quota, FlowKey::anyPeer);
            quota /= 2;
        } while (rows.size() > FLOWS_MAX && quota >= FLOWS_PER_CLIENT_MIN);
        for (Row oldest : rows.values().stream().sorted(NEWEST_FIRST).skip(FLOWS_MAX).toList()) {
            rows.remove(oldest.key);
            lost.add(oldest.series.after(Long.MIN_VALUE), now, cursors);
        }
        latestNamed.values().removeIf(row -> !rows.containsKey(row.key));
        trimmedAt = now;
        trimmedSize = rows.size();
        return true;
    }

    /**
     * External clients share one quota at each container, because they can have any number of
     * addresses.
     */
    private static Object client(FlowKey key) {
        return key.source().end().kind() == FlowEnd.Kind.EXTERNAL ? key.anyPeer() : key.source();
    }

    private void limit(
            Function<FlowKey, Object> owner, int quota, UnaryOperator<FlowKey> overflow) {
        Map<Object, List<Row>> owned =
                rows.values().stream()
                        .filter(row -> !row.key.equals(overflow.apply(row.key)))
                        .collect(Collectors.groupingBy(row -> owner.apply(row.key)));
        owned.values().stream()
                .filter(all -> all.size() > quota)
                .flatMap(all -> all.stream().sorted(MOST_USEFUL_FIRST).skip(quota))
                .forEach(row -> fold(row, overflow.apply(row.key)));
    }

    private void fold(Row row, FlowKey overflow) {
        rows.remove(row.key);
        Row sum = rows.computeIfAbsent(overflow, _ -> new Row(overflow, row.firstSeen));
        sum.series.add(row.series.after(Long.MIN_VALUE), now, cursors);
        sum.firstSeen = Math.min(sum.firstSeen, row.firstSeen);
        sum.lastSeen = Math.max(sum.lastSeen, row.lastSeen);
        row.successor = sum;
    }

    /**
     * The flows with traffic after a time. Slightly older ingress denials are included without
     * counts: the client's host may have recorded the same attempts later, as allowed.
     */
    List<Entry> after(long start) {
        long margin = 2 * (CountSeries.resolution(now - start) + ANSWER_TIMEOUT_MILLIS);
        List<Entry> entries = new ArrayList<>();
        for (Row row : rows.values()) {
            List<Point> points = row.lastSeen > start ? row.series.after(start) : List.of();
            FlowCounts counts = CountSeries.sum(points).atLeastZero();
            if (!counts.equals(FlowCounts.ZERO)) {
                long first = row.firstSeen > start ? row.firstSeen : points.getFirst().time();
                entries.add(new Entry(row.key, row.policies, counts, first, row.lastSeen));
            } else if (row.key.verdict() == Verdict.DENIED_AT_INGRESS
                    && row.lastSeen > start - margin) {
                entries.add(new Entry(row.key, row.policies, counts, start, start));
            }
        }
        return entries;
    }

    long lostPacketsAfter(long start) {
        return CountSeries.sum(lost.after(start)).packets();
    }

    /** The ends of all flows. */
    Set<EndRef> ends() {
        return rows.keySet().stream()
                .flatMap(key -> Stream.of(key.own(), key.peer(), key.destination()))
                .collect(Collectors.toSet());
    }
}
