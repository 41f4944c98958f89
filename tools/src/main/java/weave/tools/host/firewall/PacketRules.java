package weave.tools.host.firewall;

import static weave.linux.netlink.NetfilterConstants.NF_INET_FORWARD;
import static weave.linux.netlink.NetfilterConstants.NF_INET_LOCAL_IN;
import static weave.linux.netlink.NetfilterConstants.NF_INET_POST_ROUTING;
import static weave.linux.netlink.NetfilterConstants.NF_INET_PRE_ROUTING;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.fastdp.EspKernel;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.AddressRoles;
import weave.kernel.netfilter.BridgeNetfilter;
import weave.linux.LinuxException;
import weave.tools.host.firewall.analysis.Conditions;
import weave.tools.host.firewall.analysis.EntryChain;
import weave.tools.host.firewall.analysis.HostFacts;
import weave.tools.host.firewall.analysis.Obstacle;
import weave.tools.host.firewall.analysis.PrefixTable;
import weave.tools.host.firewall.analysis.Traffic;

/** One reading of the IPv4 and IPv6 rules that containers' packets meet, and its verdict. */
final class PacketRules implements AutoCloseable {
    static final Set<Integer> BRIDGED =
            Set.of(NF_INET_PRE_ROUTING, NF_INET_FORWARD, NF_INET_POST_ROUTING);

    private static final int HELD_PREFIXES_MAX = 4096;

    private final BridgeNetfilter calls;
    private final HostFacts facts;
    private final String dockerBridge;
    private final Map<Boolean, HostRuleset> rulesets = new HashMap<>();
    private final Conditions ipv4 = new Conditions(false);
    private final Conditions ipv6 = new Conditions(true);

    /** The descriptions of the rules that decide by address and are not standard. */
    private final Map<List<String>, String> otherRules = new LinkedHashMap<>();

    private boolean meetsOthersRules;
    private boolean holdsBridgedFrames;
    private String translationObstacle = "";

    /** Null until a rule needs it. */
    private Integer arrivingMarks;

    private record Found(HostRuleset.Chain chain, Obstacle obstacle) {
        String describe() {
            return chain.describe(obstacle);
        }
    }

    /**
     * @param dockerBridge the name that Docker's bridge has if there is one
     */
    PacketRules(BridgeNetfilter calls, HostFacts facts, String dockerBridge) {
        this.calls = calls;
        this.facts = facts;
        this.dockerBridge = dockerBridge;
    }

    /**
     * Reads the rules. Call it once.
     *
     * @throws FirewallException or {@link LinuxException} if those for bridged frames cannot be
     *     read
     */
    FilterVerdict verdict() {
        Optional<String> obstacle = calls.iptables() ? addBridged(false) : Optional.empty();
        if (obstacle.isEmpty() && calls.ip6tables()) {
            obstacle = addBridged(true);
        }
        if (obstacle.isPresent()) {
            return FilterVerdict.foreign(obstacle.get());
        }
        addServices(false);
        if (translationObstacle.isEmpty() && facts.isIpv6Gateway()) {
            addServices(true);
        }
        Map<AddressPrefix, AddressRoles> held = PrefixTable.join(ipv4.table(), ipv6.table());
        boolean isPerConnection = meetsOthersRules || holdsBridgedFrames;
        if (held.size() > HELD_PREFIXES_MAX) {
            String reason = "the rules name too many addresses" + namedRules(": ");
            return isPerConnection
                    ? FilterVerdict.foreign(reason)
                    : FilterVerdict.NONE.withTranslationObstacle(reason);
        }
        if (!isPerConnection) {
            String reason = namedRules("some ClusterIP connections are left to kube-proxy: ");
            return new FilterVerdict(BridgeRules.NONE, reason, translationObstacle, held);
        }
        return otherRules.isEmpty()
                ? new FilterVerdict(
                        BridgeRules.STANDARD,
                        FilterVerdict.STANDARD.reason(),
                        translationObstacle,
                        held)
                : new FilterVerdict(
                        BridgeRules.BY_ADDRESS,
                        namedRules("except for some addresses: "),
                        translationObstacle,
                        held);
    }

    /** Whether bridged frames meet a rule that is not weaved's, and so may depend on conntrack. */
    boolean meetsOthersRules() {
        return meetsOthersRules;
    }

