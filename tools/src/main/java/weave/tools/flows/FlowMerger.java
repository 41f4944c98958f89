package weave.tools.flows;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.Gateways;

/**
 * Merges the hosts' flows so that each connection counts once. Both ends of a connection count it.
 * The client's port knows the service and the attempts that never arrived, so its counts are used,
 * unless the server's port has denied connections or has seen more.
 */
final class FlowMerger {
    private final Map<Edge, Views> edges = new LinkedHashMap<>();

    /** The overflow edges of all pairs with an ingress denial on any port. */
    private final Set<Edge> denyingPairs = new HashSet<>();

    private final boolean trustsClients;

    /** What both ends know of a flow. */
    private record Edge(EndIdentity source, EndIdentity destination, String protocol, int port) {
        static Edge of(FlowEnd source, Flow flow) {
            return new Edge(
                    EndIdentity.of(source),
                    EndIdentity.of(flow.destination()),
                    flow.protocol(),
                    flow.port());
        }

        static Edge overflow(EndIdentity source, EndIdentity destination) {
            return new Edge(source, destination, "", Flow.MANY_PORTS);
        }

        Edge anyPort() {
            return overflow(source, destination);
        }
    }

    /**
     * The flows of an edge that have left the client's port, and those that have reached the
     * server's.
     */
    private record Views(List<Flow> sent, List<Flow> received) {
        static final Views NONE = new Views(List.of(), List.of());

        boolean hasDenial() {
            return received.stream().anyMatch(Flow::isDenied);
        }
    }

    private FlowMerger(boolean trustsClients) {
        this.trustsClients = trustsClients;
    }

    /**
     * Merges responses.
     *
     * @param trustsClients whether to ignore a server's surplus of containers' connections. In
     *     short consecutive periods it would count twice, as the hosts' periods do not end at the
     *     same instant
     */
    static List<Flow> merge(List<HostFlows> hosts, boolean trustsClients) {
        FlowMerger merger = new FlowMerger(trustsClients);
        List<Flow> outbound = hosts.stream().flatMap(host -> host.outbound().stream()).toList();
        GatewayMerger.Result views = GatewayMerger.merge(hosts);
        Map<Edge, List<Flow>> context =
                hosts.stream()
                        .flatMap(host -> host.context().stream())
                        .collect(Collectors.groupingBy(flow -> Edge.of(flow.source(), flow)));
        views.received().forEach(merger::addReceived);
        views.sent().forEach(flow -> merger.addSent(flow, context));
        Stream<Flow> merged =
                merger.edges.entrySet().stream()
                        .flatMap(edge -> merger.choose(edge.getKey(), edge.getValue()));
        return FlowSums.joined(
                Stream.concat(outbound.stream().filter(Flow::isDenied), merged)
                        .filter(flow -> !flow.counts().equals(FlowCounts.ZERO)));
    }

    private Views viewsOf(Flow flow) {
        return edges.computeIfAbsent(
                Edge.of(flow.source(), flow),
                _ -> new Views(new ArrayList<>(1), new ArrayList<>(1)));
    }

    private Views at(Edge edge) {
        return edges.getOrDefault(edge, Views.NONE);
    }

    private void addReceived(Flow flow) {
        viewsOf(flow).received.add(flow);
        if (flow.isDenied()) {
            denyingPairs.add(Edge.of(flow.source(), flow).anyPort());
        }
    }

    private void addSent(Flow flow, Map<Edge, List<Flow>> context) {
        Edge arrival = Edge.of(flow.masqueradedAs().orElse(flow.source()), flow);
        boolean isFiltered = at(arrival).received.isEmpty();
        List<Flow> received =
                isFiltered ? context.getOrDefault(arrival, List.of()) : at(arrival).received;
        if (flow.masqueradedAs().isPresent() && !received.isEmpty()) {
            Flow sent =
                    flow.withEnds(
                            flow.source(),
                            flow.destination(),
                            Optional.of(masqueradingHost(received)));
            viewsOf(sent).sent.add(sent);
            unmask(sent, received).forEach(this::addReceived);
        } else {
            viewsOf(flow).sent.add(flow);
            if (isFiltered) {
                received.forEach(this::addReceived);
            }
        }
    }

