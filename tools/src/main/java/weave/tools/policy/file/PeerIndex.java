package weave.tools.policy.file;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Peer;

/**
 * Finds the subjects and peers of a file that contain a given one, without comparing all pairs. It
 * also counts the steps of the analysis, which bounds its time and memory for any input.
 */
final class PeerIndex {
    /** A step takes about 100 ns, or stands for about 4 bytes. */
    private static final long STEPS_MAX = 30_000_000;

    private static final int STEPS_PER_SELECTOR_VALUE = 70;
    private static final List<String> UNLISTED = List.of("");

    private final Map<Peer, Selection> selections = new HashMap<>();

    /** Each selection is filed under the terms of one of its conditions. */
    private final Map<String, List<Selection>> byTerm = new HashMap<>();

    private final Map<Selection, List<Selection>> wider = new HashMap<>();
    private final BitSet prefixLengths = new BitSet();
    private long steps;

    /** The analysis must stop. */
    static final class Exhausted extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    void spend(long count) {
        steps += count;
        if (steps > STEPS_MAX) {
            throw new Exhausted();
        }
    }

    /** Adds a peer; all must be added before the first search. Returns its key. */
    Object add(Peer peer) {
        return switch (peer) {
            case Peer.Workloads pods -> add(pods);
            case Peer.Nodes nodes ->
                    selections.computeIfAbsent(nodes, _ -> filed(Selection.of(nodes)));
            case Peer.Block block -> {
                prefixLengths.set(block.prefix().length());
                yield block.prefix();
            }
            case Peer.Domain domain -> domain.pattern();
            case Peer.UnknownPods unknown -> unknown;
            case Peer.UnknownGroups unknown -> unknown;
        };
    }

    Selection add(Peer.Workloads pods) {
        return selections.computeIfAbsent(pods, _ -> filed(Selection.of(pods)));
    }

    private Selection filed(Selection selection) {
        spend((long) STEPS_PER_SELECTOR_VALUE * selection.size());
        selection.listedConditions().stream()
                .min(Comparator.comparingInt(terms -> filedUnder(terms.getFirst()).size()))
                .orElse(UNLISTED)
                .forEach(term ->
                        byTerm.computeIfAbsent(term, _ -> new ArrayList<>(1)).add(selection));
        return selection;
    }

    private List<Selection> filedUnder(String term) {
        return byTerm.getOrDefault(term, List.of());
    }

    /** The selections that contain one, including itself. */
    List<Selection> containing(Selection selection) {
        return wider.computeIfAbsent(
                selection,
                _ ->
                        Stream.concat(selection.listedConditions().stream(), Stream.of(UNLISTED))
                                .flatMap(terms -> filedUnder(terms.getFirst()).stream())
                                .filter(one -> contains(one, selection))
                                .toList());
    }

    private boolean contains(Selection wide, Selection narrow) {
        spend(narrow.size());
        return wide.contains(narrow);
    }

    /** Whether something may be in both. */
    boolean mayOverlap(Selection one, Selection other) {
        spend(one.size() + other.size());
        return !one.excludes(other);
    }

    /**
     * For each address family that a peer has, IPv4 first, the keys of the peers that contain it.
     */
    List<List<?>> containingByFamily(Peer peer) {
        return switch (peer) {
            case Peer.Block block -> List.of(supernets(block.prefix()));
            case Peer.Domain domain -> inBothFamilies(domain.pattern().withWiderOnes());
            default -> inBothFamilies(containing(selections.get(peer)));
        };
    }

    private List<AddressPrefix> supernets(AddressPrefix prefix) {
        return prefixLengths.stream()
                .takeWhile(length -> length <= prefix.length())
                .mapToObj(length -> new AddressPrefix(prefix.high(), prefix.low(), length))
                .filter(supernet -> supernet.contains(prefix))
                .toList();
    }

    private static List<List<?>> inBothFamilies(List<?> keys) {
        return Stream.of(AddressPrefix.IPV4, AddressPrefix.IPV6)
                .<List<?>>map(family -> Stream.concat(keys.stream(), Stream.of(family)).toList())
                .toList();
    }
}
