package weave.tools.firewalls.verdict;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import weave.kernel.netfilter.NftElement;
import weave.kernel.netfilter.NftRule;
import weave.kernel.netfilter.NftablesReader;
import weave.tools.host.firewall.IpFamily;
import weave.tools.host.firewall.rules.NftDecoder;
import weave.tools.host.firewall.rules.NftSetKind;
import weave.tools.host.firewall.rules.NftSets;
import weave.tools.host.firewall.rules.Rule;

/** One nftables table, read by netlink. Each chain is read once, so it shows one moment. */
public final class NftRuleset implements AutoCloseable {
    private final NftablesReader reader;
    private final Function<String, Optional<Integer>> linkIndexes;
    private final Function<String, List<NftRule>> chains;
    private final Function<IpFamily, Function<String, List<Rule>>> decoded;

    /**
     * @param family such as {@code NFPROTO_INET}
     * @param linkIndexes returns the index of an interface; empty if it is unknown
     */
    public NftRuleset(int family, String table, Function<String, Optional<Integer>> linkIndexes) {
        reader = new NftablesReader(family, table);
        this.linkIndexes = linkIndexes;
        chains = cached(reader::rules);
        Function<String, List<NftElement>> elements = cached(reader::elements);
        Function<String, NftSetKind> kinds = cached(set -> NftSetKind.of(reader.setFlags(set)));
        decoded = cached(ip -> decoder(new NftSets(elements, kinds, ip == IpFamily.IPV6)));
    }

    private Function<String, List<Rule>> decoder(NftSets sets) {
        return cached(chain -> NftDecoder.decode(rules(chain), sets));
    }

    private static <K, V> Function<K, V> cached(Function<K, V> source) {
        Map<K, V> cache = new HashMap<>();
        return key -> cache.computeIfAbsent(key, source);
    }

    /** Whether its chains receive no packets. */
    public boolean isDormant() {
        return reader.isDormant();
    }

    /**
     * @param drops whether the base chain's policy is to drop
     */
    public Verdict verdict(String baseChain, boolean drops, Packet packet) {
        return new ChainWalk(decoded.apply(packet.family()), new RuleEvaluator(packet, linkIndexes))
                .from(baseChain, drops);
    }

    List<NftRule> rules(String chain) {
        return chains.apply(chain);
    }

    @Override
    public void close() {
        reader.close();
    }
}
