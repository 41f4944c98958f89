package weave.tools.host.routing;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.tools.host.monitor.HostSnapshot;

/**
 * Checks that the host routes a subnet of containers to their bridge. The kernel's lookup decides;
 * routes are listed only to explain a fault. An instance shows one moment of the opening thread's
 * network namespace, and throws a {@link weave.linux.LinuxException} if the kernel refuses.
 */
public final class SubnetRouting implements AutoCloseable {
    private static final int CAUSES_MAX = 3;

    private final HostSnapshot host;
    private final Link bridge;
    private final Cidr subnet;
    private final KernelRouting kernel;

    public SubnetRouting(HostSnapshot host, Link bridge, Cidr subnet) {
        this.host = host;
        this.bridge = bridge;
        this.subnet = subnet.network();
        kernel = new KernelRouting(this.subnet);
    }

    /**
     * The bridge's addresses that have a subnet. None while it is down, or in a VRF, whose table
     * these lookups do not use.
     */
    public static List<Cidr> gateways(HostSnapshot host, Link bridge) {
        return host.addressesOf(bridge).stream()
                .filter(own -> bridge.isUp() && bridge.masterIndex() == 0)
                .filter(own -> !own.address().isLinkLocalAddress())
                .filter(own -> own.prefixLength() < Cidr.ofOne(own.address()).prefixLength() - 1)
                .map(own -> new Cidr(own.address(), own.prefixLength()))
                .toList();
    }

    /** Addresses at both ends of the subnet, and of each part of it that a rule selects. */
    public List<InetAddress> samples() {
        Set<InetAddress> own =
                host.addresses().stream().map(LinkAddress::address).collect(Collectors.toSet());
        return Stream.concat(Stream.of(subnet), kernel.rules().stream().map(RoutingRule::to))
                .filter(part -> part.isWithin(subnet))
                .flatMap(part -> Stream.of(end(part, false), end(part, true)))
                .filter(address -> !own.contains(address))
                .distinct()
                .toList();
    }

    /** The first or last address of a network that a container can have. */
    private static InetAddress end(Cidr network, boolean isLast) {
        byte[] bytes = network.network().address().getAddress();
        int bits = bytes.length * Byte.SIZE;
        for (int bit = network.prefixLength(); bit < bits; bit++) {
            if (isLast != (bit == bits - 1)) {
                bytes[bit / Byte.SIZE] |= (byte) (0x80 >> (bit % Byte.SIZE));
            }
        }
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException wrongLength) {
            throw new IllegalArgumentException(wrongLength);
        }
    }

    /** Whether all packets to one address take the same route. */
    public boolean routesByDestinationOnly() {
        return kernel.rules().stream().allMatch(RoutingRule::selectsByDestinationOnly);
    }

    /** The link by which the host sends or forwards a packet. */
    public Optional<Link> output(RouteQuery query) {
        return kernel.nextHop(query)
                .filter(hop -> hop.type() == RouteType.UNICAST)
                .flatMap(hop -> host.link(hop.link()));
    }

    /** The packet with each firewall mark that a rule tests. */
    public List<RouteQuery> withMarks(RouteQuery query) {
        return kernel.rules().stream().map(rule -> query.withMark(rule.mark())).distinct().toList();
    }

    /**
     * @param queries of packets to addresses in the subnet
     * @return empty if all of them go to the bridge
     */
    public Optional<RouteFault> check(Collection<RouteQuery> queries) {
        Set<InetAddress> affected = new LinkedHashSet<>();
        Set<RouteDecision> decisions = new LinkedHashSet<>();
        for (RouteQuery query : queries) {
            fault(query)
                    .ifPresent(decision -> {
                        affected.add(query.destination());
                        decisions.add(decision);
                    });
        }
        if (affected.isEmpty()) {
            return Optional.empty();
        }
        String cause =
                decisions.stream()
                        .map(one -> one.text(host).orElse("the lack of a route"))
                        .distinct()
                        .limit(CAUSES_MAX)
                        .collect(Collectors.joining(", and "));
        String remedy = new RouteRemedy(kernel, host, bridge, subnet).of(affected, decisions);
        return Optional.of(new RouteFault(new ArrayList<>(affected), cause, remedy));
    }

    private Optional<RouteDecision> fault(RouteQuery query) {
        Optional<FibRoute> hop = kernel.nextHop(query);
        if (hop.filter(one -> one.leadsTo(bridge.index())).isPresent()) {
            return Optional.empty();
        }
        RouteDecision decision = RouteDecision.of(kernel, query);
        // A lookup also fails for reasons other than routes, such as the reverse path filter.
        boolean isInnocent =
                decision.route().filter(one -> one.isProperFor(bridge.index())).isPresent();
        return Optional.of(decision).filter(_ -> !isInnocent);
    }

    /** The rule or route that discards a packet to any destination. */
    public static Optional<RouteFault> discarding(HostSnapshot host, RouteQuery query) {
        Cidr destination = Cidr.ofOne(query.destination());
        try (KernelRouting kernel = new KernelRouting(destination)) {
            RouteDecision decision = RouteDecision.of(kernel, query);
            if (!decision.discards()) {
                return Optional.empty();
            }
            RoutingRule rule = decision.rule().orElseThrow();
            String command =
                    decision.route()
                            .map(route -> "route del " + route.text(host))
                            .orElse("rule del pref " + rule.priority() + " " + rule.text());
            return Optional.of(
                    new RouteFault(
                            List.of(query.destination()),
                            decision.text(host).orElseThrow(),
                            "if that is not intended, run "
                                    + RouteRemedy.ip(destination)
                                    + command));
        }
    }

    @Override
    public void close() {
        kernel.close();
    }
}
