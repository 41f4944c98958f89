package weave.tools.firewalls;

import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV4;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.kernel.netfilter.NftData;
import weave.kernel.netfilter.NftablesReader;
import weave.kernel.netfilter.RulesetMark;
import weave.tools.firewalls.verdict.FirewalldRuleset;
import weave.tools.firewalls.verdict.IptablesRuleset;
import weave.tools.firewalls.verdict.Ruleset;
import weave.tools.host.firewall.IpFamily;
import weave.tools.host.firewall.Iptables;
import weave.tools.host.firewall.SavedRules;
import weave.tools.host.firewall.UfwDnsRules;

/**
 * The firewalls that have rules in this network namespace at one moment. Runs iptables only if one
 * of them may be there.
 */
final class ActiveFirewalls implements AutoCloseable {
    private static final String UFW_CHAIN = "ufw-before-input";

    /** Before firewalld 2.0, and since. */
    static final List<String> FIREWALLD_CHAINS = List.of("INPUT_ZONES", "INPUT_POLICIES");

    private final Optional<FirewalldRuleset> nftables =
            FirewalldRuleset.isSupported() ? Optional.of(new FirewalldRuleset()) : Optional.empty();
    private final Map<IpFamily, SavedRules> tables = new EnumMap<>(IpFamily.class);

    /** Null until it is needed. */
    private Iptables iptables;

    private boolean hasSearched;

    /** A number that changes with iptables-legacy, of which the kernel announces nothing. */
    static List<Long> legacyMarks() {
        List<String> tables = Iptables.legacyTables();
        return tables.isEmpty()
                ? List.of()
                : List.of(
                        RulesetMark.ofLegacy(tables),
                        RulesetMark.ofLegacyIpv6(Iptables.legacyTablesOfIpv6()));
    }

    static boolean isReloading() {
        return FirewalldRuleset.isSupported() && FirewalldRuleset.isReloading();
    }

    Optional<Ruleset> firewalld() {
        if (nftables.filter(FirewalldRuleset::exists).isPresent()) {
            return Optional.of(nftables.get());
        }
        return filter().filter(
                        rules -> FIREWALLD_CHAINS.stream().anyMatch(rules.chains()::contains))
                .map(_ -> new IptablesRuleset(this::table));
    }

    /** ufw leaves its chains, empty, when it is disabled. */
    Optional<Ruleset> ufw() {
        return filter().filter(rules -> rules.chains().contains(UFW_CHAIN))
                .map(_ -> new IptablesRuleset(this::table));
    }

    /** The filter table of IPv4; empty if neither firewall uses it. */
    Optional<SavedRules> filter() {
        if (!hasSearched) {
            hasSearched = true;
            boolean mayBeUsed =
                    Iptables.legacyTables().contains("filter")
                            || (nftables.isPresent() && hasNftJump());
            iptables = mayBeUsed ? Iptables.ofHost().orElse(null) : null;
        }
        return Optional.ofNullable(iptables).map(_ -> table(IpFamily.IPV4));
    }

    private SavedRules table(IpFamily family) {
        Iptables program = family == IpFamily.IPV4 ? iptables : iptables.forIpv6();
        return tables.computeIfAbsent(family, _ -> program.save("filter"));
    }

    private static boolean hasNftJump() {
        try (NftablesReader reader = new NftablesReader(NFPROTO_IPV4, "filter")) {
            return reader.rules("INPUT").stream()
                    .flatMap(rule -> rule.expressions().stream())
                    .flatMap(step -> step.data().values().stream())
                    .anyMatch(data ->
                            data instanceof NftData.Verdict jump
                                    && (jump.chain().equals(UFW_CHAIN)
                                            || jump.chain().startsWith(UfwDnsRules.CHAIN)
                                            || FIREWALLD_CHAINS.contains(jump.chain())));
        }
    }

    @Override
    public void close() {
        nftables.ifPresent(FirewalldRuleset::close);
    }
}
