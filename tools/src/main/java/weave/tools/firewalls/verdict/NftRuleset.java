package weave.tools.firewalls.verdict;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import weave.kernel.netfilter.NftElement;
import weave.kernel.netfilter.NftRule;
import weave.kernel.netfilter.NftablesReader;

/** One nftables table, read by netlink. Each chain is read once, so it shows one moment. */
public final class NftRuleset implements AutoCloseable {
    private final NftablesReader reader;
    private final Function<String, Optional<Integer>> linkIndexes;
    private final Map<String, List<NftRule>> chains = new HashMap<>();
    private final Map<String, List<NftElement>> sets = new HashMap<>();

    /**
     * @param family such as {@code NFPROTO_INET}
     * @param linkIndexes returns the index of an interface; empty if it is unknown
     */
    public NftRuleset(int family, String table, Function<String, Optional<Integer>> linkIndexes) {
        reader = new NftablesReader(family, table);
        this.linkIndexes = linkIndexes;
    }

    /** Whether its chains receive no packets. */
    public boolean isDormant() {
        return reader.isDormant();
    }

    /**
     * @param drops whether the base chain's policy is to drop
     */
    public Verdict verdict(String baseChain, boolean drops, Packet packet) {
        return new ChainWalk(chain -> steps(chain, packet)).from(baseChain, drops);
    }

    private List<Step> steps(String chain, Packet packet) {
        List<Step> steps = new ArrayList<>();
        for (NftRule rule : rules(chain)) {
            new NftEvaluation(
                            packet, set -> sets.computeIfAbsent(set, reader::elements), linkIndexes)
                    .run(rule)
                    .ifPresent(steps::add);
        }
        return steps;
    }

    List<NftRule> rules(String chain) {
        return chains.computeIfAbsent(chain, reader::rules);
    }

    @Override
    public void close() {
        reader.close();
    }
}
