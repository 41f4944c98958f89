package weave.tools.flows;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowCounts;

/** Sums and orders lists of flows. */
final class FlowSums {
    private static final Comparator<Flow> DENIED_THEN_LARGEST =
            Comparator.comparing(Flow::isDenied)
                    .thenComparingLong(flow -> flow.counts().bytes())
                    .reversed();

    private FlowSums() {}

    /**
     * Joins the flows that differ only in counts and policies. Denied flows come first, then the
     * largest.
     */
    static List<Flow> joined(Stream<Flow> flows) {
        Map<Flow, Flow> sums = new LinkedHashMap<>();
        flows.forEach(flow ->
                sums.merge(
                        flow.withCounts(FlowCounts.ZERO, 0, 0).withNames(flow.service(), List.of()),
                        flow,
                        FlowSums::sum));
        return sums.values().stream().sorted(DENIED_THEN_LARGEST).toList();
    }

    private static Flow sum(Flow one, Flow other) {
        return one.withNames(one.service(), policies(one, List.of(other)))
                .withCounts(
                        one.counts().plus(other.counts()),
                        Math.min(one.firstSeen(), other.firstSeen()),
                        Math.max(one.lastSeen(), other.lastSeen()));
    }

    /** The policies of all these flows. */
    static List<String> policies(Flow one, List<Flow> others) {
        return Stream.concat(Stream.of(one), others.stream())
                .flatMap(flow -> flow.policies().stream())
                .distinct()
                .sorted()
                .toList();
    }

    static long connections(List<Flow> flows) {
        return flows.stream().mapToLong(flow -> flow.counts().connections()).sum();
    }

    static List<Flow> first(List<Flow> flows, int limit) {
        return flows.subList(0, Math.min(limit, flows.size()));
    }
}
