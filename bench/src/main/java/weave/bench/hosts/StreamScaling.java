package weave.bench.hosts;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.bench.compare.Figure;
import weave.bench.traffic.SaturatingTcpProbe;
import weave.bench.traffic.TcpProbe;

/** How the TCP throughput of a path in one direction depends on the number of streams. */
final class StreamScaling {
    private static final Pattern PROBE = Pattern.compile("tcp(?:-([0-9]+|max))?(-reverse)?");

    /** Several streams carry at least this much more than a single one that is limited. */
    static final double FLOW_FACTOR = 2;

    /** The same for a step from several streams to more, which may be only twice as many. */
    private static final double STEP_FACTOR = 1.5;

    /** Limited streams keep this part of their rate beside others, even if some share a limit. */
    private static final double KEPT = 0.6;

    private final NavigableMap<Integer, Double> rates = new TreeMap<>();
    private final int saturating;

    /**
     * @param figures of one path
     */
    StreamScaling(List<Figure> figures, boolean isReverse) {
        saturating =
                figures.stream()
                        .filter(one ->
                                !isReverse
                                        && one.metric().equals(SaturatingTcpProbe.STREAMS.name()))
                        .mapToInt(one -> (int) one.spread().median())
                        .findFirst()
                        .orElse(0);
        for (Figure figure : figures) {
            String probe = figure.metric();
            if (isThroughput(probe) && probe.endsWith(TcpProbe.REVERSE) == isReverse) {
                rates.merge(streams(probe), figure.spread().median(), Math::max);
            }
        }
    }

    static boolean isThroughput(String metric) {
        return PROBE.matcher(metric).matches();
    }

    int streams(String probe) {
        Matcher name = PROBE.matcher(probe);
        if (!name.matches() || name.group(1) == null) {
            return 1;
        }
        return name.group(1).equals("max") ? saturating : Integer.parseInt(name.group(1));
    }

    /** The fastest measurement with more streams, by their number. */
    Optional<Map.Entry<Integer, Double>> fastestAbove(int streams) {
        return rates.tailMap(streams, false).entrySet().stream().max(Map.Entry.comparingByValue());
    }

    /** Whether more streams carry much more, or would as far as the measurements show. */
    boolean risesAbove(int streams) {
        double rate = rates.getOrDefault(streams, 0.0);
        if (streams < rates.lastKey()) {
            double factor = streams == 1 ? FLOW_FACTOR : STEP_FACTOR;
            return fastestAbove(streams).orElseThrow().getValue() >= rate * factor;
        }
        if (saturating > 0 && streams >= saturating) {
            return saturating == TcpProbe.STREAMS_MAX && keepsRatePerStream(streams).orElse(true);
        }
        return keepsRatePerStream(streams).orElse(false);
    }

    /** Compared with the fewest streams; empty if those are too many to tell. */
    private Optional<Boolean> keepsRatePerStream(int streams) {
        Map.Entry<Integer, Double> fewest = rates.firstEntry();
        return fewest.getKey() * FLOW_FACTOR > streams
                ? Optional.empty()
                : Optional.of(
                        rates.get(streams) / streams >= KEPT * fewest.getValue() / fewest.getKey());
    }

    /** Whether even the most streams met only the limit per flow, and tcp-max has not run. */
    boolean needsMoreStreams() {
        return saturating == 0 && risesAbove(rates.lastKey());
    }

    /** Whether the measurements can tell a limit per flow from a total one. */
    boolean isKnown() {
        return saturating > 0 || rates.lastKey() >= rates.firstKey() * FLOW_FACTOR;
    }
}
