package weave.kernel.endpoint;

import static weave.linux.bpf.BpfConstants.BPF_EXIST;

import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.link.Link;
import weave.linux.bpf.BpfMap;

/** Reads the whole connection table, and expires the entries of ports that no longer exist. */
final class ConnectionCensus {
    /** The number of parts of a full table, between which the caller may do urgent work. */
    private static final int PARTS = 32;

    private final int now = Clock.now();
    private final Map<Integer, Integer> established = new HashMap<>();
    private int open;
    private int translated;
    private int entries;

    private ConnectionCensus() {}

    /** Uses a handle of its own, so that it delays no other thread. */
    static ConnectionCounts take(int tableId, Supplier<List<Link>> links, Runnable betweenParts) {
        try (BpfMap table = BpfMap.ofId(tableId)) {
            ConnectionCensus census = of(table, betweenParts);
            Set<Integer> gone = census.vanishedPorts(links);
            if (!gone.isEmpty()) {
                expire(table, gone, betweenParts);
                census = of(table, betweenParts);
            }
            return new ConnectionCounts(
                    census.open,
                    census.translated,
                    table.description().entriesMax(),
                    census.entries,
                    Map.copyOf(census.established));
        }
    }

    private static ConnectionCensus of(BpfMap table, Runnable betweenParts) {
        ConnectionCensus census = new ConnectionCensus();
        visit(table, census::add, betweenParts);
        return census;
    }

    private static void visit(
            BpfMap table, BiConsumer<MemorySegment, MemorySegment> visitor, Runnable betweenParts) {
        int partSize = table.description().entriesMax() / PARTS;
        AtomicInteger visited = new AtomicInteger();
        table.forEach((key, entry) -> {
            visitor.accept(key, entry);
            if (visited.incrementAndGet() % partSize == 0) {
                betweenParts.run();
            }
        });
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

    private Set<Integer> vanishedPorts(Supplier<List<Link>> links) {
        Set<Integer> gone = new HashSet<>(established.keySet());
        if (!gone.isEmpty()) {
            links.get().forEach(link -> gone.remove(link.index()));
        }
        return gone;
    }

    /** Only the programs delete entries, because that frees a slot and changes an account. */
    private static void expire(BpfMap table, Set<Integer> ports, Runnable betweenParts) {
        visit(
                table,
                (key, entry) -> {
                    if (ports.contains((int) ConnectionKey.IFINDEX.get(key))) {
                        Connection.EXPIRES.set(entry, 0);
                        // This fails if a program has evicted the entry meanwhile.
                        var _ = table.update(key.address(), entry.address(), BPF_EXIST);
                    }
                },
                betweenParts);
    }
}
