package weave.tools.host.firewall.analysis;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import weave.kernel.netfilter.NftablesReader;
import weave.tools.host.firewall.rules.IptablesDialect;
import weave.tools.host.firewall.rules.IptablesParser;
import weave.tools.host.firewall.rules.MarkSetters;
import weave.tools.host.firewall.rules.NftDecoder;
import weave.tools.host.firewall.rules.NftSetKind;
import weave.tools.host.firewall.rules.NftSets;
import weave.tools.host.firewall.rules.Rule;
import weave.tools.host.firewall.rules.Target;

/** The chains of one table, each read and parsed when it is first needed. */
public final class RuleTable {
    private static final int CHECKED_RULES_MAX = 1000;

    private final boolean isIpv6;
    private final Function<String, List<Rule>> source;
    private final Function<String, List<Rule>> serviceSource;
    private final Function<String, MarkSetters> markSetters;
    private final Map<String, List<Rule>> cache = new HashMap<>();
    private final Map<String, Target> soleTargets = new HashMap<>();
    private final Map<String, Boolean> natTests = new HashMap<>();

    private RuleTable(
            boolean isIpv6,
            Function<String, List<Rule>> source,
            Function<String, List<Rule>> serviceSource,
            Function<String, MarkSetters> markSetters) {
        this.serviceSource = serviceSource;
        this.isIpv6 = isIpv6;
        this.source = source;
        this.markSetters = markSetters;
    }

    /**
     * @param chains the rules of each chain as {@code iptables-save} prints them, without {@code -A
     *     CHAIN}
     */
    public static RuleTable ofIptables(Map<String, List<String>> chains, boolean isIpv6) {
        Function<String, List<Rule>> parsed =
                chain -> RuleForms.of(IptablesParser.parse(chains, chain));
        return new RuleTable(
                isIpv6,
                parsed,
                parsed,
                chain -> MarkSetters.ofIptables(chains.getOrDefault(chain, List.of())));
    }

    /** The reader must stay open while the table is in use. */
    public static RuleTable ofNftables(NftablesReader reader, boolean isIpv6) {
        NftSets sets =
                new NftSets(reader::elements, set -> NftSetKind.of(reader.setFlags(set)), isIpv6);
        Function<String, List<Rule>> decoded =
                chain -> RuleForms.of(NftDecoder.decode(reader.rules(chain), sets));
        return new RuleTable(
                isIpv6,
                decoded,
                decoded,
                chain -> MarkSetters.ofNftables(reader.rules(chain), sets));
    }

    /**
     * A table of {@code iptables-nft}, whose listing counts only for chains in its own dialect. The
     * chains of services are too many to check, and the one that lists them too long.
     */
    public static RuleTable ofIptablesNft(
            Map<String, List<String>> chains, NftablesReader reader, boolean isIpv6) {
        RuleTable listed = ofIptables(chains, isIpv6);
        RuleTable decoded = ofNftables(reader, isIpv6);
        Function<String, RuleTable> reliable =
                chain ->
                        isServiceList(chain, chains.getOrDefault(chain, List.of()))
                                        || IptablesDialect.expresses(reader.rules(chain))
                                ? listed
                                : decoded;
        return new RuleTable(
                isIpv6,
                chain -> reliable.apply(chain).source.apply(chain),
                listed.serviceSource,
                chain -> reliable.apply(chain).markSetters.apply(chain));
    }

    private static boolean isServiceList(String chain, List<String> rules) {
        return chain.startsWith("KUBE-") && rules.size() > CHECKED_RULES_MAX;
    }

    boolean isIpv6() {
        return isIpv6;
    }

    /** The bits of a mark that any rule in a chain, or in those that it leads to, may set. */
    public int marksSetFrom(String entry) {
        int bits = 0;
        Set<String> seen = new HashSet<>(Set.of(entry));
        Deque<String> waiting = new ArrayDeque<>(seen);
        while (!waiting.isEmpty()) {
            MarkSetters setters = markSetters.apply(waiting.remove());
            bits |= setters.bits();
            setters.jumps().stream().filter(seen::add).forEach(waiting::add);
        }
        return bits;
    }

    /** Whether a rule jumps to any that {@link Rule#testsTranslation}, directly or not. */
    boolean leadsToNatTest(Rule rule) {
        if (!(rule.target() instanceof Target.Jump(String chain, _))) {
            return false;
        }
        // The placeholder ends a loop.
        if (natTests.putIfAbsent(chain, true) == null) {
            boolean tests =
                    rules(chain).stream()
                            .anyMatch(one -> one.testsTranslation() || leadsToNatTest(one));
            natTests.put(chain, tests);
        }
        return natTests.get(chain);
    }

    List<Rule> rules(String chain) {
        return cache.computeIfAbsent(chain, source);
    }

    /** For the chains of services and endpoints, of which there may be tens of thousands. */
    List<Rule> uncachedRules(String chain) {
        return serviceSource.apply(chain);
    }

    /** The mark that a target sets, directly or through a chain that does nothing else. */
    Optional<Target.SetMark> markSetBy(Target target) {
        Target effective = target;
        if (target instanceof Target.Jump(String chain, boolean returns) && returns) {
            effective = soleTargets.computeIfAbsent(chain, this::soleTarget);
        }
        return effective instanceof Target.SetMark mark ? Optional.of(mark) : Optional.empty();
    }

    /** Daemons that share a chain each have their own copy of its rule. */
    private Target soleTarget(String chain) {
        List<Target> targets =
                uncachedRules(chain).stream()
                        .map(rule -> rule.matches().isEmpty() ? rule.target() : Target.Kind.OTHER)
                        .distinct()
                        .toList();
        return targets.size() == 1 ? targets.getFirst() : Target.Kind.OTHER;
    }
}
