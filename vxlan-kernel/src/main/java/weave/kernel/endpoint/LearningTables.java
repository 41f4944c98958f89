package weave.kernel.endpoint;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.DomainLayouts.Learned;
import weave.kernel.endpoint.maps.DomainLayouts.NameKey;
import weave.kernel.endpoint.maps.DomainLayouts.PortState;
import weave.kernel.endpoint.maps.DomainLayouts.RingEntry;
import weave.kernel.endpoint.maps.DomainLayouts.RingKey;
import weave.kernel.endpoint.maps.DomainLayouts.Server;
import weave.kernel.endpoint.maps.DomainLayouts.SlotKey;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.MapEntries;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.SourceTable;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.endpoint.program.ContainerRing;
import weave.kernel.link.Links;
import weave.linux.bpf.BpfMap;

/** The daemon's access to the maps of the {@code DnsSnooper}, while they exist. */
final class LearningTables {
    private final EndpointMaps maps;

    /** The ports that have a {@link PortState}. */
    private final Set<Integer> ports = new HashSet<>();

    private Resolvers written = Resolvers.NONE;

    LearningTables(EndpointMaps maps) {
        this.maps = maps;
        maps.of(Table.DNS_PORTS).forEach((key, _) -> ports.add((int) Scalar.VALUE.get(key)));
        // An earlier release has left its ports without a state for standby.
        Set<Integer> lacking = new HashSet<>(ports);
        maps.of(Table.DNS_SB_PORTS)
                .forEach((key, _) -> lacking.remove((int) Scalar.VALUE.get(key)));
        addState(Table.DNS_SB_PORTS, lacking);
    }

    private void addState(Table table, Collection<Integer> some) {
        MapEntries.put(maps.of(table), some, SourceTable::portKey, (_, _) -> {});
    }

    /**
     * @param subjects ports that are known to exist
     * @param reading those that read their answers
     */
    void prepare(Resolvers resolvers, Set<Integer> subjects, Set<Integer> reading) {
        trust(resolvers);
        removeVanished(subjects);
        for (int port : reading) {
            if (!ports.contains(port)) {
                addState(Table.DNS_SB_PORTS, List.of(port));
                addState(Table.DNS_PORTS, List.of(port));
                ports.add(port);
            }
        }
    }

    /** After an exception, no server is trusted that is not in either set. */
    void trust(Resolvers resolvers) {
        if (resolvers.equals(written)) {
            return;
        }
        BpfMap map = maps.of(Table.DNS_SERVERS);
        MapEntries.Encoder<AddressPrefix> key =
                (struct, address) -> Addresses.setAddress(Server.ADDRESS, struct, address);
        Set<AddressPrefix> gone = new HashSet<>(written.addresses());
        gone.removeAll(resolvers.addresses());
        MapEntries.remove(map, gone, key);
        // Equals no real value, so that a failure below is retried.
        written = new Resolvers(resolvers.addresses(), Set.of(), -1);
        int grace = resolvers.graceSeconds() == 0 ? 0 : Clock.ticks(resolvers.graceSeconds());
        MapEntries.put(
                map,
                resolvers.addresses(),
                key,
                (value, address) -> {
                    Server.GRACE_TICKS.set(value, grace);
                    Server.IS_AT_BRIDGE.set(value, resolvers.atBridge().contains(address) ? 1 : 0);
                });
        written = resolvers;
    }

    /**
     * Removes the entries of ports that no longer exist. Any other port keeps its addresses, as its
     * rules may return.
     */
    private void removeVanished(Set<Integer> subjects) {
        List<Integer> missing = ports.stream().filter(port -> !subjects.contains(port)).toList();
        if (missing.isEmpty()) {
            return;
        }
        try (Links links = new Links()) {
            missing.stream().filter(port -> links.byIndex(port).isEmpty()).forEach(this::remove);
        }
    }

    void remove(int port) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment index = arena.allocateFrom(JAVA_INT, port);
            MemorySegment state = arena.allocate(PortState.LAYOUT.size(), Long.BYTES);
            MemorySegment slot = arena.allocate(SlotKey.LAYOUT.size(), Long.BYTES);
            MemorySegment key = arena.allocate(RingKey.LAYOUT.size(), Long.BYTES);

