package weave.kernel.policy;

import static weave.linux.bpf.BpfConstants.BPF_EXIST;

import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import weave.kernel.link.Links;
import weave.linux.bpf.BpfMap;

/** Reads the whole connection table, and expires the entries of ports that no longer exist. */
final class ConnectionCensus {
    private final int now = Clock.now();
    private final Map<Integer, Integer> established = new HashMap<>();
    private int open;
    private int translated;
    private int entries;

    private ConnectionCensus() {}

    /** Uses a handle of its own, so that it delays no other thread. */
    static ConnectionCounts take(int tableId) {
        try (BpfMap table = BpfMap.ofId(tableId)) {
            ConnectionCensus census = of(table);
            Set<Integer> gone = census.vanishedPorts();
            if (!gone.isEmpty()) {
                expire(table, gone);
                census = of(table);
            }
            return new ConnectionCounts(
                    census.open,
                    census.translated,
                    table.description().entriesMax(),
                    census.entries,
                    Map.copyOf(census.established));
        }
    }

    private static ConnectionCensus of(BpfMap table) {
        ConnectionCensus census = new ConnectionCensus();
        table.forEach(census::add);
        return census;
    }

    /** The entries that are neither closed nor expired. */
    static int entries(BpfMap table) {
        return of(table).entries;
    }

    private void add(MemorySegment key, MemorySegment entry) {
        if (!Connection.isOpen(entry, now)) {
            return;
        }
        entries++;
        long flags = Connection.FLAGS.get(entry);
        if (ConnectionKey.KIND.get(key) == ConnectionKey.CONNECTION
                && (flags & Connection.RESERVED) == 0) {
            open++;
            translated += (flags & Connection.TRANSLATED) != 0 ? 1 : 0;
        }
        if (Connection.isEstablished(entry)) {
            established.merge((int) ConnectionKey.IFINDEX.get(key), 1, Integer::sum);
        }
    }

    private Set<Integer> vanishedPorts() {
        Set<Integer> gone = new HashSet<>(established.keySet());
        if (!gone.isEmpty()) {
            try (Links links = new Links()) {
                links.all().forEach(link -> gone.remove(link.index()));
            }
        }
        return gone;
    }

    /** Only the programs delete entries, because that frees a slot and changes an account. */
    private static void expire(BpfMap table, Set<Integer> ports) {
        table.forEach((key, entry) -> {
            if (ports.contains((int) ConnectionKey.IFINDEX.get(key))) {
                Connection.EXPIRES.set(entry, 0);
                // This fails if a program has evicted the entry meanwhile.
                var _ = table.update(key.address(), entry.address(), BPF_EXIST);
            }
        });
    }
}