    /** With all addresses that the server has seen: a dual-stack host has one in each family. */
    private static FlowEnd masqueradingHost(List<Flow> received) {
        FlowEnd first = received.getFirst().source();
        List<String> addresses =
                received.stream()
                        .flatMap(flow -> flow.source().addresses().stream())
                        .distinct()
                        .toList();
        return addresses.equals(first.addresses())
                ? first
                : FlowEnd.of(first.kind(), first.name(), addresses);
    }

    /**
     * Takes a masqueraded flow's share out of what the server has counted for the client's host.
     */
    private static List<Flow> unmask(Flow sent, List<Flow> fromHost) {
        return FlowSums.take(fromHost, _ -> true, sent.counts()).stream()
                .map(share ->
                        share.withEnds(sent.source(), share.destination(), sent.masqueradedAs()))
                .toList();
    }

    private Stream<Flow> choose(Edge edge, Views views) {
        if (isDeniedAtServer(edge, views)
                || isAuditedOnlyAtServer(views)
                || hasServerSeenMore(edge, views)) {
            String service = views.sent.isEmpty() ? "" : views.sent.getFirst().service();
            String domain = views.sent.isEmpty() ? "" : views.sent.getFirst().domain();
            return views.received.stream()
                    .map(flow ->
                            flow.withNames(
                                    service,
                                    FlowSums.policies(
                                            flow, flow.isDenied() ? List.of() : views.sent)))
                    .map(flow -> withAudit(flow.withDomain(domain), views.sent));
        }
        // Only the receivers know the gateways, and whether one of them has masqueraded.
        Gateways gateways = FlowSums.gateways(views.received);
        Optional<FlowEnd> seenAs =
                views.received.stream()
                        .flatMap(flow -> flow.masqueradedAs().stream())
                        .filter(FlowEnd::isContainer)
                        .findFirst();
        return views.sent.stream()
                .map(flow ->
                        seenAs.isEmpty()
                                ? flow
                                : flow.withEnds(flow.source(), flow.destination(), seenAs))
                .map(flow -> flow.through(gateways))
                .map(flow -> withAudit(flow, views.received))
                .map(flow ->
                        flow.withNames(flow.service(), FlowSums.policies(flow, views.received)));
    }

    /** Only the server's counts then tell which connections its audit would deny. */
    private static boolean isAuditedOnlyAtServer(Views views) {
        return views.received.stream().anyMatch(Flow::wouldBeDenied)
                && views.sent.stream().noneMatch(Flow::wouldBeDenied);
    }

    /** Adds what the audit at the other end says of the same connections. */
    private static Flow withAudit(Flow flow, List<Flow> atOtherEnd) {
        return atOtherEnd.stream()
                .filter(other -> other.wouldBeDenied() && !flow.wouldBeDenied() && !flow.isDenied())
                .filter(other ->
                        other.masqueradedAs().isPresent() == flow.masqueradedAs().isPresent())
                .findFirst()
                .map(other -> flow.withRemarks(other.remarks()))
                .orElse(flow);
    }

    /**
     * The two ends may have summed different ports of a scan, so one of them must count all ports.
     */
    private boolean isDeniedAtServer(Edge edge, Views views) {
        return views.hasDenial()
                || denyingPairs.contains(edge.anyPort()) && edges.containsKey(edge.anyPort());
    }

    private boolean hasServerSeenMore(Edge edge, Views views) {
        if (views.received.isEmpty()
                || trustsClients && views.received.getFirst().source().isContainer()
                || isInClientOverflow(edge)) {
            return false;
        }
        return views.sent.isEmpty()
                || FlowSums.connections(views.received) > FlowSums.connections(views.sent)
                        && views.sent.stream().map(Flow::service).distinct().count() == 1
                        && views.sent.stream().map(Flow::domain).distinct().count() == 1;
    }

    private boolean isInClientOverflow(Edge edge) {
        return !at(edge.anyPort()).sent.isEmpty()
                || !at(Edge.overflow(edge.source, EndIdentity.OVERFLOW)).sent.isEmpty();
    }
}
