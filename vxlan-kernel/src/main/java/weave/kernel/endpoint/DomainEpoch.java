package weave.kernel.endpoint;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.policy.AddressPrefix;
import weave.core.policy.DomainPattern;
import weave.core.policy.DomainTables;
import weave.core.policy.PolicyTables.Row;
import weave.kernel.endpoint.maps.DomainLayouts;
import weave.kernel.endpoint.maps.DomainLayouts.NameKey;
import weave.kernel.endpoint.maps.DomainLayouts.PatternMatch;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.MapEntries;
import weave.kernel.endpoint.maps.Table;

/** The entries of one {@link Epoch} for domain names. */
final class DomainEpoch {
    /** The class of a watched pattern that no enforced one includes. No side has a grant for it. */
    private static final int NO_CLASS = 1 << 30;

    private final EndpointMaps maps;
    private final int number;
    private final DomainTables tables;
    private final Map<DomainPattern, Integer> ids = new HashMap<>();
    private final Table names;
    private final Set<Integer> readingPorts;

    /** The patterns of the trie: the enforced ones, and as many watched ones as fit. */
    private final Set<DomainPattern> patterns;

    /**
     * Has no entries if the programs lack the stage.
     *
     * @param reading all ports that read their answers, and the watched patterns
     */
    DomainEpoch(EndpointMaps maps, int number, DomainTables tables, WatchedNames reading) {
        this.maps = maps;
        this.number = number;
        this.tables = maps.hasDomains() ? tables : DomainTables.NONE;
        this.names = number % 2 == 0 ? Table.DNS_EVEN : Table.DNS_ODD;
        this.tables.classes().keySet().forEach(pattern -> ids.put(pattern, id(pattern)));
        this.readingPorts = maps.hasDomains() ? reading.ports() : Set.of();
        this.patterns = new HashSet<>(ids.keySet());
        reading.patterns().stream()
                .filter(one -> one.toString().length() <= DomainPattern.NAME_LENGTH_MAX)
                .takeWhile(_ -> patterns.size() < names.capacity())
                .forEach(patterns::add);
    }

    private static int id(DomainPattern pattern) {
        try {
            byte[] text = pattern.toString().getBytes(US_ASCII);
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text)).getInt();
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** What goes into the table of rows; see the constants of {@link DomainLayouts}. */
    List<Row> rows() {
        Set<Row> rows = new HashSet<>();
        for (DomainTables.Grant grant : tables.grants()) {
            int group = DomainLayouts.FIRST_CLASS - grant.domainClass();
            rows.add(new Row(grant.side(), group, grant.extension()));
            rows.add(new Row(grant.side(), DomainLayouts.HAS_NAMES, 1));
        }
        ids.forEach((pattern, id) ->
                rows.add(new Row(DomainLayouts.PATTERNS, id, tables.classes().get(pattern))));
        readingPorts.forEach(port -> rows.add(new Row(DomainLayouts.READING_PORTS, port, 1)));
        return List.copyOf(rows);
    }

    void write(MapEntries.Encoder<AddressPrefix> rangeKey) {
        if (maps.hasDomains()) {
            MapEntries.put(maps.of(Table.DNS_EXCLUDED), tables.excluded(), rangeKey, (_, _) -> {});
            MapEntries.put(maps.of(names), patterns, DomainEpoch::nameKey, this::match);
        }
    }

    /** A watched pattern stands for the enforced one that would match its names otherwise. */
    private void match(MemorySegment value, DomainPattern pattern) {
        Optional<DomainPattern> enforced =
                pattern.withWiderOnes().stream().filter(ids::containsKey).findFirst();
        PatternMatch.EPOCH.set(value, number);
        PatternMatch.CLASS.set(value, enforced.map(tables.classes()::get).orElse(NO_CLASS));
        PatternMatch.ID.set(value, enforced.map(ids::get).orElse(0));
    }

    void remove(MapEntries.Encoder<AddressPrefix> rangeKey) {
        if (maps.hasDomains()) {
            MapEntries.remove(maps.of(names), patterns, DomainEpoch::nameKey);
            MapEntries.remove(maps.of(Table.DNS_EXCLUDED), tables.excluded(), rangeKey);
        }
    }

    private static void nameKey(MemorySegment key, DomainPattern pattern) {
        StringBuilder text = new StringBuilder(pattern.domain()).reverse();
        byte[] prefix =
                text.append(pattern.isWildcard() ? '.' : '\0').toString().getBytes(US_ASCII);
        NameKey.PREFIX_BITS.set(key, (long) prefix.length * Byte.SIZE);
        MemorySegment.copy(prefix, 0, key, JAVA_BYTE, NameKey.TEXT.offset(), prefix.length);
    }
}
