package weave.tools.flows;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.Gateways;

/**
 * Removes the extra counts of connections that containers have forwarded, so that at most the
 * client's and one receiver's remain for {@link FlowMerger}.
 *
 * <pre>
 *   client ──▶ gateway   the gateway's port records the real destination, and itself as entered
 *   gateway ──▶ server   the gateway's port records no source address, so it appears as the client
 * </pre>
 *
 * The second kind is recognised by comparing counts: the gateway has received the same connections
 * from the overlay, or the server has received them from external addresses instead.
 */
final class GatewayMerger {
    /** The hosts' periods differ by the time that a query takes. */
    private static final long CLOCK_SLACK_MILLIS = 2_000;

    /** The hosts may count a connection in different periods: one in this many is tolerated. */
    private static final int BOUNDARY_SHARE = 10;

    /** What every port on a connection's path knows of it. */
    private record Target(EndIdentity destination, String protocol, int port) {
        static Target of(Flow flow) {
            return new Target(EndIdentity.of(flow.destination()), flow.protocol(), flow.port());
        }
    }

    /**
     * The hosts' flows without the extra counts.
     *
     * @param received have the gateways of their connections
     */
    record Result(List<Flow> sent, List<Flow> received) {}

    // The flows of one target.
    private final List<Flow> sent = new ArrayList<>();
    private final List<Flow> atServer = new ArrayList<>();
    private final List<Flow> atGateways = new ArrayList<>();

    /** Since when the receiving hosts have reported every flow. */
    private long completeSince = Long.MIN_VALUE;

    private GatewayMerger() {}

    static Result merge(List<HostFlows> hosts) {
        Map<Target, GatewayMerger> targets = new LinkedHashMap<>();
        Function<Flow, GatewayMerger> of =
                flow -> targets.computeIfAbsent(Target.of(flow), _ -> new GatewayMerger());
        for (HostFlows host : hosts) {
            host.outbound().stream()
                    .filter(flow -> !flow.isDenied())
                    .forEach(flow -> of.apply(flow).sent.add(flow));
            long since = host.omitted() + host.lostPackets() > 0 ? Long.MAX_VALUE : host.from();
            host.inbound().forEach(flow -> of.apply(flow).addReceived(flow, since));
        }
        Result result = new Result(new ArrayList<>(), new ArrayList<>());
        targets.forEach((target, one) -> {
            one.removeForwardedFromOverlay();
            List<Flow> received = one.oneViewOfEachSource();
            // An overflow flow may hide what the server has received from a container.
            if (!targets.containsKey(new Target(target.destination, "", Flow.MANY_PORTS))) {
                one.removeForwardedFromOutside(received);
            }
            result.sent.addAll(one.sent);
            result.received.addAll(received);
        });
        return result;
    }

    private void addReceived(Flow flow, long since) {
        (flow.gateways().isEmpty() ? atServer : atGateways).add(flow);
        completeSince = Math.max(completeSince, since);
    }

    private void removeForwardedFromOverlay() {
        for (int i = 0; i < atGateways.size(); i++) {
            Flow entry = atGateways.get(i);
            if (entry.isDenied() || entry.isOverflow() || !entry.gateways().left().isEmpty()) {
                continue;
            }
            FlowEnd gateway = entry.gateways().entered().getFirst();
            EndIdentity identity = EndIdentity.of(gateway);
            if (!take(sent, identity, entry.counts()).isEmpty()) {
                atGateways.set(i, entry.through(Gateways.leaving(gateway)));
                unmask(entry, gateway);
            }
        }
    }

    /** If more has arrived from the gateway than it has sent itself, it masquerades its clients. */
    private void unmask(Flow entry, FlowEnd gateway) {
        EndIdentity identity = EndIdentity.of(gateway);
        List<Flow> own = from(sent, identity);
        List<Flow> views = from(atServer, identity).isEmpty() ? atGateways : atServer;
        if (own.isEmpty()
                || FlowSums.connections(from(views, identity)) > FlowSums.connections(own)) {
            for (Flow share : take(views, identity, entry.counts())) {
                Optional<FlowEnd> seenAs = share.masqueradedAs().or(() -> Optional.of(gateway));
                views.add(share.withEnds(entry.source(), share.destination(), seenAs));
            }
        }
    }

    private static List<Flow> from(List<Flow> flows, EndIdentity source) {
        return flows.stream().filter(flow -> source.is(flow.source()) && !isEmpty(flow)).toList();
    }

    private static boolean isEmpty(Flow flow) {
        return flow.counts().equals(FlowCounts.ZERO);
    }

