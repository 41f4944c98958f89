package weave.tools.flows;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.Gateways;

/** Sums and orders lists of flows. */
final class FlowSums {
    private static final Comparator<Flow> DENIED_THEN_LARGEST =
            Comparator.comparing(Flow::isDenied)
                    .thenComparing(Flow::wouldBeDenied)
                    .thenComparingLong(flow -> flow.counts().bytes())
                    .reversed();

    private FlowSums() {}

    /**
     * Joins the flows that differ only in counts and policies. Denied flows come first, then those
     * that would be, then the largest.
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

    static Gateways gateways(List<Flow> flows) {
        return flows.stream().map(Flow::gateways).reduce(Gateways.NONE, Gateways::plus);
    }

    /**
     * Subtracts counts from the matching flows of a list.
     *
     * @return what was taken from each
     */
    static List<Flow> take(List<Flow> flows, Predicate<Flow> matching, FlowCounts counts) {
        List<Flow> shares = new ArrayList<>();
        FlowCounts left = counts;
        for (int i = 0; i < flows.size(); i++) {
            Flow flow = flows.get(i);
            if (!matching.test(flow)) {
                continue;
            }
            FlowCounts rest = flow.counts().minus(left).atLeastZero();
            // Two ports count slightly different packets, which must not leave a flow behind.
            if (rest.connections() == 0 && rest.bytes() < flow.counts().bytes() / 2) {
                rest = FlowCounts.ZERO;
            }
            FlowCounts share = flow.counts().minus(rest);
            left = left.minus(share).atLeastZero();
            flows.set(i, flow.withCounts(rest, flow.firstSeen(), flow.lastSeen()));
            shares.add(flow.withCounts(share, flow.firstSeen(), flow.lastSeen()));
        }
        return shares;
    }

    static long connections(List<Flow> flows) {
        return flows.stream().mapToLong(flow -> flow.counts().connections()).sum();
    }

    static List<Flow> first(List<Flow> flows, int limit) {
        return flows.subList(0, Math.min(limit, flows.size()));
    }
}
