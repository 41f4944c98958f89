package weave.kernel.endpoint;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import weave.core.policy.AddressPrefix;
import weave.core.policy.PolicyTables;
import weave.core.policy.PolicyTables.Sides;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.MapEntries;
import weave.kernel.endpoint.maps.PolicyLayouts.GroupKey;
import weave.kernel.endpoint.maps.PolicyLayouts.PortsKey;
import weave.kernel.endpoint.maps.PolicyLayouts.RowKey;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.PolicyLayouts.Subject;
import weave.kernel.endpoint.maps.PolicyLayouts.SubjectKey;
import weave.kernel.endpoint.maps.PolicyLayouts.Untranslated;
import weave.kernel.endpoint.maps.Table;

/**
 * The entries of one epoch in the kernel's tables: written as a whole, and removed as a whole. It
 * outlives its {@link PolicyTables} and must not refer to them, because they hold all policies.
 */
final class Epoch {
    private static final int PROTOCOL_BITS = Byte.SIZE;
    private static final int PORT_BITS = Short.SIZE;

    /** Those of the protocol and of the byte behind it. */
    private static final int BEFORE_PORT_BITS = 2 * PROTOCOL_BITS;

    private final EndpointMaps maps;
    private final int number;
    private final List<AddressPrefix> prefixes;
    private final Map<AddressPrefix, PolicyTables.Untranslated> untranslated;
    private final List<List<PolicyTables.Row>> rows;
    private final DomainEpoch domains;
    private final List<Integer> ports;
    private final List<PortPrefix> portPrefixes;

    /**
     * @param number that no table has entries of
     * @param ports whose subjects will be written
     * @param reading see {@link DomainEpoch}
     */
    Epoch(
            EndpointMaps maps,
            int number,
            PolicyTables tables,
            List<Integer> ports,
            WatchedNames reading) {
        this.maps = maps;
        this.number = number;
        this.prefixes = List.copyOf(tables.groups().keySet());
        this.untranslated = tables.untranslated();
        this.domains = new DomainEpoch(maps, number, tables.domains(), reading);
        this.rows = List.of(tables.rows(), domains.rows());
        this.ports = List.copyOf(ports);
        this.portPrefixes = portPrefixes(tables.ports());
    }

    /**
     * Protocols, or ports of one, that begin with the same bits and are allowed by a port set.
     *
     * @param bits of both
     */
    private record PortPrefix(int set, int protocol, int port, int bits) {}

    int number() {
        return number;
    }

    /**
     * Writes all entries.
     *
     * @param groups those of the constructor's tables
     * @throws weave.linux.LinuxException if there is no room
     */
    void write(Map<AddressPrefix, Integer> groups, Map<Integer, Sides> subjects) {
        MapEntries.put(
                maps.of(Table.GROUPS),
                prefixes,
                this::groupKey,
                (value, prefix) -> Scalar.VALUE.set(value, groups.get(prefix)));
        MapEntries.put(
                maps.of(Table.UNTRANSLATED),
                untranslated.keySet(),
                this::groupKey,
                (value, address) -> {
                    PolicyTables.Untranslated entry = untranslated.get(address);
                    Untranslated.GROUP.set(value, entry.group());
                    Untranslated.IS_FINAL_AT_BRIDGE.set(value, entry.isFinalAtBridge() ? 1 : 0);
                });
        for (List<PolicyTables.Row> some : rows) {
            MapEntries.put(
                    maps.of(Table.ROWS),
                    some,
                    this::rowKey,
                    (value, row) -> Scalar.VALUE.set(value, row.ports()));
        }
        domains.write(this::groupKey);
        MapEntries.put(
                maps.of(Table.PORTS),
                portPrefixes,
                this::portsKey,
                (value, _) -> Scalar.VALUE.set(value, 1));
        MapEntries.put(
                maps.of(Table.SUBJECTS),
                ports,
                this::subjectKey,
                (value, port) -> {
                    Subject.INGRESS.set(value, subjects.get(port).ingress());
                    Subject.EGRESS.set(value, subjects.get(port).egress());
                });
    }

    /** Removes all of it, as far as it was written. */
    void remove() {
        MapEntries.remove(maps.of(Table.SUBJECTS), ports, this::subjectKey);
        MapEntries.remove(maps.of(Table.GROUPS), prefixes, this::groupKey);
        MapEntries.remove(maps.of(Table.UNTRANSLATED), untranslated.keySet(), this::groupKey);
        rows.forEach(some -> MapEntries.remove(maps.of(Table.ROWS), some, this::rowKey));
        domains.remove(this::groupKey);
        MapEntries.remove(maps.of(Table.PORTS), portPrefixes, this::portsKey);
    }

    private void subjectKey(MemorySegment key, int port) {
        SubjectKey.EPOCH.set(key, number);
        SubjectKey.IFINDEX.set(key, port);
    }

    private void groupKey(MemorySegment key, AddressPrefix prefix) {
        GroupKey.PREFIX_BITS.set(key, GroupKey.FIXED_BITS + prefix.length());
        GroupKey.EPOCH.set(key, number);
        Addresses.setAddress(GroupKey.ADDRESS, key, prefix);
    }

    private void rowKey(MemorySegment key, PolicyTables.Row row) {
        RowKey.EPOCH.set(key, number);
        RowKey.SIDE.set(key, row.side());
        RowKey.GROUP.set(key, row.group());
    }

    private void portsKey(MemorySegment key, PortPrefix prefix) {
        PortsKey.PREFIX_BITS.set(key, PortsKey.FIXED_BITS + prefix.bits);
        PortsKey.EPOCH.set(key, number);
        PortsKey.SET.set(key, prefix.set);
        PortsKey.PROTOCOL.set(key, prefix.protocol);
        Addresses.setPort(PortsKey.PORT, key, prefix.port);
    }

    private static List<PortPrefix> portPrefixes(List<PortSet> sets) {
        List<PortPrefix> prefixes = new ArrayList<>();
        for (int i = PolicyTables.ALL_PORTS; i < sets.size(); i++) {
            int set = i + 1;
            for (PortSet.Range range : sets.get(i).ranges()) {
                int protocol = range.protocol().number();
                cut(
                        range.first(),
                        range.last(),
                        PORT_BITS,
                        (port, bits) ->
                                prefixes.add(
                                        new PortPrefix(
                                                set, protocol, port, BEFORE_PORT_BITS + bits)));
            }
            if (sets.get(i).containsOthers()) {
                addOthers(prefixes, set);
            }
        }
        return prefixes;
    }

    /** Adds all protocols that have no ports. */
    private static void addOthers(List<PortPrefix> prefixes, int set) {
        int first = 0;
        for (int protocol = 0; protocol <= 1 << PROTOCOL_BITS; protocol++) {
            if (protocol == 1 << PROTOCOL_BITS || Protocol.of(protocol).isPresent()) {
                cut(
                        first,
                        protocol - 1,
                        PROTOCOL_BITS,
                        (from, bits) -> prefixes.add(new PortPrefix(set, from, 0, bits)));
                first = protocol + 1;
            }
        }
    }

    /** Takes a piece of a range: numbers that begin with as many bits of the first one. */
    @FunctionalInterface
    private interface Pieces {
        void add(int first, int bits);
    }

    /** Cuts a range into pieces, each as large as its first number and its end allow. */
    private static void cut(int first, int last, int width, Pieces pieces) {
        int from = first;
        while (from <= last) {
            int free = from == 0 ? width : Integer.numberOfTrailingZeros(from);
            while (from + (1 << free) - 1 > last) {
                free--;
            }
            pieces.add(from, width - free);
            from += 1 << free;
        }
    }
}
