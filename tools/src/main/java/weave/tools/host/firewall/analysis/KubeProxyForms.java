package weave.tools.host.firewall.analysis;

import static weave.linux.netlink.NetfilterConstants.NF_INET_FORWARD;
import static weave.linux.netlink.NetfilterConstants.NF_INET_PRE_ROUTING;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import weave.tools.host.firewall.rules.AddressSpan;
import weave.tools.host.firewall.rules.Match;
import weave.tools.host.firewall.rules.Match.Side;
import weave.tools.host.firewall.rules.Rule;
import weave.tools.host.firewall.rules.Target;

/**
 * Recognises kube-proxy's rules for service addresses, which must lie outside the overlay.
 *
 * <p>In iptables mode each has an address, protocol and port, and a comment with the service's name
 * and the rule's purpose. In nftables mode they are verdict maps in a table that both dispatches by
 * such a map in a nat chain and rejects the remaining ports of a set of ClusterIPs.
 */
final class KubeProxyForms {
    private static final String SERVICE = "[a-z0-9-]+/[a-z0-9-]+(:[a-z0-9-]*)? ";
    private static final Pattern CLUSTER_IP = Pattern.compile(SERVICE + "cluster IP");
    private static final Pattern EXTERNAL_IP =
            Pattern.compile(SERVICE + "(external|loadbalancer) IP");
    private static final Pattern REFUSED =
            Pattern.compile(SERVICE + "(has no (local )?endpoints|traffic not accepted by \\S+)");

    private final HostFacts host;
    private final ServiceChains serviceChains;

    /** In nftables mode; otherwise null. */
    private final List<AddressSpan> clusterIpList;

    private final Set<AddressSpan> clusterIps;

    /**
     * @param entries all of the table's
     */
    KubeProxyForms(HostFacts host, RuleTable table, List<EntryChain> entries) {
        this.host = host;
        serviceChains = new ServiceChains(host, table);
        clusterIpList = findClusterIps(table, entries).orElse(null);
        clusterIps = new HashSet<>(clusterIpList == null ? List.of() : clusterIpList);
    }

    private static Optional<List<AddressSpan>> findClusterIps(
            RuleTable table, List<EntryChain> entries) {
        boolean dispatches =
                upperRules(table, entries, NF_INET_PRE_ROUTING, true).stream()
                        .anyMatch(rule -> rule.target() instanceof Target.ServiceMap);
        if (!dispatches) {
            return Optional.empty();
        }
        return upperRules(table, entries, NF_INET_FORWARD, false).stream()
                .filter(KubeProxyForms::dropsByDestination)
                .map(rule -> rule.addresses(Side.DESTINATION).orElseThrow())
                .findFirst();
    }

    /** The rules of the chains that the entry chains at a hook jump to. */
    private static List<Rule> upperRules(
            RuleTable table, List<EntryChain> entries, int hook, boolean isNat) {
        List<Rule> rules = new ArrayList<>();
        entries.stream()
                .filter(entry -> entry.hook() == hook && entry.isNat() == isNat)
                .flatMap(entry -> table.rules(entry.name()).stream())
                .map(Rule::target)
                .distinct()
                .forEach(target -> {
                    if (target instanceof Target.Jump jump) {
                        rules.addAll(table.rules(jump.chain()));
                    }
                });
        return rules;
    }

    private static boolean dropsByDestination(Rule rule) {
        return rule.target() == Target.Kind.DROP
                && rule.matches().size() == 1
                && rule.addresses(Side.DESTINATION).isPresent();
    }

    /** Whether the rule is kube-proxy's, and so applies to service addresses only. */
    boolean isServiceRule(Rule rule, EntryChain entry) {
        return isIptablesRule(rule, entry)
                || (clusterIpList != null && isNftablesRule(rule, entry));
    }

    private boolean isIptablesRule(Rule rule, EntryChain entry) {
        if (rule.address(Side.DESTINATION).isEmpty()
                || !rule.has(Match.Kind.DESTINATION_PORT)
                || !isOutsideOverlay(rule)) {
            return false;
        }
        if (rule.target() == Target.Kind.DROP) {
            return followsDnat(entry) && REFUSED.matcher(rule.comment()).matches();
        }
        return entry.isNat()
                && rule.target() instanceof Target.Jump
                && (CLUSTER_IP.matcher(rule.comment()).matches()
                        || EXTERNAL_IP.matcher(rule.comment()).matches());
    }

    private boolean isNftablesRule(Rule rule, EntryChain entry) {
        Optional<List<AddressSpan>> destinations = rule.addresses(Side.DESTINATION);
        return switch (rule.target()) {
            case Target.ServiceMap map ->
                    rule.matches().isEmpty()
                            && host.isOutsideOverlay(
                                    map.services().stream().map(Target.Service::address).toList());
            case Target.Kind.PORT_MAP ->
                    destinations.filter(host.localAddresses()::containsAll).isPresent();
            case Target.Kind.DROP ->
                    followsDnat(entry) && dropsByDestination(rule) && isOutsideOverlay(rule);
            case Target.SetMark _ ->
                    entry.isNat()
                            && destinations.equals(Optional.of(clusterIpList))
                            && isOutsideOverlay(rule);
            default -> false;
        };
    }

    /** For a rule of {@link #isServiceRule}: what translation at the port would defeat. */
    List<Obstacle> translationObstacles(Rule rule, EntryChain entry, String chain) {
        if (followsDnat(entry)) {
            return List.of();
        }
        if (rule.target() instanceof Target.ServiceMap map) {
            List<Obstacle> found = new ArrayList<>();
            for (Target.Service service : map.services()) {
                if (clusterIps.contains(service.address())) {
                    List<Obstacle> behind =
                            entry.isNat()
                                    ? serviceChains.check(rule, service.target(), chain)
                                    : List.of(Obstacle.in(chain, rule.text()));
                    found.addAll(forClusterIps(List.of(service.address()), behind));
                }
            }
            return List.copyOf(found);
        }
        boolean isForClusterIp =
                rule.target() instanceof Target.SetMark
                        || CLUSTER_IP.matcher(rule.comment()).matches();
        if (!isForClusterIp) {
            return List.of();
        }
        return forClusterIps(
                rule.addresses(Side.DESTINATION).orElseThrow(),
                serviceChains.check(rule, rule.target(), chain));
    }

    /** An operator's rule in the chains of a service concerns that service alone. */
    private static List<Obstacle> forClusterIps(List<AddressSpan> ips, List<Obstacle> obstacles) {
        return obstacles.stream()
                .map(one ->
                        one.kind() == Obstacle.Kind.OTHER
                                ? one.within(Region.of(Side.DESTINATION, AddressSet.of(ips)))
                                : one)
                .toList();
    }

    /** There a pod's packet to a service with endpoints no longer has the service's address. */
    private static boolean followsDnat(EntryChain entry) {
        return entry.hook() != NF_INET_PRE_ROUTING;
    }

    private boolean isOutsideOverlay(Rule rule) {
        return rule.addresses(Side.DESTINATION).filter(host::isOutsideOverlay).isPresent();
    }
}
