package weave.tools.host.firewall;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import weave.core.fastdp.EspException;
import weave.kernel.netfilter.BaseChain;
import weave.kernel.xfrm.EspRules.Flow;
import weave.linux.LinuxException;
import weave.tools.host.monitor.HostState;

/**
 * Keeps one family's rules about encrypted VXLAN. It looks for iptables once, at the start. One
 * thread.
 */
final class FamilyEspRules {

    private final IpFamily family;
    private final String bridge;
    private final RuleKeeper keeper;
    private EspRuleSet rules;

    /** The listing of a predecessor's nftables table. */
    private String leftInNftables = "";

    private boolean keepsPredecessors = true;

    /**
     * Whether the rules are maintained even without flows. A host that never encrypts over IPv6
     * gets no IPv6 rules.
     */
    private boolean isInUse;

    /** The flows' rules, and a predecessor's in either form. */
    private record Declared(
            IpFamily family, EspRuleSet rules, String leftInNftables, boolean keepsPredecessors)
            implements RuleSet {
        @Override
        public List<WantedTable> tables() {
            return rules.tables();
        }

        @Override
        public NftTable nftTable() {
            return NftEspRules.table(family, rules.bridge(), rules.flows(), leftInNftables);
        }
    }

    FamilyEspRules(
            HostState host, IpFamily family, String bridge, Supplier<Optional<Iptables>> programs) {
        this.family = family;
        this.bridge = bridge;
        this.keeper = new RuleKeeper(host, NftTable.Kind.ESP, family, bridge, programs);
        isInUse = family == IpFamily.IPV4;
    }

    void set(Collection<Flow> flows) throws EspException {
        try {
            if (rules == null) {
                begin();
            }
            rules = new EspRuleSet(bridge, List.copyOf(flows), rules.left());
            if (isNeeded()) {
                restore();
            }
            keeper.clearTrouble();
        } catch (FirewallException | LinuxException refused) {
            throw new EspException(keeper.name() + ": " + refused.getMessage());
        }
    }

    /** What predecessors have made stays until {@link #dropPredecessors()}. */
    private void begin() {
        keeper.select();
        Map<String, List<String>> left = new LinkedHashMap<>();
        Optional<Iptables> iptables = keeper.iptables();
        if (iptables.isPresent() && mayHaveIptablesRules()) {
            for (String table : EspRuleSet.TABLES) {
                left.putAll(EspRuleSet.leftIn(table, iptables.get().save(table), bridge));
            }
        }
        leftInNftables = keeper.nftListing();
        rules = new EspRuleSet(bridge, List.of(), left);
        isInUse =
                isInUse
                        || left.values().stream().anyMatch(chain -> !chain.isEmpty())
                        || new NftTable(NftTable.Kind.ESP, family, bridge).exists();
    }

    /** Avoids running ip6tables needlessly: it fails on some hosts, and loads modules on others. */
    private boolean mayHaveIptablesRules() {
        return family == IpFamily.IPV4
                || Iptables.legacyTablesOfIpv6().stream().anyMatch(EspRuleSet.TABLES::contains)
                || BaseChain.of(NftTable.Kind.ESP.family(family)).stream()
                        .anyMatch(chain -> EspRuleSet.TABLES.contains(chain.table()));
    }

    private boolean isNeeded() {
        return rules != null && (isInUse || !rules.flows().isEmpty());
    }

    private RuleSet wanted() {
        return new Declared(family, rules, leftInNftables, keepsPredecessors);
    }

    private void restore() {
        keeper.write(wanted());
        isInUse = true;
        if (!keepsPredecessors) {
            keeper.dropObsolete();
        }
    }

    void dropPredecessors() {
        keepsPredecessors = false;
        if (isNeeded()) {
            rules = new EspRuleSet(bridge, rules.flows(), Map.of());
            leftInNftables = "";
            look();
        }
    }

    void look() {
        keeper.attempt(
                Level.WARNING,
                () -> "encryption: " + keeper.name(),
                () -> {
                    if (isNeeded() && keeper.isOutdated(wanted())) {
                        restore();
                    }
                });
    }

    Optional<String> trouble() {
        return keeper.trouble();
    }

    List<String> remove() {
        return keeper.remove(iptables -> mayHaveIptablesRules() ? removeFrom(iptables) : List.of());
    }

    private List<String> removeFrom(Iptables iptables) {
        List<String> left = new ArrayList<>();
        for (WantedTable table : new EspRuleSet(bridge, List.of(), Map.of()).tables()) {
            boolean isShared = EspRuleSet.isShared(iptables.save(table.name()), bridge);
            left.addAll(iptables.tryRemove(isShared ? table.keepingChains() : table));
        }
        return left;
    }
}
