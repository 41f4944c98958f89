package weave.core.policy;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import weave.core.policy.DomainTables.Grant;
import weave.core.policy.PolicyCompiler.Verdicts;

/**
 * Compiles the rules with domain names. They only accept, so a name never takes a port away, and
 * the ports that several names of one address allow add up.
 */
final class DomainCompiler {
    /** The rules of all sides, numbered. */
    private final IdentityHashMap<ClusterRule, Integer> rules = new IdentityHashMap<>();

    /** The rules that list each pattern. */
    private final Map<DomainPattern, BitSet> listing = new LinkedHashMap<>();

    /** The number of each class, by the rules that match its names. */
    private final Map<BitSet, Integer> classes = new LinkedHashMap<>();

    private final List<Grant> grants = new ArrayList<>();

    private DomainCompiler() {}

    /**
     * @param sides with their numbers
     * @param extensions writes the rows of additional ports, and returns the number of their side
     */
    static DomainTables compile(
            Map<Side, Integer> sides,
            Groups groups,
            Network network,
            ToIntFunction<Verdicts> extensions) {
        DomainCompiler compiler = new DomainCompiler();
        sides.keySet().forEach(side -> side.domainRules().forEach(compiler::note));
        Map<DomainPattern, Integer> classes = new LinkedHashMap<>();
        compiler.listing.keySet().forEach(one -> classes.put(one, compiler.classOf(one)));
        sides.forEach((side, number) -> {
            if (side.hasDomainNames()) {
                compiler.addGrants(side, number, groups, extensions);
            }
        });
        Set<AddressPrefix> excluded = classes.isEmpty() ? Set.of() : network.unlearnable();
        return new DomainTables(true, classes, compiler.grants, excluded);
    }

    private void note(ClusterRule rule) {
        int number = rules.size();
        if (rules.putIfAbsent(rule, number) == null) {
            rule.connections()
                    .patterns()
                    .filter(one -> one.toString().length() <= DomainPattern.NAME_LENGTH_MAX)
                    .forEach(one -> listing.computeIfAbsent(one, _ -> new BitSet()).set(number));
        }
    }

    private int classOf(DomainPattern pattern) {
        BitSet matching = new BitSet();
        for (DomainPattern wider : pattern.withWiderOnes()) {
            Optional.ofNullable(listing.get(wider)).ifPresent(matching::or);
        }
        return classes.computeIfAbsent(matching, _ -> classes.size());
    }

    /** Only address ranges count: a name never allows the address of a workload or node. */
    private void addGrants(
            Side side, int number, Groups groups, ToIntFunction<Verdicts> extensions) {
        Map<Integer, Integer> positions = new HashMap<>();
        side.domainRules().forEach(rule -> positions.put(rules.get(rule), positions.size()));
        List<Integer> special = groups.rangesMatchedBy(side);
        Optional<List<PortSet>> usual =
                groups.rangeOutside(special).map(side::allowedByDomainRules);
        // Most ranges are alike in this respect.
        Map<List<PortSet>, List<Integer>> others = new LinkedHashMap<>();
        for (int group : special) {
            others.computeIfAbsent(
                            side.allowedByDomainRules(groups.example(group)),
                            _ -> new ArrayList<>())
                    .add(group);
        }
        classes.forEach((matching, domainClass) -> {
            List<Integer> own =
                    matching.stream()
                            .filter(positions::containsKey)
                            .mapToObj(positions::get)
                            .toList();
            if (own.isEmpty()) {
                return;
            }
            PortSet usually = usual.map(byRule -> union(byRule, own)).orElse(PortSet.NONE);
            Map<Integer, PortSet> differing = new LinkedHashMap<>();
            others.forEach((byRule, members) -> {
                PortSet allowed = union(byRule, own);
                if (!allowed.equals(usually)) {
                    members.forEach(group -> differing.put(group, allowed));
                }
            });
            int extension = extensions.applyAsInt(new Verdicts(usually, differing));
            grants.add(new Grant(number, domainClass, extension));
        });
    }

    private static PortSet union(List<PortSet> byRule, List<Integer> positions) {
        return PortSet.of(positions.stream().map(byRule::get).toList());
    }
}
