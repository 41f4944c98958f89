package weave.core.policy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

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
        return allowed(side, group(address));
    }

    /** The same for an address that the container has resolved under these normalised names. */
    public PortSet allowed(int side, AddressPrefix address, List<String> names) {
        PortSet allowed = allowed(side, address);
        if (tables.domains().excluded().stream().anyMatch(range -> range.contains(address))) {
            return allowed;
        }
        for (String name : names) {
            Optional<Integer> domainClass =
                    new DomainPattern(name, false)
                            .withWiderOnes().stream()
                                    .map(tables.domains().classes()::get)
                                    .filter(Objects::nonNull)
                                    .findFirst();
            for (DomainTables.Grant grant : tables.domains().grants()) {
                if (grant.side() == side && domainClass.equals(Optional.of(grant.domainClass()))) {
                    allowed = allowed.plus(allowed(grant.extension(), address));
                }
            }
        }
        return allowed;
    }

    /** The same for a packet that is delivered to the address, and not to a backend. */
    public PortSet allowedFinal(int side, AddressPrefix address) {
        PolicyTables.Untranslated entry = tables.untranslated().get(address);
        return allowed(side, entry == null ? group(address) : entry.group());
    }

    private PortSet allowed(int side, int group) {
        if (side == PolicyTables.OPEN) {
            return PortSet.ALL;
        }
        int usual =
                rows.getOrDefault(
                        new RowKey(side, PolicyTables.OTHER_GROUPS), PolicyTables.NO_PORTS);
        int ports = rows.getOrDefault(new RowKey(side, group), usual);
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
