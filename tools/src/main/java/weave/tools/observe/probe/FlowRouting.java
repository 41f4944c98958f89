package weave.tools.observe.probe;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.host.routing.RouteFault;
import weave.tools.host.routing.RouteQuery;
import weave.tools.host.routing.SubnetRouting;
import weave.tools.observe.probe.FlowCapture.Sighting;

/** Asks the kernel how this host routes a flow for which it is the destination or the gateway. */
final class FlowRouting {
    private final HostSnapshot host = HostState.KERNEL.snapshot();
    private final Optional<Link> bridge;
    private final ProbeFlow flow;

    FlowRouting(String bridge, ProbeFlow flow) {
        this.bridge = host.link(bridge);
        this.flow = flow;
    }

    /** The rule or route that discards the request. */
    Optional<RouteFault> ofRequest() {
        RouteQuery request = RouteQuery.to(flow.destination()).from(flow.source());
        return gateway()
                .map(_ -> withPorts(request, flow.firstSourcePort(), flow.port()))
                .flatMap(query ->
                        SubnetRouting.discarding(host, query.arrivingOn(bridge.orElseThrow())));
    }

    /**
     * The rule or route that keeps the reply from the bridge.
     *
     * @param isRequestLost whether it was lost without a known cause
     * @param sightings on this host's links
     */
    Optional<RouteFault> ofReply(
            Destination destination, boolean isRequestLost, List<Sighting> sightings) {
        Optional<Cidr> gateway = gateway();
        boolean isToHost = destination instanceof Destination.Host;
        if (gateway.isEmpty()
                || (!isToHost && Cidr.ofOne(flow.destination()).isWithin(gateway.get()))) {
            return Optional.empty();
        }
        RouteQuery toSource = RouteQuery.to(flow.source());
        RouteQuery reply =
                withPorts(toSource.from(flow.destination()), flow.port(), flow.firstSourcePort());
        Optional<RouteQuery> query =
                isToHost
                        ? Optional.of(reply)
                        : otherLink(sightings, one -> !one.isSent()).map(reply::arrivingOn);
        try (var routing = new SubnetRouting(host, bridge.orElseThrow(), gateway.get())) {
            List<RouteQuery> queries = new ArrayList<>(query.stream().toList());
            // The reverse path filter drops ARP and requests from a source that is routed
            // elsewhere.
            if (isRequestLost) {
                queries.add(toSource.from(gateway.get().address()));
            }
            // A firewall may have marked a reply that has left by another link.
            Optional<Link> exit = otherLink(sightings, Sighting::isSent);
            List<RouteQuery> marked =
                    query
                            .filter(_ -> exit.isPresent())
                            .map(routing::withMarks)
                            .orElse(List.of())
                            .stream()
                            .filter(one -> routing.output(one).equals(exit))
                            .toList();
            return routing.check(queries).or(() -> routing.check(marked));
        }
    }

    /** The bridge's address in the source's subnet. */
    private Optional<Cidr> gateway() {
        return bridge.stream()
                .flatMap(link -> SubnetRouting.gateways(host, link).stream())
                .filter(own -> Cidr.ofOne(flow.source()).isWithin(own))
                .findFirst();
    }

    /** A link outside the overlay on which the reply was seen; the bridge, rather than its port. */
    private Optional<Link> otherLink(List<Sighting> sightings, Predicate<Sighting> direction) {
        int own = bridge.orElseThrow().index();
        return sightings.stream()
                .filter(one -> one.kind() == PacketKind.REPLY && direction.test(one))
                .flatMap(one -> host.link(one.link()).stream())
                .filter(link -> link.index() != own && link.masterIndex() == 0)
                .findFirst();
    }

    private RouteQuery withPorts(RouteQuery query, int from, int to) {
        return switch (flow.protocol()) {
            case TCP -> query.withPorts(RouteQuery.TCP, from, to);
            case UDP -> query.withPorts(RouteQuery.UDP, from, to);
            case ICMP -> query;
        };
    }
}
