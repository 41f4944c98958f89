package weave.tools.host.routing;

import static weave.linux.netlink.RtnetlinkConstants.RT_TABLE_MAIN;
import static weave.linux.route.RouteConstants.RT_TABLE_LOCAL;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.support.ShellWord;

/**
 * Writes the commands that route a subnet to its bridge again. They repair the main table, and send
 * lookups there before the first rule that diverts them, so earlier rules keep their effect.
 */
record RouteRemedy(KernelRouting kernel, HostSnapshot host, Link bridge, Cidr subnet) {
    /** The metric of the route that the kernel adds with an IPv6 address. */
    private static final int IPV6_METRIC = 256;

    static String ip(Cidr network) {
        return network.isIpv4() ? "ip " : "ip -6 ";
    }

    /**
     * @param affected the destinations of the decisions
     */
    String of(Collection<InetAddress> affected, Collection<RouteDecision> decisions) {
        Optional<FibRoute> own =
                kernel.routes().stream()
                        .filter(route -> route.table() == RT_TABLE_MAIN)
                        .filter(route -> route.leadsTo(bridge.index()))
                        .filter(route -> route.destination().equals(subnet))
                        .min(RouteDecision.PRECEDENCE);
        List<String> commands = new ArrayList<>();
        String overlap = "";
        for (FibRoute rival : rivals(own)) {
            List<InetAddress> covered = affected.stream().filter(rival::covers).toList();
            if (covered.isEmpty()) {
                continue;
            }
            if (rival.isConnected() && rival.type() == RouteType.UNICAST) {
                // Deleting it would cut the host off from one of its own networks.
                overlap = "renumber that network or the containers; until then, ";
                covered.forEach(one -> commands.add("route replace " + toBridge(Cidr.ofOne(one))));
            } else {
                commands.add("route del " + rival.text(host));
            }
        }
        if (own.isEmpty()) {
            commands.add("route replace " + toBridge(subnet));
        }
        commands.addAll(rules(decisions, own.isPresent()));
        List<String> lines = commands.stream().distinct().map(one -> ip(subnet) + one).toList();
        return lines.isEmpty()
                ? "change or remove that"
                : overlap + "run " + String.join(" && ", lines);
    }

    private String toBridge(Cidr network) {
        return network
                + " dev "
                + ShellWord.of(bridge.name())
                + (subnet.isIpv4() ? "" : " metric " + IPV6_METRIC);
    }

    /** The routes of the standard tables that take precedence over the bridge's. */
    private List<FibRoute> rivals(Optional<FibRoute> own) {
        return kernel.routes().stream()
                .filter(route -> !route.isProperFor(bridge.index()))
                .filter(route ->
                        route.table() == RT_TABLE_LOCAL
                                || (route.table() == RT_TABLE_MAIN && precedes(route, own)))
                .toList();
    }

    private boolean precedes(FibRoute route, Optional<FibRoute> own) {
        return route.destination().isWithin(subnet)
                && own.map(it -> RouteDecision.PRECEDENCE.compare(route, it) <= 0).orElse(true);
    }

    private List<String> rules(Collection<RouteDecision> decisions, boolean hasRoute) {
        List<RoutingRule> diverting =
                decisions.stream()
                        .flatMap(one -> one.divertingRules().stream().limit(1))
                        .distinct()
                        .toList();
        // Without a rule to name, the lookup has passed by a main table that has the route.
        boolean isUnexplained =
                hasRoute
                        && decisions.stream()
                                .anyMatch(one ->
                                        !one.isByStandardTable() && one.divertingRules().isEmpty());
        if (diverting.isEmpty() && !isUnexplained) {
            return List.of();
        }
        long first = diverting.stream().mapToLong(RoutingRule::priority).min().orElse(1);
        long priority = isUnexplained ? 0 : Math.max(0, first - 1);
        // The bridge's own address must stay local where that table's rule was moved, as for VRFs.
        boolean isLocalFirst = hasRule(0, priority, "from all lookup local");
        List<String> commands = new ArrayList<>();
        (isLocalFirst ? Stream.of("main") : Stream.of("local", "main"))
                .map(table -> "to " + subnet + " lookup " + table)
                .filter(rule -> !hasRule(priority, priority, "from all " + rule))
                .forEach(rule -> commands.add("rule add pref " + priority + " " + rule));
        // No priority precedes 0, but rules of equal priority apply in the order of their addition.
        for (RoutingRule rule : diverting) {
            if (rule.priority() == 0) {
                commands.add("rule del pref 0 " + rule.text());
                commands.add("rule add pref 0 " + rule.text());
            }
        }
        return commands;
    }

    private boolean hasRule(long firstPriority, long lastPriority, String text) {
        return kernel.rules().stream()
                .filter(rule -> firstPriority <= rule.priority() && rule.priority() <= lastPriority)
                .anyMatch(rule -> rule.text().equals(text));
    }
}
