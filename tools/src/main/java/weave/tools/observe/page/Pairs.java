package weave.tools.observe.page;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Pairs of hosts, told in few lines: a host that is in many of them is named with all the others,
 * as the reason is most likely there.
 */
final class Pairs {
    /** More lines than anybody reads. */
    private static final int GROUPS_MAX = 50;

    private final Map<Integer, BitSet> others = new TreeMap<>();

    /** One host, and those with whom it makes pairs. */
    record Group(int host, BitSet others) {
        boolean isPair() {
            return others.cardinality() == 1;
        }
    }

    void add(int one, int other) {
        others.computeIfAbsent(one, _ -> new BitSet()).set(other);
        others.computeIfAbsent(other, _ -> new BitSet()).set(one);
    }

    /** The largest first. Takes the pairs out. */
    List<Group> take() {
        List<Group> groups = new ArrayList<>();
        while (!others.isEmpty() && groups.size() < GROUPS_MAX) {
            int most = 0;
            int count = 0;
            for (Map.Entry<Integer, BitSet> host : others.entrySet()) {
                if (host.getValue().cardinality() > count) {
                    most = host.getKey();
                    count = host.getValue().cardinality();
                }
            }
            groups.add(new Group(most, remove(most)));
        }
        others.clear();
        return groups;
    }

    private BitSet remove(int host) {
        BitSet its = others.remove(host);
        its.stream()
                .forEach(other ->
                        others.computeIfPresent(
                                other,
                                (_, left) -> {
                                    left.clear(host);
                                    return left.isEmpty() ? null : left;
                                }));
        return its;
    }
}
