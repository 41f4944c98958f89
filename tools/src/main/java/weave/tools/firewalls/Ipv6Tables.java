package weave.tools.firewalls;

import static weave.linux.netlink.NetfilterConstants.NFPROTO_INET;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV6;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.kernel.link.Link;
import weave.kernel.netfilter.BaseChain;
import weave.tools.firewalls.verdict.NftRuleset;
import weave.tools.host.firewall.FirewallException;
import weave.tools.host.firewall.Iptables;
import weave.tools.host.firewall.SavedRules;
import weave.tools.host.monitor.HostSnapshot;

/** Reads the tables that filter IPv6 in this network namespace, except firewalld's. */
final class Ipv6Tables implements AutoCloseable {
    private static final String NFT = "ip6tables-nft";
    private static final String LEGACY = "ip6tables-legacy";
    private static final Set<String> FILTERING = Set.of("raw", "mangle", "filter", "security");

    private final HostSnapshot host;
    private final String ownPrograms;
    private final List<NftRuleset> opened = new ArrayList<>();

    /**
     * @param ownPrograms the description of those with which the daemon writes its rules
     */
    Ipv6Tables(HostSnapshot host, String ownPrograms) {
        this.host = host;
        this.ownPrograms = ownPrograms;
    }

    static List<String> legacyTables() {
        return Iptables.legacyTablesOfIpv6().stream().filter(FILTERING::contains).toList();
    }

    List<Ipv6Table> read() {
        List<Ipv6Table> tables = new ArrayList<>();
        for (int family : List.of(NFPROTO_INET, NFPROTO_IPV6)) {
            BaseChain.of(family).stream()
                    .filter(chain -> chain.decides() && !chain.type().equals("nat"))
                    .filter(chain -> !chain.table().startsWith("firewalld"))
                    .collect(
                            Collectors.groupingBy(
                                    BaseChain::table, LinkedHashMap::new, Collectors.toList()))
                    .values()
                    .forEach(chains -> ofNftables(chains).ifPresent(tables::add));
        }
        legacyTables().forEach(table -> saved(LEGACY, table, Set.of()).ifPresent(tables::add));
        return tables;
    }

    /** Only iptables can show the matches of its extensions, and only nftables the others. */
    private Optional<Ipv6Table> ofNftables(List<BaseChain> chains) {
        BaseChain any = chains.getFirst();
        NftRuleset rules =
                new NftRuleset(any.family(), any.table(), name -> host.link(name).map(Link::index));
        opened.add(rules);
        if (rules.isDormant()) {
            return Optional.empty();
        }
        Set<String> names = chains.stream().map(BaseChain::name).collect(Collectors.toSet());
        boolean isOfIptables =
                any.family() == NFPROTO_IPV6
                        && FILTERING.contains(any.table())
                        && names.stream().allMatch(name -> name.matches("[A-Z]+"));
        return (isOfIptables ? saved(NFT, any.table(), names) : Optional.<Ipv6Table>empty())
                .or(() -> Optional.of(new Ipv6Table.Nft(chains, rules)));
    }

    /** Empty if the program is not installed, or does not list these chains. */
    private Optional<Ipv6Table> saved(String program, String table, Set<String> chains) {
        try {
            SavedRules rules = Iptables.saved(program, table);
            boolean isOwn =
                    table.equals("filter")
                            && ownPrograms.endsWith(
                                    program.equals(NFT) ? "(nf_tables)" : "(legacy)");
            return rules.chains().containsAll(chains)
                    ? Optional.of(new Ipv6Table.Saved(program, table, rules, isOwn))
                    : Optional.empty();
        } catch (FirewallException unreadable) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        opened.forEach(NftRuleset::close);
    }
}