            SlotKey.IFINDEX.set(slot, port);
            for (ContainerRing ring : ContainerRing.values()) {
                SlotKey.RING.set(slot, ring.ordinal());
                maps.of(ring.portTable()).lookup(index, state.fill((byte) 0));
                for (int i = 0; i < ring.usedSlots(state); i++) {
                    SlotKey.SLOT.set(slot, i);
                    if (maps.of(ring.slotTable()).lookup(slot, key)) {
                        maps.of(ring.table).delete(key);
                        if (ring == ContainerRing.STREAMS) {
                            maps.of(Table.DNS_PARTIAL).delete(key);
                        }
                        maps.of(ring.slotTable()).delete(slot);
                    }
                }
            }
            maps.of(Table.DNS_PORTS).delete(index);
            maps.of(Table.DNS_SB_PORTS).delete(index);
        }
        ports.remove(port);
    }

    /** Those that last longest come first. */
    List<LearnedName> names(int port, AddressPrefix address) {
        Set<String> seen = new HashSet<>();
        return Stream.of(Table.DNS_LEARNED, Table.DNS_STANDBY)
                .flatMap(table -> read(table, Learned.WAYS, port, address).stream())
                .sorted(Comparator.comparingInt(LearnedName::secondsLeft).reversed())
                .filter(one -> seen.add(one.name()))
                .toList();
    }

    Optional<LearnedName> latest(int port, AddressPrefix address) {
        return read(Table.DNS_RECENT, 1, port, address).stream().findFirst();
    }

    private List<LearnedName> read(Table table, int ways, int port, AddressPrefix address) {
        if (!ports.contains(port)) {
            return List.of();
        }
        List<LearnedName> names = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment key = arena.allocate(RingKey.LAYOUT.size(), Long.BYTES);
            MemorySegment value = arena.allocate(Learned.LAYOUT.size(), Long.BYTES);
            Addresses.setAddress(RingKey.ADDRESS, key, address);
            RingKey.IFINDEX.set(key, port);
            for (int way = 0; way < ways; way++) {
                RingKey.NUMBER.set(key, way);
                if (maps.of(table).lookup(key, value)) {
                    long expires = RingEntry.EXPIRES.get(value);
                    int left = expires == 0 ? LearnedName.NEVER_VALID : Clock.secondsUntil(expires);
                    names.add(new LearnedName(name(Learned.NAME.slice(value)), left));
                }
            }
        }
        return names;
    }

    private static String name(MemorySegment nameKey) {
        String padded = new String(NameKey.TEXT.slice(nameKey).toArray(JAVA_BYTE), ISO_8859_1);
        return new StringBuilder(padded.substring(0, padded.indexOf('\0'))).reverse().toString();
    }

    Map<Integer, DomainStatus.Counts> counts() {
        Map<Long, Long> standby = new HashMap<>();
        maps.of(Table.DNS_SB_PORTS)
                .forEach((key, state) ->
                        standby.put(Scalar.VALUE.get(key), PortState.EVICTED.get(state)));
        Map<Integer, DomainStatus.Counts> counts = new HashMap<>();
        maps.of(Table.DNS_PORTS)
                .forEach((key, state) -> {
                    long port = Scalar.VALUE.get(key);
                    counts.put((int) port, counts(state, standby.getOrDefault(port, 0L)));
                });
        return counts;
    }

    private static DomainStatus.Counts counts(MemorySegment state, long evictedStandby) {
        long untrusted = PortState.UNTRUSTED.get(state);
        return new DomainStatus.Counts(
                PortState.LEARNED.get(state),
                untrusted,
                Optional.of(Addresses.getAddress(PortState.LAST_UNTRUSTED, state))
                        .filter(_ -> untrusted > 0),
                PortState.INCOMPLETE.get(state),
                PortState.EVICTED.get(state),
                evictedStandby);
    }
}
