package weave.tools.host.firewall.analysis;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import weave.kernel.netfilter.NftablesReader;

/** The chains of one table, each read and parsed when it is first needed. */
public final class RuleTable {
    private final Function<String, List<Rule>> source;
    private final Map<String, List<Rule>> cache = new HashMap<>();
    private final Map<String, Target> soleTargets = new HashMap<>();

    RuleTable(Function<String, List<Rule>> source) {
        this.source = source;
    }

    /**
     * @param chains the rules of each chain as {@code iptables-save} prints them, without {@code -A
     *     CHAIN}
     */
    public static RuleTable ofIptables(Map<String, List<String>> chains) {
        return new RuleTable(chain ->
                chains.getOrDefault(chain, List.of()).stream()
                        .map(rule -> IptablesParser.parse(rule, chains.keySet()))
                        .toList());
    }

    /** The reader must stay open while the table is in use. */
    public static RuleTable ofNftables(NftablesReader reader, boolean isIpv6) {
        NftSets sets = new NftSets(reader::elements, isIpv6);
        return new RuleTable(chain ->
                reader.rules(chain).stream().map(rule -> NftDecoder.decode(rule, sets)).toList());
    }

    List<Rule> rules(String chain) {
        return cache.computeIfAbsent(chain, source);
    }

    /** For the chains of services and endpoints, of which there may be tens of thousands. */
    List<Rule> uncachedRules(String chain) {
        return source.apply(chain);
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
