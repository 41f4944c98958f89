package weave.core.policy;

import java.util.HashMap;
import java.util.Map;

/** Reads {@link PolicyTables} as the kernel's programs do. */
public final class TableLookup {
    private final PolicyTables tables;
    private final Map<RowKey, Integer> rows = new HashMap<>();

    private record RowKey(int side, int group) {}

    public TableLookup(PolicyTables tables) {
        this.tables = tables;
        tables.rows().forEach(row -> rows.put(new RowKey(row.side(), row.group()), row.ports()));
    }

    /** The destination ports that a side allows with this address at the other end. */
    public PortSet allowed(int side, AddressPrefix address) {
        if (side == PolicyTables.OPEN) {
            return PortSet.ALL;
        }
        int usual =
                rows.getOrDefault(
                        new RowKey(side, PolicyTables.OTHER_GROUPS), PolicyTables.NO_PORTS);
        int ports = rows.getOrDefault(new RowKey(side, group(address)), usual);
        return ports == PolicyTables.NO_PORTS ? PortSet.NONE : tables.ports().get(ports - 1);
    }

    private int group(AddressPrefix address) {
        for (int length = address.length(); length >= 0; length--) {
            Integer group =
                    tables.groups().get(new AddressPrefix(address.high(), address.low(), length));
            if (group != null) {
                return group;
            }
        }
        return PolicyTables.OTHER_GROUPS;
    }
}
