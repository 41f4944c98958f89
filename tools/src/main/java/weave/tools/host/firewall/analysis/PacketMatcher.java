package weave.tools.host.firewall.analysis;

import static weave.linux.netlink.NetfilterConstants.NF_INET_POST_ROUTING;
import static weave.linux.netlink.NetfilterConstants.NF_INET_PRE_ROUTING;

import weave.tools.host.firewall.analysis.Match.Side;

/**
 * Evaluates the conditions of rules for one kind of traffic at one hook. Addresses other than
 * loopback, protocols and ports never decide: a container may use any.
 */
record PacketMatcher(Traffic traffic, int hook, String bridge) {
    enum Outcome {
        NEVER,
        SOMETIMES,
        ALWAYS,

        /** The packets may reach a condition that counts or records them. */
        SIDE_EFFECT;

        static Outcome of(boolean holds) {
            return holds ? ALWAYS : NEVER;
        }
    }

    Outcome evaluate(Rule rule) {
        Outcome all = Outcome.ALWAYS;
        for (Match match : rule.matches()) {
            Outcome one = evaluate(match, rule);
            if (one == Outcome.NEVER || one == Outcome.SIDE_EFFECT) {
                return one;
            }
            if (one == Outcome.SOMETIMES) {
                all = one;
            }
        }
        return all;
    }

    private Outcome evaluate(Match match, Rule rule) {
        return switch (match) {
            case Match.Mark mark -> Outcome.of(mark.holdsIfUnmarked());
            case Match.Device device ->
                    isBridge(device.side(), rule)
                            ? Outcome.of(device.holdsFor(bridge))
                            : Outcome.SOMETIMES;
            case Match.Address address -> possibleIf(!isLoopback(address));
            case Match.Kind.LOCAL_DESTINATION -> Outcome.NEVER;
            case Match.Kind.LOCAL_SOURCE -> possibleIf(traffic == Traffic.VXLAN);
            case Match.Kind.TRANSLATED -> possibleIf(traffic != Traffic.CONTAINERS);
            case Match.Kind.AFFINITY, Match.Kind.COUNTER -> Outcome.SIDE_EFFECT;
            case Match.Kind _ -> Outcome.SOMETIMES;
        };
    }

    /** An empty set does not count: its owner may fill it at any moment. */
    private static boolean isLoopback(Match.Address address) {
        return !address.isNegated()
                && !address.spans().isEmpty()
                && address.spans().stream().allMatch(AddressSpan::isLoopback);
    }

    /** Whether the interface on that side is known to be the bridge. */
    private boolean isBridge(Side side, Rule rule) {
        if (traffic == Traffic.VXLAN) {
            return false;
        }
        if (side == Side.SOURCE) {
            return hook != NF_INET_POST_ROUTING;
        }
        // Packets to a backend outside the overlay pass netfilter even if we translate them, but
        // conntrack then does not know the ClusterIP.
        boolean needsClusterIp =
                rule.has(Match.Kind.TRANSLATED) || rule.has(Match.Kind.CONNECTION_TUPLE);
        return hook != NF_INET_PRE_ROUTING && !(traffic == Traffic.SERVICES && needsClusterIp);
    }

    private static Outcome possibleIf(boolean isPossible) {
        return isPossible ? Outcome.SOMETIMES : Outcome.NEVER;
    }
}