    private static List<Flow> take(List<Flow> flows, EndIdentity source, FlowCounts counts) {
        return FlowSums.take(flows, flow -> source.is(flow.source()), counts).stream()
                .filter(share -> !isEmpty(share))
                .toList();
    }

    /** The server's counts or else those of one gateway, and all denials. */
    private List<Flow> oneViewOfEachSource() {
        List<Flow> received = new ArrayList<>();
        if (atGateways.isEmpty()) {
            received.addAll(atServer);
            return received;
        }
        Map<EndIdentity, List<Flow>> servers = bySource(atServer);
        bySource(atGateways)
                .forEach((source, entries) -> {
                    List<Flow> allowed = entries.stream().filter(one -> !one.isDenied()).toList();
                    List<Flow> views =
                            Optional.ofNullable(servers.remove(source))
                                    .orElseGet(() -> busiestGateway(allowed));
                    for (Flow view : views) {
                        List<Flow> deciding = view.isDenied() ? List.of() : allowed;
                        received.add(
                                view.through(FlowSums.gateways(allowed))
                                        .withNames("", FlowSums.policies(view, deciding)));
                    }
                    entries.stream().filter(Flow::isDenied).forEach(received::add);
                });
        servers.values().forEach(received::addAll);
        return received;
    }

    private static Map<EndIdentity, List<Flow>> bySource(List<Flow> flows) {
        return groups(flows.stream(), Flow::source);
    }

    private static Map<EndIdentity, List<Flow>> groups(
            Stream<Flow> flows, Function<Flow, FlowEnd> end) {
        return flows.collect(
                Collectors.groupingBy(
                        end.andThen(EndIdentity::of), LinkedHashMap::new, Collectors.toList()));
    }

    private static List<Flow> busiestGateway(List<Flow> entries) {
        Collection<List<Flow>> byGateway =
                groups(entries.stream(), one -> one.gateways().entered().getFirst()).values();
        return byGateway.stream()
                .max(Comparator.comparingLong(FlowSums::connections))
                .orElse(List.of());
    }

    private void removeForwardedFromOutside(List<Flow> received) {
        FlowCounts external = sum(received.stream().filter(GatewayMerger::isExternal).toList());
        if (external.equals(FlowCounts.ZERO)) {
            return;
        }
        Map<EndIdentity, List<Flow>> arrivals = bySource(received);
        List<FlowEnd> gateways = new ArrayList<>();
        bySource(sent)
                .forEach((source, flows) -> {
                    FlowCounts arrived = sum(arrivals.getOrDefault(source, List.of()));
                    if (isComparable(flows) && isForwarded(sum(flows), arrived, external)) {
                        gateways.add(flows.getFirst().source());
                    }
                });
        for (FlowEnd gateway : gateways) {
            EndIdentity source = EndIdentity.of(gateway);
            if (sum(arrivals.getOrDefault(source, List.of())).equals(FlowCounts.ZERO)) {
                sent.removeIf(flow -> source.is(flow.source()));
            } else {
                take(sent, source, external);
            }
        }
        Gateways left = new Gateways(List.of(), gateways);
        received.replaceAll(flow -> isExternal(flow) ? flow.through(left) : flow);
    }

    private static boolean isExternal(Flow flow) {
        return flow.source().kind() == FlowEnd.Kind.EXTERNAL;
    }

    /**
     * Whether the receiver would list these flows under the sender's name, if they were its own.
     */
    private boolean isComparable(List<Flow> flows) {
        return flows.stream()
                .allMatch(flow ->
                        flow.masqueradedAs().isEmpty()
                                && !flow.isOverflow()
                                && flow.firstSeen() + CLOCK_SLACK_MILLIS >= completeSince);
    }

    /** A container with connections of its own must account for exactly the external ones. */
    private static boolean isForwarded(FlowCounts sent, FlowCounts arrived, FlowCounts external) {
        if (!arrived.equals(FlowCounts.ZERO)) {
            return external.connections() > 0
                    && sent.connections() - arrived.connections() == external.connections();
        }
        long slack = external.connections() / BOUNDARY_SHARE;
        return sent.packets() > 0
                && sent.packets() <= 2 * external.packets()
                && sent.connections() <= external.connections() + slack
                && sent.failed() <= external.failed() + slack;
    }

    private static FlowCounts sum(List<Flow> flows) {
        return flows.stream().map(Flow::counts).reduce(FlowCounts.ZERO, FlowCounts::plus);
    }
}
