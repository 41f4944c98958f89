package weave.kernel.endpoint.maps;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.PolicyLayouts.State;
import weave.linux.bpf.BpfMap;

/** The open maps of one set of endpoint programs. */
public final class EndpointMaps implements AutoCloseable {
    /** These refer to each other, and are adopted together or not at all. */
    private static final Set<Table> CONNECTION_TABLE =
            EnumSet.of(Table.CONNECTIONS, Table.SLOTS, Table.ACCOUNTS);

    private static final Set<Table> FLOW_TABLE =
            EnumSet.range(Table.FLOW_COUNTS, Table.FLOW_QUOTAS);

    /** What containers have learned from DNS; adopted together or not at all. */
    private static final Set<Table> LEARNED = EnumSet.range(Table.DNS_PORTS, Table.DNS_STREAMS);

    /** Likewise. Earlier releases lack these. */
    private static final Set<Table> STANDBY = EnumSet.range(Table.DNS_SB_PORTS, Table.DNS_RECENT);

    private static final Set<Table> DOMAINS = EnumSet.range(Table.DNS_PORTS, Table.DNS_SCRATCH);

    private static final Set<Table> WITHOUT_POLICY = EnumSet.range(Table.STATE, Table.TRAFFIC);
    private static final Set<Table> WITH_POLICY = EnumSet.range(Table.STATE, Table.DROPS);

    private final Map<Table, BpfMap> maps = new EnumMap<>(Table.class);
    private int inheritedGeneration;
    private Optional<BpfMap> previousTable = Optional.empty();

    private EndpointMaps() {}

    /**
     * Adopts a predecessor's connections, learned addresses and unread flow counts, and creates the
     * other maps empty.
     *
     * @param predecessor the ids of the maps that a predecessor's program uses
     * @param tableSize of the connection table; see {@link #previousTable}
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public static EndpointMaps open(
            List<Integer> predecessor, boolean hasPolicy, boolean countsFlows, int tableSize) {
        EndpointMaps opened = new EndpointMaps();
        try {
            predecessor.forEach(id -> opened.adopt(BpfMap.ofId(id)));
            opened.openConnectionTable(tableSize);
            if (opened.has(Table.FLOWS)
                    && (!hasPolicy || !LegacyFlow.hasLive(opened.of(Table.FLOWS)))) {
                opened.discard(Table.FLOWS);
            }
            for (Table table : hasPolicy ? WITH_POLICY : WITHOUT_POLICY) {
                opened.maps.computeIfAbsent(table, Table::create);
            }
            opened.openFlowTable(hasPolicy, countsFlows);
            if (hasPolicy && opened.maps.keySet().containsAll(LEARNED)) {
                if (!opened.maps.keySet().containsAll(STANDBY)) {
                    STANDBY.forEach(opened::discard);
                }
                opened.openDomains();
            } else {
                opened.discardDomains();
            }
            return opened;
        } catch (RuntimeException failure) {
            opened.close();
            throw failure;
        }
    }

    /** A table keeps its size if a smaller one would have no room for its connections. */
    private void openConnectionTable(int size) {
        if (maps.keySet().containsAll(CONNECTION_TABLE)) {
            if (tableSize() == size || !fits(of(Table.CONNECTIONS), size)) {
                return;
            }
            previousTable = Optional.of(maps.remove(Table.CONNECTIONS));
        }
        CONNECTION_TABLE.forEach(this::discard);
        maps.put(Table.CONNECTIONS, Table.CONNECTIONS.create(size));
        maps.put(Table.SLOTS, Table.SLOTS.create(size));
    }

    /** Whether a table of this size has room for the connections of another, and for new ones. */
    private static boolean fits(BpfMap previous, int size) {
        return size >= previous.description().entriesMax()
                || Connection.countOpen(previous) <= size / 2;
    }

    private void openFlowTable(boolean hasPolicy, boolean countsFlows) {
        if (!countsFlows) {
            FLOW_TABLE.forEach(this::discard);
            return;
        }
        FLOW_TABLE.forEach(table -> maps.computeIfAbsent(table, Table::create));
        if (hasPolicy) {
            maps.put(Table.FLOW_DENIALS, Table.FLOW_DENIALS.create());
        }
    }

    /** Programs that are written from now on have the stages for domain names. */
    public void openDomains() {
        DOMAINS.forEach(table -> maps.computeIfAbsent(table, Table::create));
    }

    public void discardDomains() {
        DOMAINS.forEach(this::discard);
    }

    public boolean hasDomains() {
        return has(Table.DNS_SCRATCH);
    }

    private void adopt(BpfMap map) {
        Set<Table> adoptable = EnumSet.of(Table.FLOWS, Table.OVERFLOWS);
        adoptable.addAll(CONNECTION_TABLE);
        adoptable.addAll(FLOW_TABLE);
        adoptable.addAll(LEARNED);
        adoptable.addAll(STANDBY);
        for (Table table : adoptable) {
            if (table.matches(map.description()) && maps.putIfAbsent(table, map) == null) {
                return;
            }
        }
        try (map) {
            if (Table.STATE.matches(map.description())) {
                inheritedGeneration = (int) State.GENERATION.get(MapEntries.first(map));
            }
        }
    }

    private void discard(Table table) {
        Optional.ofNullable(maps.remove(table)).ifPresent(BpfMap::close);
    }

    /** The predecessor's last policy generation; 0 if there was none. */
    public int inheritedGeneration() {
        return inheritedGeneration;
    }

    /** The number of entries of the connection table; a power of two. */
    public int tableSize() {
        return of(Table.CONNECTIONS).description().entriesMax();
    }

    /** A predecessor's connection table of another size, until its connections are copied. */
    public Optional<BpfMap> previousTable() {
        return previousTable;
    }

    public void releasePreviousTable() {
        previousTable.ifPresent(BpfMap::close);
        previousTable = Optional.empty();
    }

    public void renewLease(int seconds) {
        int expires = Clock.now() + Clock.ticks(seconds);
        MapEntries.setFirst(of(Table.LEASE), value -> Scalar.VALUE.set(value, expires));
    }

    public boolean has(Table table) {
        return maps.containsKey(table);
    }

    public BpfMap of(Table table) {
        return maps.get(table);
    }

    @Override
    public void close() {
        releasePreviousTable();
        maps.values().forEach(BpfMap::close);
    }
}
