package weave.tools.observe.probe;

import static weave.linux.netlink.NetfilterConstants.NFPROTO_ARP;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_BRIDGE;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_INET;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV4;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV6;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_NETDEV;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Describes a traced rule in the syntax of the program that manages its table. */
record NftRuleText(NamespaceCommands commands) {
    private static final String HANDLE = " # handle ";
    private static final Set<String> IPTABLES_TABLES =
            Set.of("filter", "nat", "mangle", "raw", "security", "broute");
    private static final Map<Integer, String> FAMILIES =
            Map.of(
                    NFPROTO_INET, "inet",
                    NFPROTO_IPV4, "ip",
                    NFPROTO_IPV6, "ip6",
                    NFPROTO_ARP, "arp",
                    NFPROTO_BRIDGE, "bridge",
                    NFPROTO_NETDEV, "netdev");
    private static final Map<Integer, String> PROGRAMS =
            Map.of(
                    NFPROTO_IPV4, "iptables",
                    NFPROTO_IPV6, "ip6tables",
                    NFPROTO_ARP, "arptables",
                    NFPROTO_BRIDGE, "ebtables");

    /** A container chooses the names in its namespace, and nft parses its arguments as a script. */
    static boolean isPlainName(String name) {
        return name.matches("\\w[\\w.-]*");
    }

    /** Whether iptables-nft or one of its siblings manages a table. */
    static boolean isOfIptables(int family, String table) {
        return PROGRAMS.containsKey(family) && IPTABLES_TABLES.contains(table);
    }

    String describe(TraceEvent.Rule rule) {
        String family = FAMILIES.getOrDefault(rule.family(), "?");
        String chain = "chain %s of table %s %s".formatted(rule.chain(), family, rule.table());
        if (rule.handle() == 0) {
            return "the drop policy of " + chain;
        }
        List<String> rules = List.of();
        if (isPlainName(rule.table()) && isPlainName(rule.chain())) {
            rules =
                    commands.output(
                                    "nft",
                                    "-a",
                                    "list",
                                    "chain",
                                    family,
                                    rule.table(),
                                    rule.chain())
                            .lines()
                            .filter(line -> line.startsWith("\t\t") && line.contains(HANDLE))
                            .map(String::strip)
                            .toList();
        }
        for (int i = 0; i < rules.size(); i++) {
            String line = rules.get(i);
            if (line.endsWith(HANDLE + rule.handle())) {
                String text = line.substring(0, line.lastIndexOf(HANDLE));
                return asIptables(rule, i, rules.size())
                        .orElse(
                                "the nftables rule '%s' (handle %s) in %s"
                                        .formatted(text, rule.handle(), chain));
            }
        }
        return "the nftables rule with handle " + rule.handle() + " in " + chain;
    }

    /** Both programs list a chain's rules in the same order. */
    private Optional<String> asIptables(TraceEvent.Rule rule, int index, int count) {
        String program = PROGRAMS.get(rule.family());
        if (!isOfIptables(rule.family(), rule.table())) {
            return Optional.empty();
        }
        List<String> rules =
                commands.output(program + "-nft-save")
                        .lines()
                        .dropWhile(line -> !line.equals("*" + rule.table()))
                        .skip(1)
                        .takeWhile(line -> !line.startsWith("*"))
                        .filter(line -> (line + " ").startsWith("-A " + rule.chain() + " "))
                        .toList();
        return rules.size() == count
                ? Optional.of(RuleCounters.rule(program, rule.table(), rules.get(index)))
                : Optional.empty();
    }
}
