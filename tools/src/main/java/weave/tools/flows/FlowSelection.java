package weave.tools.flows;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.DomainPattern;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowQuery;
import weave.tools.policy.file.PolicyNamespaces;

/**
 * Filters and groups one host's flows for a query. Verdicts are filtered after the merge, which
 * needs both kinds.
 */
final class FlowSelection {
    private final FlowQuery query;
    private final Predicate<FlowEnd> isSource;
    private final Predicate<FlowEnd> isDestination;
    private final DomainPattern toDomain;

    FlowSelection(FlowQuery query) {
        this.query = query;
        this.isSource = matcher(query.from());
        this.isDestination = matcher(query.to());
        this.toDomain = DomainPattern.of(query.to());
    }

    private static Predicate<FlowEnd> matcher(String text) {
        if (text.isEmpty()) {
            return _ -> true;
        }
        Optional<AddressPrefix> range = AddressPrefix.parse(text);
        if (range.isPresent()) {
            return end ->
                    end.addresses().stream()
                            .flatMap(one -> AddressPrefix.parse(one).stream())
                            .anyMatch(range.get()::contains);
        }
        return end ->
                List.of(end.name(), end.displayName(), end.workload(), end.workloadName())
                                .contains(text)
                        || end.kind() == FlowEnd.Kind.CONTAINER
                                && text.equals(PolicyNamespaces.DEFAULT + "/" + end.name());
    }

    /**
     * The response to the query.
     *
     * @param limit of each list
     */
    HostFlows apply(HostFlows all, int limit) {
        List<Flow> outbound = select(all.outbound(), this::hasEnds);
        List<Flow> inbound = select(all.inbound(), this::hasEnds);
        // A destination knows neither the service that was addressed nor a masqueraded source.
        Set<FlowEnd> denying =
                all.inbound().stream()
                        .filter(flow -> flow.isDenied() || flow.wouldBeDenied())
                        .map(Flow::destination)
                        .collect(Collectors.toSet());
        List<Flow> context =
                select(
                        all.inbound(),
                        flow -> denying.contains(flow.destination()) && !hasEnds(flow));
        long omitted =
                Stream.concat(outbound.stream().skip(limit), inbound.stream().skip(limit))
                        .filter(this::hasVerdict)
                        .count();
        return new HostFlows(
                all.from(),
                all.to(),
                FlowSums.first(outbound, limit),
                FlowSums.first(inbound, limit),
                FlowSums.first(context, limit),
                omitted,
                all.lostPackets());
    }

    private List<Flow> select(List<Flow> flows, Predicate<Flow> isWanted) {
        return FlowSums.joined(
                flows.stream()
                        .filter(flow -> hasPort(flow) || flow.isOverflow())
                        .filter(isWanted)
                        .map(flow ->
                                flow.withEnds(
                                                grouped(flow.source()),
                                                destination(flow),
                                                flow.masqueradedAs().map(this::grouped))
                                        .withGateways(flow.gateways().map(this::grouped))));
    }

    /** The filters that apply to merged flows. */
    boolean includes(Flow merged) {
        return hasVerdict(merged) && hasPort(merged);
    }

    private boolean hasVerdict(Flow flow) {
        return flow.isDenied() || !query.isDenied();
    }

    private boolean hasPort(Flow flow) {
        return query.port() == 0 || flow.port() == query.port();
    }

    private boolean hasEnds(Flow flow) {
        return isSource.test(flow.source())
                && (isDestination.test(flow.destination())
                        || !flow.domain().isEmpty() && toDomain.matches(flow.domain())
                        || flow.service().equals(query.to())
                        || flow.service().endsWith("/" + query.to()))
                && flow.participants().anyMatch(this::isInNamespace);
    }

    /** Policies see all containers outside Kubernetes in the namespace {@code default}. */
    private boolean isInNamespace(FlowEnd end) {
        String namespace = query.namespace();
        return namespace.isEmpty()
                || end.group().equals(namespace)
                || end.kind() == FlowEnd.Kind.CONTAINER
                        && namespace.equals(PolicyNamespaces.DEFAULT);
    }

    /** The service map draws a domain name like a workload, which expands to its addresses. */
    private FlowEnd destination(Flow flow) {
        if (flow.domain().isEmpty() || !query.isByWorkload()) {
            return grouped(flow.destination());
        }
        return query.expanded().contains(flow.domain())
                ? single(flow.destination())
                : flow.destination().asWorkload();
    }

    private FlowEnd grouped(FlowEnd end) {
        return query.isByWorkload() && !query.expanded().contains(end.workloadName())
                ? end.asWorkload()
                : single(end);
    }

    /** An end with its details only if the query wants them. */
    FlowEnd single(FlowEnd end) {
        return query.hasDetails() ? end : end.withoutDetails();
    }
}
