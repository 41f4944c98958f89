package weave.tools.host.routing;

import static weave.linux.route.RouteConstants.EXDEV;
import static weave.linux.socket.SocketConstants.AF_INET;
import static weave.linux.socket.SocketConstants.AF_INET6;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.gossip.ipam.Cidr;
import weave.kernel.route.Fib;
import weave.kernel.route.RouteLookup;
import weave.linux.Errno;
import weave.linux.LinuxException;

/**
 * Queries one family's routing in the opening thread's network namespace. The rules and the routes
 * are each read once, when they are first needed. A refusal is a {@link LinuxException}.
 */
final class KernelRouting implements AutoCloseable {
    /** Blackhole, prohibit, and the reverse path filter. */
    private static final Set<Integer> DISCARDED = Set.of(Errno.EINVAL, Errno.EACCES, EXDEV);

    private final Fib fib = new Fib();
    private final Cidr network;
    private final int family;
    private List<RoutingRule> rules;
    private List<FibRoute> routes;

    /**
     * @param network of the destinations that {@link #routes} is needed for
     */
    KernelRouting(Cidr network) {
        this.network = network;
        family = network.isIpv4() ? AF_INET : AF_INET6;
    }

    /** In the kernel's order; empty if it has no policy routing. */
    List<RoutingRule> rules() {
        if (rules == null) {
            rules = fib.rules(family).map(RoutingRule::new).toList();
        }
        return rules;
    }

    /** Those of all tables that overlap the network. It is costly on a router. */
    List<FibRoute> routes() {
        if (routes == null) {
            routes =
                    fib.routes(family)
                            .map(FibRoute::of)
                            .filter(route ->
                                    route.destination().isWithin(network)
                                            || network.isWithin(route.destination()))
                            .toList();
        }
        return routes;
    }

    /** The packet's next hop; empty if the kernel would discard it. */
    Optional<FibRoute> nextHop(RouteQuery query) {
        return lookUp(request(query));
    }

    /** The table's entry from which {@link #nextHop} results. */
    Optional<FibRoute> entry(RouteQuery query) {
        return lookUp(request(query).forEntry());
    }

    private static RouteLookup request(RouteQuery query) {
        RouteLookup lookup = new RouteLookup(query.destination(), query.source()).withTable();
        query.input().ifPresent(link -> lookup.arrivingOn(link.index()));
        return lookup.withFlow(
                query.mark(), query.protocol(), query.sourcePort(), query.destinationPort());
    }

    private Optional<FibRoute> lookUp(RouteLookup lookup) {
        try {
            return fib.lookUp(lookup).map(FibRoute::of);
        } catch (LinuxException refused) {
            if (DISCARDED.contains(refused.errno())) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    @Override
    public void close() {
        fib.close();
    }
}
