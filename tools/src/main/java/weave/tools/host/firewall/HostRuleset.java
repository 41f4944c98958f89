package weave.tools.host.firewall;

import static weave.linux.netlink.NetfilterConstants.NFPROTO_INET;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV4;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV6;
import static weave.tools.host.firewall.SavedRules.BUILT_IN_CHAINS;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import weave.kernel.netfilter.BaseChain;
import weave.kernel.netfilter.NftablesReader;
import weave.tools.host.firewall.analysis.EntryChain;
import weave.tools.host.firewall.analysis.HostFacts;
import weave.tools.host.firewall.analysis.Obstacle;
import weave.tools.host.firewall.analysis.RuleTable;
import weave.tools.host.firewall.analysis.TableAnalysis;
import weave.tools.host.firewall.analysis.Traffic;

/**
 * One reading of the host's IPv4 or IPv6 rules: iptables of both variants through their programs,
 * and other nftables tables, those of the family inet included, through netlink. Each table is read
 * at most once.
 */
final class HostRuleset implements AutoCloseable {
    private static final String NAT = "nat";
    private static final Set<String> IPTABLES_TABLES =
            Set.of("filter", NAT, "mangle", "raw", "security");

    private final boolean isIpv6;
    private final HostFacts facts;
    private final IntSupplier arrivingMarks;
    private final List<NftablesReader> readers = new ArrayList<>();
    private final List<Chain> chains = new ArrayList<>();

    /**
     * A chain at a hook that has rules or a drop policy.
     *
     * @param description for the operator
     */
    record Chain(Table table, EntryChain entry, String description) {
        private static final int RULE_LENGTH_MAX = 200;

        List<Obstacle> obstacles(Traffic traffic) {
            return table.analysis().obstacles(entry, traffic);
        }

        /** The bits of a mark that its rules may set. */
        int marksSet() {
            return table.rules().marksSetFrom(entry.name());
        }

        /** One line for the operator. */
        String describe(Obstacle obstacle) {
            if (obstacle.kind() == Obstacle.Kind.MASQUERADE) {
                return "kube-proxy masquerades connections from pods to ClusterIPs: it runs with"
                        + " --masquerade-all, or its --cluster-cidr does not cover"
                        + (table.isIpv6() ? " --ipv6-prefix" : " --ipalloc-range");
            }
            boolean isHere = obstacle.chain().equals(entry.name());
            String where = isHere ? "" : ", in chain " + obstacle.chain();
            String rule = obstacle.rule();
            if (rule.codePointCount(0, rule.length()) > RULE_LENGTH_MAX) {
                rule = rule.substring(0, rule.offsetByCodePoints(0, RULE_LENGTH_MAX)) + "...";
            }
            String text = description + " has rules" + where + (rule.isEmpty() ? "" : ": " + rule);
            return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", " ");
        }
    }

    /** Reads its rules when they are first needed. */
    final class Table {
        private final int family;
        private final String name;

        /** Such as {@code iptables-nft}; empty for a table that only nftables can read. */
        private final String program;

        private final List<EntryChain> entries = new ArrayList<>();
        private boolean isOwn;
        private SavedRules saved;
        private RuleTable rules;
        private TableAnalysis analysis;

        private Table(int family, String name, String program) {
            this.family = family;
            this.name = name;
            this.program = program;
        }

        String name() {
            return name;
        }

        /** Whether it belongs to a weaved alone. */
        boolean isOwn() {
            return isOwn;
        }

        private boolean isIpv6() {
            return isIpv6;
        }

        /** Empty if it is not a table of iptables. */
        Optional<SavedRules> saved() {
            if (saved == null && !program.isEmpty()) {
                saved = Iptables.saved(program, name);
            }
            // iptables-nft-save skips a table with rules that only nft can express.
            return Optional.ofNullable(saved)
                    .filter(read ->
                            entries.stream().map(EntryChain::name).allMatch(read::hasChain));
        }

        private RuleTable rules() {
            if (rules == null) {
                rules =
                        saved().map(this::parse)
                                .orElseGet(() -> RuleTable.ofNftables(open(), isIpv6));
            }
            return rules;
        }