    private String namedRules(String introduction) {
        if (otherRules.isEmpty()) {
            return "";
        }
        int more = otherRules.size() - 1;
        return introduction
                + otherRules.values().iterator().next()
                + (more == 0 ? "" : " (and " + more + " more)");
    }

    /** Returns why no frame may bypass, if so. */
    private Optional<String> addBridged(boolean isIpv6) {
        String setting = "bridge-nf-call-" + (isIpv6 ? "ip6" : "ip") + "tables is on, and ";
        Optional<String> obstacle = add(isIpv6, Traffic.CONTAINERS).map(setting::concat);
        meetsOthersRules |= obstacle.isEmpty() && !bridged(isIpv6).stream().allMatch(this::isOurs);
        return obstacle;
    }

    /** The host routes packets for a ClusterIP, so they meet its rules without br_netfilter too. */
    private void addServices(boolean isIpv6) {
        try {
            translationObstacle = add(isIpv6, Traffic.SERVICES).orElse("");
        } catch (LinuxException | FirewallException unknown) {
            translationObstacle = WatchedFilters.UNREADABLE + unknown.getMessage();
        }
    }

    /** Adds the conditions, unless there is an obstacle that no address narrows. */
    private Optional<String> add(boolean isIpv6, Traffic traffic) {
        List<Found> all = new ArrayList<>();
        for (HostRuleset.Chain chain : bridged(isIpv6)) {
            for (Obstacle obstacle : chain.obstacles(traffic)) {
                if (obstacle.isUnconditional()) {
                    return Optional.of(chain.describe(obstacle));
                }
                all.add(new Found(chain, obstacle));
            }
        }
        for (Found found : all) {
            Obstacle obstacle = found.obstacle;
            (isIpv6 ? ipv6 : ipv4).add(obstacle, found.chain.entry(), traffic);
            holdsBridgedFrames |= traffic == Traffic.CONTAINERS;
            if (obstacle.kind() != Obstacle.Kind.STANDARD) {
                otherRules.computeIfAbsent(
                        List.of(found.chain.table().name(), obstacle.chain(), obstacle.rule()),
                        _ -> found.describe());
            }
        }
        return Optional.empty();
    }

    private List<HostRuleset.Chain> bridged(boolean isIpv6) {
        return ruleset(isIpv6).chains().stream()
                .filter(chain -> BRIDGED.contains(chain.entry().hook()))
                .toList();
    }

    private HostRuleset ruleset(boolean isIpv6) {
        return rulesets.computeIfAbsent(
                isIpv6,
                _ ->
                        new HostRuleset(
                                isIpv6,
                                facts,
                                entry -> BRIDGED.contains(entry.hook()) || seesVxlan(entry),
                                this::arrivingMarks));
    }

    private static boolean seesVxlan(EntryChain entry) {
        return !entry.isNat()
                && (entry.hook() == NF_INET_PRE_ROUTING || entry.hook() == NF_INET_LOCAL_IN);
    }

    /**
     * A frame from another host inherits the mark of the VXLAN packet that carried it, in either
     * family. The datapath clears the bit that our own rules set.
     */
    private int arrivingMarks() {
        if (arrivingMarks == null) {
            int bits = 0;
            for (boolean isIpv6 : List.of(false, true)) {
                for (HostRuleset.Chain chain : ruleset(isIpv6).chains()) {
                    bits |= seesVxlan(chain.entry()) ? chain.marksSet() : 0;
                }
            }
            arrivingMarks = bits & ~EspKernel.MARK;
        }
        return arrivingMarks;
    }

    /** Any daemon's rules let all bridged frames pass, whatever conntrack knows of them. */
    private boolean isOurs(HostRuleset.Chain chain) {
        Optional<SavedRules> saved = chain.table().saved();
        if (saved.isEmpty()) {
            return chain.table().isOwn();
        }
        String name = chain.entry().name();
        Set<String> ours = HostRules.ours(saved.get(), chain.table().name(), name, dockerBridge);
        return saved.get().rules(name).stream()
                .allMatch(rule -> ours.contains(rule) || ContainerPeerRules.isJump(rule));
    }

    @Override
    public void close() {
        rulesets.values().forEach(HostRuleset::close);
    }
}
