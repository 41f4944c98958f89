package weave.tools.policy.file;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import weave.core.policy.Peer;
import weave.core.policy.PortSet;

/** Rules of one subject and direction, by their peers. */
final class RuleTable {
    private static final int STEPS_PER_ENTRY = 30;

    /** Merging this many port ranges takes one step. */
    private static final int RANGES_PER_STEP = 8;

    private final PeerIndex index;
    private final Map<Object, Cell> cells = new HashMap<>();

    /** A rule, with the ports that it takes. */
    record Entry(AnalysedRule rule, PortSet ports) {}

    private static final class Cell {
        final List<Entry> entries = new ArrayList<>(1);
        PortSet ports = PortSet.NONE;
    }

    RuleTable(PeerIndex index) {
        this.index = index;
    }

    /** Rules must be added in their order. */
    void add(AnalysedRule rule, PortSet ports) {
        for (Peer peer : rule.peers()) {
            Cell cell = cells.computeIfAbsent(index.add(peer), _ -> new Cell());
            index.spend(STEPS_PER_ENTRY + cell.entries.size() / RANGES_PER_STEP);
            PortSet added = ports.minus(cell.ports);
            if (!added.isEmpty()) {
                cell.entries.add(new Entry(rule, added));
                cell.ports = cell.ports.plus(added);
            }
        }
    }

    /** The ports that no rule for one of these peers takes. */
    PortSet left(List<?> peers, PortSet ports) {
        PortSet left = ports;
        for (Cell cell : cells(peers).toList()) {
            left = left.minus(cell.ports);
        }
        return left;
    }

    Stream<Entry> entries(List<?> peers) {
        return cells(peers).flatMap(cell -> cell.entries.stream());
    }

    private Stream<Cell> cells(List<?> peers) {
        index.spend(peers.size());
        List<Cell> found = new ArrayList<>(2);
        for (Object peer : peers) {
            Cell cell = cells.get(peer);
            if (cell != null) {
                index.spend(cell.entries.size() / RANGES_PER_STEP);
                found.add(cell);
            }
        }
        return found.stream();
    }
}
