package weave.tools.observe.page;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Condenses pairs of hosts into few messages: a host that occurs in many pairs is grouped with all
 * of its partners, since it is the likely cause.
 */
final class HostPairGrouper {
    /** Further groups are dropped; the list would be too long to read. */
    private static final int GROUPS_MAX = 50;

    private final Map<Integer, BitSet> others = new TreeMap<>();

    /** A host and the hosts that it is paired with. */
    record Group(int host, BitSet others) {
        boolean isPair() {
            return others.cardinality() == 1;
        }
    }

    void add(int one, int other) {
        others.computeIfAbsent(one, _ -> new BitSet()).set(other);
        others.computeIfAbsent(other, _ -> new BitSet()).set(one);
    }

    /** Returns the groups, largest first, and removes all pairs. */
    List<Group> drainGroups() {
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
        BitSet partners = others.remove(host);
        partners.stream()
                .forEach(other ->
                        others.computeIfPresent(
                                other,
                                (_, left) -> {
                                    left.clear(host);
                                    return left.isEmpty() ? null : left;
                                }));
        return partners;
    }
}
