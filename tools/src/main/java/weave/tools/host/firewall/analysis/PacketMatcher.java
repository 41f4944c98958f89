package weave.tools.host.firewall.analysis;

import static weave.linux.netlink.NetfilterConstants.NF_INET_POST_ROUTING;
import static weave.linux.netlink.NetfilterConstants.NF_INET_PRE_ROUTING;

import java.util.function.IntSupplier;
import weave.core.fastdp.EspKernel;
import weave.tools.host.firewall.rules.AddressSpan;
import weave.tools.host.firewall.rules.Match;
import weave.tools.host.firewall.rules.Match.Side;
import weave.tools.host.firewall.rules.Rule;
import weave.tools.host.firewall.rules.Target;

/**
 * Evaluates the conditions of rules for one kind of traffic at one hook. Protocols and ports never
 * decide, and addresses only narrow a rule: a container may use any.
 */
final class PacketMatcher {
    /** The default of kubelet's {@code --iptables-drop-bit}. */
    private static final int KUBELET_DROP_MARK = 1 << 15;

    private final Traffic traffic;
    private final int hook;
    private final HostFacts host;
    private final RuleTable table;
    private final IntSupplier arrivingMarks;
    private final AddressSet local;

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

    /**
     * @param region outside of which the rule does nothing
     * @param isForHost whether the rule requires a loopback address or one of the host's
     */
    record Evaluation(Outcome outcome, Region region, boolean isForHost) {}

    /**
     * @param arrivingMarks the bits that may be set in a frame's mark before any rule sees it
     */
    PacketMatcher(
            Traffic traffic, int hook, HostFacts host, RuleTable table, IntSupplier arrivingMarks) {
        this.traffic = traffic;
        this.hook = hook;
        this.host = host;
        this.table = table;
        this.arrivingMarks = arrivingMarks;
        local = host.local(table.isIpv6());
    }

    Evaluation evaluate(Rule rule) {
        Outcome all = Outcome.ALWAYS;
        Region region = Region.ALL;
        boolean isForHost = false;
        for (Match match : rule.matches()) {
            region = region.intersect(regionOf(match));
            isForHost |= isForHost(match);
            Outcome one = region.isEmpty() ? Outcome.NEVER : evaluate(match, rule);
            if (one == Outcome.NEVER || one == Outcome.SIDE_EFFECT) {
                return new Evaluation(one, region, isForHost);
            }
            if (one == Outcome.SOMETIMES) {
                all = one;
            }
        }
        return new Evaluation(all, region, isForHost);
    }

    private Region regionOf(Match match) {
        return switch (match) {
            case Match.Address address -> {
                boolean isAll = address.spans().stream().anyMatch(AddressSpan::isAll);
                AddressSet named = isAll ? AddressSet.ALL : AddressSet.of(address.spans());
                yield Region.of(address.side(), address.isNegated() ? named.complement() : named);
            }
            case Match.Kind.LOCAL_SOURCE -> Region.of(Side.SOURCE, local);
            case Match.Kind.LOCAL_DESTINATION -> Region.of(Side.DESTINATION, local);
            default -> Region.ALL;
        };
    }

    private Outcome evaluate(Match match, Rule rule) {
        boolean isVxlan = traffic == Traffic.VXLAN;
        return switch (match) {
            case Match.Mark mark -> evaluate(mark, possibleMarks(rule));
            case Match.Device device -> isVxlan ? Outcome.SOMETIMES : onBridge(device, rule);
            case Match.Address address -> possibleIf(!isVxlan || !isLoopback(address));
            case Match.Kind.LOCAL_DESTINATION -> possibleIf(!isVxlan);
            case Match.Kind.LOCAL_SOCKET -> possibleIf(isVxlan);
            case Match.Kind.OTHER_FAMILY -> Outcome.NEVER;
            case Match.Kind.TRANSLATED -> possibleIf(traffic != Traffic.CONTAINERS);
            case Match.Kind.AFFINITY, Match.Kind.COUNTER -> Outcome.SIDE_EFFECT;
            case Match.Kind.STATEMENT, Match.Kind.UNKNOWN -> Outcome.SIDE_EFFECT;
            case Match.Kind _, Match.Comparison _ -> Outcome.SOMETIMES;
        };
    }

    /**
     * A rule that marks the traffic is an obstacle itself, so only inherited marks count. VXLAN
     * inherits that of the frame inside; only standard rules are trusted not to mean it: those that
     * copy a mark, and those that drop by kubelet's bit or by ours.
     */
    private int possibleMarks(Rule rule) {
        if (traffic != Traffic.VXLAN) {
            return arrivingMarks.getAsInt();
        }
        if (rule.target() == Target.Kind.DROP) {
            return ~(KUBELET_DROP_MARK | EspKernel.MARK);
        }
        return rule.target() == Target.Kind.COPY_MARK ? 0 : -1;
    }

    private static Outcome evaluate(Match.Mark mark, int possibleMarks) {
        int possible = possibleMarks & mark.mask();
        if ((mark.value() & ~possible) != 0) {
            return Outcome.of(mark.isNegated());
        }
        return possible == 0 ? Outcome.of(!mark.isNegated()) : Outcome.SOMETIMES;
    }

    private static boolean isForHost(Match match) {
        return match == Match.Kind.LOCAL_SOURCE
                || match == Match.Kind.LOCAL_DESTINATION
                || (match instanceof Match.Address address && isLoopback(address));
    }

    private static boolean isLoopback(Match.Address address) {
        return !address.isNegated() && address.spans().stream().allMatch(AddressSpan::isLoopback);
    }

    private Outcome onBridge(Match.Device device, Rule rule) {
        boolean holds = host.holdsForBridge(device);
        if (device.side() == Side.SOURCE) {
            // In POSTROUTING a bridged frame has no input interface, while a routed one may.
            return hook == NF_INET_POST_ROUTING
                    ? possibleIf(holds || device.holdsFor("", 0))
                    : Outcome.of(holds);
        }
        // Packets to a backend outside the overlay pass netfilter even if we translate them, but
        // conntrack then does not know the ClusterIP.
        boolean needsClusterIp =
                traffic == Traffic.SERVICES
                        && (rule.testsTranslation() || (!holds && table.leadsToNatTest(rule)));
        return hook == NF_INET_PRE_ROUTING || needsClusterIp
                ? Outcome.SOMETIMES
                : Outcome.of(holds);
    }

    private static Outcome possibleIf(boolean isPossible) {
        return isPossible ? Outcome.SOMETIMES : Outcome.NEVER;
    }
}
