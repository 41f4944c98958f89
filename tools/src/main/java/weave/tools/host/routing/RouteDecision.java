package weave.tools.host.routing;

import static weave.linux.netlink.RtnetlinkConstants.RT_TABLE_MAIN;
import static weave.linux.route.RouteConstants.RT_TABLE_LOCAL;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.tools.host.monitor.HostSnapshot;

/**
 * The rule and the route that explain the result of a kernel's lookup. Both are empty if the host
 * has no route.
 *
 * @param jump the first {@code goto} rule that the lookup has followed
 * @param route empty if the rule itself discards the packet
 */
record RouteDecision(
        Optional<RoutingRule> jump, Optional<RoutingRule> rule, Optional<FibRoute> route) {
    /** The more specific route comes first, then the lower metric. */
    static final Comparator<FibRoute> PRECEDENCE =
            Comparator.comparingInt((FibRoute route) -> -route.destination().prefixLength())
                    .thenComparingLong(FibRoute::metric);

    /** A failed lookup yields only an error number, so its cause is searched for in the tables. */
    static RouteDecision of(KernelRouting kernel, RouteQuery query) {
        Optional<FibRoute> entry = kernel.entry(query);
        List<FibRoute> candidates = entry.map(List::of).orElseGet(kernel::routes);
        Optional<RoutingRule> jump = Optional.empty();
        long next = 0;
        for (RoutingRule rule : kernel.rules()) {
            if (rule.priority() < next || !rule.matches(query)) {
                continue;
            }
            if (rule.jump().filter(target -> exists(kernel, target)).isPresent()) {
                next = rule.jump().get();
                jump = jump.or(() -> Optional.of(rule));
            }
            Optional<FibRoute> route =
                    candidates.stream()
                            .filter(one -> rule.looksUp(one.table()))
                            .filter(one -> one.covers(query.destination()))
                            .min(PRECEDENCE)
                            .filter(one -> one.type() != RouteType.THROW && !rule.suppresses(one));
            if (route.isPresent() || (rule.discards() && entry.isEmpty())) {
                return new RouteDecision(jump, Optional.of(rule), route);
            }
        }
        return new RouteDecision(jump, Optional.empty(), entry);
    }

    private static boolean exists(KernelRouting kernel, long priority) {
        return kernel.rules().stream().anyMatch(rule -> rule.priority() == priority);
    }

    /** Whether a rule or a route says that the packet is discarded. */
    boolean discards() {
        return route.map(one -> one.type().discards()).orElse(rule.isPresent());
    }

    /** Whether the tables that every lookup should begin with have decided. */
    boolean isByStandardTable() {
        return route.filter(one -> one.table() == RT_TABLE_MAIN || one.table() == RT_TABLE_LOCAL)
                .isPresent();
    }

    /** The rules that have kept the lookup from the main table, in order. */
    List<RoutingRule> divertingRules() {
        return isByStandardTable()
                ? List.of()
                : Stream.concat(jump.stream(), rule.stream()).toList();
    }

    /** The cause as a noun phrase; empty if the host has no route. */
    Optional<String> text(HostSnapshot host) {
        return Stream.concat(
                        divertingRules().stream()
                                .map(one ->
                                        "the rule \"" + one.priority() + ": " + one.text() + "\""),
                        route.stream().map(one -> "the route \"" + one.text(host) + "\""))
                .reduce((first, second) -> first + " and " + second);
    }
}
