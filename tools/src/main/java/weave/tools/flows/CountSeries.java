package weave.tools.flows;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowQuery;

/**
 * Counts over the last hour, in about 35 packed points: the older they are, the longer the periods
 * that they sum. Times are monotonic milliseconds; a point has that of its latest addition.
 */
final class CountSeries {
    static final long RETENTION_MILLIS = FlowQuery.SINCE_SECONDS_MAX * 1000L;

    private static final int PAYLOAD_BITS = 7;
    private static final int MORE = 1 << PAYLOAD_BITS;

    /** Five variable-length numbers of up to ten bytes. */
    private static final int POINT_BYTES_MAX = 50;

    private byte[] packed = {};

    /** The counts of the period that ends at a time. */
    record Point(long time, FlowCounts counts) {}

    /** The length of the periods at an age. */
    static long resolution(long ageMillis) {
        if (ageMillis <= 70_000) {
            return 5_000;
        }
        return ageMillis <= 660_000 ? 60_000 : 300_000;
    }

    /**
     * Adds points of any time.
     *
     * @param cursors times across which no points are merged, so that {@link #after} is exact for
     *     them
     */
    void add(List<Point> added, long now, NavigableSet<Long> cursors) {
        List<Point> all = after(now - RETENTION_MILLIS);
        all.addAll(added);
        all.sort(Comparator.comparingLong(Point::time));
        List<Point> merged = new ArrayList<>(all.size());
        for (Point point : all) {
            if (!merged.isEmpty() && isOnePeriod(merged.getLast().time, point.time, now, cursors)) {
                merged.add(new Point(point.time, merged.removeLast().counts.plus(point.counts)));
            } else {
                merged.add(point);
            }
        }
        pack(merged);
    }

    private static boolean isOnePeriod(
            long earlier, long later, long now, NavigableSet<Long> cursors) {
        long length = resolution(now - later);
        return Math.floorDiv(earlier, length) == Math.floorDiv(later, length)
                && cursors.subSet(earlier, later).isEmpty();
    }

    /** The points that are later than a time, oldest first. */
    List<Point> after(long start) {
        List<Point> points = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(packed);
        long time = 0;
        while (in.hasRemaining()) {
            time += get(in);
            FlowCounts counts = new FlowCounts(get(in), get(in), get(in), get(in));
            if (time > start) {
                points.add(new Point(time, counts));
            }
        }
        return points;
    }

    static FlowCounts sum(List<Point> points) {
        return points.stream().map(Point::counts).reduce(FlowCounts.ZERO, FlowCounts::plus);
    }

    private void pack(List<Point> points) {
        ByteBuffer out = ByteBuffer.allocate(points.size() * POINT_BYTES_MAX);
        long time = 0;
        for (Point point : points) {
            put(out, point.time - time);
            put(out, point.counts.connections());
            put(out, point.counts.failed());
            put(out, point.counts.packets());
            put(out, point.counts.bytes());
            time = point.time;
        }
        packed = Arrays.copyOf(out.array(), out.position());
    }

    private static void put(ByteBuffer out, long number) {
        long rest = number;
        while (rest >>> PAYLOAD_BITS != 0) {
            out.put((byte) (rest | MORE));
            rest >>>= PAYLOAD_BITS;
        }
        out.put((byte) rest);
    }

    private static long get(ByteBuffer in) {
        long number = 0;
        int shift = 0;
        byte next;
        do {
            next = in.get();
            number |= (next & (MORE - 1L)) << shift;
            shift += PAYLOAD_BITS;
        } while (next < 0);
        return number;
    }
}
