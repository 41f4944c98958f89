package weave.kernel.endpoint;

import static weave.linux.bpf.BpfConstants.BPF_EXIST;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Field;

/**
 * Copies a predecessor's connections into a table of another size. The programs of both tables may
 * be running, so {@link #copy} is called before the ports get the new programs, and again after.
 */
final class TableMigration {
    private static final int SLOT_ATTEMPTS = 256;

    private final EndpointMaps maps;
    private final int now = Clock.now();
    private final SplittableRandom random = new SplittableRandom();
    private final Map<Integer, Integer> charges = new HashMap<>();
    private final MemorySegment index;
    private final MemorySegment owner;
    private final MemorySegment present;

    private TableMigration(EndpointMaps maps, Arena arena) {
        this.maps = maps;
        index = arena.allocate(Scalar.LAYOUT.size(), Long.BYTES);
        owner = arena.allocate(ConnectionKey.LAYOUT.size(), Long.BYTES);
        present = arena.allocate(Connection.LAYOUT.size(), Long.BYTES);
    }

    static void copy(BpfMap previous, EndpointMaps maps) {
        try (Arena arena = Arena.ofConfined()) {
            TableMigration migration = new TableMigration(maps, arena);
            try {
                previous.forEach(migration::copy);
            } finally {
                migration.charges.forEach(migration::charge);
            }
        }
    }

    private void copy(MemorySegment key, MemorySegment entry) {
        if (Connection.EXPIRES.get(entry) <= now) {
            return;
        }
        if (maps.of(Table.CONNECTIONS).lookup(key, present)) {
            merge(key, entry);
        } else if (Connection.isOpen(entry, now) && findFreeSlot()) {
            Connection.SLOT.set(entry, Scalar.VALUE.get(index));
            maps.of(Table.SLOTS).update(index, key);
            maps.of(Table.CONNECTIONS).update(key, entry);
            charges.merge((int) Connection.ACCOUNT.get(entry), 1, Integer::sum);
        }
    }

    private boolean findFreeSlot() {
        for (int i = 0; i < SLOT_ATTEMPTS; i++) {
            Scalar.VALUE.set(index, random.nextInt(maps.tableSize()));
            if (maps.of(Table.SLOTS).lookup(index, owner)
                    && ConnectionKey.IFINDEX.get(owner) == 0) {
                return true;
            }
        }
        return false;
    }

    /** The previous table has seen a connection's start, unless the ports have been used again. */
    private void merge(MemorySegment key, MemorySegment entry) {
        boolean isSame = Connection.SEQUENCE.get(entry) == Connection.SEQUENCE.get(present);
        if (!isSame && !Connection.isOpen(entry, now)) {
            return;
        }
        for (Field state : List.of(Connection.SENT, Connection.RECEIVED)) {
            state.set(entry, state.get(entry) | (isSame ? state.get(present) : 0));
        }
        if (isSame
                && Connection.SENT.get(entry) == Connection.SENT.get(present)
                && Connection.RECEIVED.get(entry) == Connection.RECEIVED.get(present)) {
            return;
        }
        for (Field own : List.of(Connection.SLOT, Connection.ACCOUNT)) {
            own.set(entry, own.get(present));
        }
        // This fails if a program has evicted the entry meanwhile.
        var _ = maps.of(Table.CONNECTIONS).update(key.address(), entry.address(), BPF_EXIST);
    }

    private void charge(int account, int entries) {
        MemorySegment load = owner.asSlice(0, Scalar.LAYOUT.size());
        Scalar.VALUE.set(index, account);
        if (maps.of(Table.ACCOUNTS).lookup(index, load)) {
            Scalar.VALUE.set(load, Scalar.VALUE.get(load) + entries);
            maps.of(Table.ACCOUNTS).update(index, load);
        }
    }
}
