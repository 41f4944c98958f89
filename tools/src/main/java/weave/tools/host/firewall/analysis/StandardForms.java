package weave.tools.host.firewall.analysis;

import static weave.linux.netlink.NetfilterConstants.NF_INET_PRE_ROUTING;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.core.fastdp.EspKernel;
import weave.tools.host.firewall.rules.AddressSpan;
import weave.tools.host.firewall.rules.Match;
import weave.tools.host.firewall.rules.Match.Side;
import weave.tools.host.firewall.rules.Rule;
import weave.tools.host.firewall.rules.Target;

/** Recognises the rules of Docker, portmap and weaved, and kube-proxy's for invalid packets. */
record StandardForms(HostFacts host, RuleTable table, EntryChain entry) {
    private static final String ESP_MARK = "0x%1$x/0x%1$x".formatted(EspKernel.MARK);
    private static final Set<String> ESP_CHAINS = Set.of("WEAVE-IPSEC-OUT", "mark-out");
    private static final Set<List<AddressSpan>> MULTICAST =
            Set.of(
                    List.of(AddressSpan.parse("224.0.0.0/4").orElseThrow()),
                    List.of(AddressSpan.parse("ff00::/8").orElseThrow()));

    /** Whether the rule leaves all connections between two containers alone. */
    static boolean isHarmlessOnBridge(Rule rule) {
        return (rule.target() == Target.Kind.DROP && dropsInvalid(rule))
                || (rule.target() == Target.Kind.SNAT && isHairpin(rule));
    }

    /** Whether the rule is one of these programs' for addresses outside the overlay. */
    boolean isStandard(Rule rule) {
        return switch (rule.target()) {
            case Target.Kind.DROP -> protectsDockerContainer(rule);
            case Target.Kind.SNAT -> masqueradesDockerNetwork(rule);
            case Target.Dnat _ -> isHostPort(rule);
            default -> false;
        };
    }

    private static boolean dropsInvalid(Rule rule) {
        return rule.matches().equals(List.of(Match.Kind.INVALID))
                || rule.matches().equals(List.of(Match.Kind.INVALID, Match.Kind.COUNTER));
    }

    /** Docker 28: {@code -t raw -d 172.17.0.2 ! -i docker0 -j DROP}. */
    private boolean protectsDockerContainer(Rule rule) {
        return entry.hook() == NF_INET_PRE_ROUTING
                && rule.address(Side.DESTINATION).isPresent()
                && isOutsideOverlay(rule, Side.DESTINATION)
                && excludesOtherBridge(rule, Side.SOURCE);
    }

    /** {@code -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE}. */
    private boolean masqueradesDockerNetwork(Rule rule) {
        return rule.matches().size() == 2
                && isOutsideOverlay(rule, Side.SOURCE)
                && excludesOtherBridge(rule, Side.DESTINATION);
    }

    private static boolean isHairpin(Rule rule) {
        Optional<AddressSpan> source = rule.address(Side.SOURCE);
        return rule.has(Match.Kind.HAIRPIN)
                || (source.isPresent() && source.equals(rule.address(Side.DESTINATION)));
    }

    /** portmap's nftables backend, for a port on one of the host's addresses. */
    private boolean isHostPort(Rule rule) {
        return rule.has(Match.Kind.DESTINATION_PORT)
                && rule.address(Side.DESTINATION)
                        .filter(host.localAddresses()::contains)
                        .isPresent();
    }

    private boolean isOutsideOverlay(Rule rule, Side side) {
        return rule.addresses(side).filter(host::isOutsideOverlay).isPresent();
    }

    private boolean excludesOtherBridge(Rule rule, Side side) {
        return rule.matches().stream()
                .anyMatch(match ->
                        match instanceof Match.DeviceName device
                                && device.side() == side
                                && device.isNegated()
                                && host.holdsForBridge(device)
                                && host.isBridge().test(device.name()));
    }

    /** The subnet, if this is the first of the three rules that {@code weave expose} adds. */
    static Optional<List<AddressSpan>> exposedSubnet(Rule rule) {
        boolean exemptsMulticast =
                rule.target() == Target.Kind.RETURN
                        && rule.addresses(Side.DESTINATION).filter(MULTICAST::contains).isPresent();
        return exemptsMulticast ? rule.addresses(Side.SOURCE) : Optional.empty();
    }

    /** Whether a rule masquerades only packets that enter or leave that subnet. */
    static boolean masqueradesAtBorder(Rule rule, Optional<List<AddressSpan>> subnet) {
        return subnet.isPresent()
                && rule.target() == Target.Kind.SNAT
                && (crosses(rule, subnet, Side.SOURCE, Side.DESTINATION)
                        || crosses(rule, subnet, Side.DESTINATION, Side.SOURCE));
    }

    private static boolean crosses(
            Rule rule, Optional<List<AddressSpan>> subnet, Side inside, Side outside) {
        return rule.addresses(inside).equals(subnet)
                && rule.excludedAddresses(outside).equals(subnet);
    }

    /**
     * VXLAN for the peers that weaved encrypts to is never sent directly. weaved drops it if it is
     * unmarked; Weave Net and earlier releases mark it.
     */
    boolean guardsEncryption(String chain, Rule rule) {
        boolean isOwnDrop = rule.target() == Target.Kind.DROP && ESP_CHAINS.contains(chain);
        return rule.address(Side.DESTINATION).isPresent()
                && rule.has(Match.Kind.DESTINATION_PORT)
                && (isOwnDrop
                        || table.markSetBy(rule.target())
                                .filter(mark -> mark.operand().equals(ESP_MARK))
                                .isPresent());
    }
}