        private RuleTable parse(SavedRules text) {
            return program.endsWith("-nft")
                    ? RuleTable.ofIptablesNft(text.byChain(), open(), isIpv6)
                    : RuleTable.ofIptables(text.byChain(), isIpv6);
        }

        private TableAnalysis analysis() {
            if (analysis == null) {
                analysis = new TableAnalysis(facts, rules(), entries, arrivingMarks);
            }
            return analysis;
        }

        private NftablesReader open() {
            NftablesReader reader = new NftablesReader(family, name);
            readers.add(reader);
            return reader;
        }
    }

    /**
     * @param isRelevant selects the chains for {@link #chains}
     * @param arrivingMarks the bits that may be set in a frame's mark before any rule sees it
     * @throws FirewallException or {@link weave.linux.LinuxException}, here or later, if the rules
     *     cannot be read
     */
    HostRuleset(
            boolean isIpv6,
            HostFacts facts,
            Predicate<EntryChain> isRelevant,
            IntSupplier arrivingMarks) {
        this.isIpv6 = isIpv6;
        this.facts = facts;
        this.arrivingMarks = arrivingMarks;
        addNftables(family());
        addNftables(NFPROTO_INET);
        addLegacy(isRelevant);
        chains.removeIf(chain -> !isRelevant.test(chain.entry));
    }

    List<Chain> chains() {
        return chains;
    }

    private void addNftables(int family) {
        Map<List<String>, Table> tables = new LinkedHashMap<>();
        for (BaseChain base : BaseChain.of(family)) {
            boolean isOwn = NftTable.owns(base);
            if (!base.decides() || (isOwn && !base.type().equals(NAT))) {
                continue;
            }
            boolean isIptables =
                    family != NFPROTO_INET
                            && IPTABLES_TABLES.contains(base.table())
                            && base.name().equals(BUILT_IN_CHAINS.get(base.hook()))
                            && (Commands.exist(program("nft")) || Commands.exist("iptables"));
            String program = isIptables ? program("nft") : "";
            Table table =
                    tables.computeIfAbsent(
                            List.of(base.table(), program),
                            _ -> new Table(family, base.table(), program));
            table.isOwn = isOwn;
            add(
                    table,
                    new EntryChain(base.name(), base.hook(), base.type().equals(NAT), base.drops()),
                    isIptables && holdsOurRules(base)
                            ? describe(base.name(), table)
                            : BridgeFilters.text(base));
        }
    }

    /** Status names the chains that weaved writes to as iptables does, the others as nft does. */
    private boolean holdsOurRules(BaseChain base) {
        return switch (base.table() + " " + base.name()) {
            case "mangle FORWARD" -> true;
            case "filter FORWARD", "filter OUTPUT", "mangle OUTPUT", "nat POSTROUTING" -> !isIpv6;
            default -> false;
        };
    }

    private void addLegacy(Predicate<EntryChain> isRelevant) {
        List<Integer> hooks = BUILT_IN_CHAINS.keySet().stream().sorted().toList();
        for (String name : isIpv6 ? Iptables.legacyTablesOfIpv6() : Iptables.legacyTables()) {
            Table table = new Table(family(), name, program("legacy"));
            boolean isNat = name.equals(NAT);
            for (int hook : hooks) {
                String chain = BUILT_IN_CHAINS.get(hook);
                if (!isRelevant.test(new EntryChain(chain, hook, isNat, false))) {
                    continue;
                }
                SavedRules saved = table.saved().orElseThrow();
                if (saved.drops(chain) || !saved.rules(chain).isEmpty()) {
                    EntryChain entry = new EntryChain(chain, hook, isNat, saved.drops(chain));
                    add(table, entry, describe(chain, table));
                }
            }
        }
    }

    private void add(Table table, EntryChain entry, String description) {
        table.entries.add(entry);
        chains.add(new Chain(table, entry, description));
    }

    private static String describe(String chain, Table table) {
        return "chain %s of table %s (%s)".formatted(chain, table.name, table.program);
    }

    private String program(String variant) {
        return (isIpv6 ? "ip6tables-" : "iptables-") + variant;
    }

    private int family() {
        return isIpv6 ? NFPROTO_IPV6 : NFPROTO_IPV4;
    }

    @Override
    public void close() {
        readers.forEach(NftablesReader::close);
    }
}
