package weave.kernel.endpoint.maps;

import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import weave.core.frame.Ethernet;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;

/** Keeps the maps of {@code SourceCheck} equal to the latest {@link Sources}. */
public final class SourceTable {
    /** The first bytes of the multicast address that stands for a MAC address in the trie. */
    public static final int MAC_MARK = 0xFFFF;

    /** An address, whose value is its owner's port. MAC addresses are {@code ffff::MAC}. */
    public static final class OwnerKey {
        public static final Struct LAYOUT = new Struct();
        public static final Field PREFIX_BITS = LAYOUT.u32();
        public static final Field ADDRESS = LAYOUT.bytes(Addresses.LENGTH);

        private OwnerKey() {}
    }

    /** A port's usual sources, which spare most packets the lookups in the trie. */
    public static final class Sender {
        public static final Struct LAYOUT = new Struct();
        public static final Field ADDRESS = LAYOUT.bytes(Addresses.LENGTH);
        public static final Field MAC = LAYOUT.bytes(Ethernet.MAC_LENGTH);
        public static final Field HAS_MAC = LAYOUT.u8();
        public static final Field IS_EXEMPT = LAYOUT.u8();

        private Sender() {}
    }

    private final EndpointMaps maps;

    /** What the kernel is known to have; an address that is mapped to -1 may have any owner. */
    private final Map<AddressPrefix, Integer> owners = new HashMap<>();

    private final Set<Integer> senders = new HashSet<>();

    public SourceTable(EndpointMaps maps) {
        this.maps = maps;
    }

    public void write(Sources sources) {
        Map<AddressPrefix, Integer> wanted = new HashMap<>(sources.addresses());
        sources.macs().forEach((mac, port) -> wanted.put(asAddress(mac), port));
        writeOwners(wanted);
        writeSenders(sources);
        MapEntries.setFirst(
                maps.of(Table.STRICT),
                value -> Scalar.VALUE.set(value, sources.isStrict() ? 1 : 0));
    }

    static AddressPrefix asAddress(long mac) {
        long high = (long) MAC_MARK << (Long.SIZE - Short.SIZE);
        return new AddressPrefix(high, mac, AddressPrefix.LENGTH_MAX);
    }

    private void writeOwners(Map<AddressPrefix, Integer> wanted) {
        BpfMap map = maps.of(Table.SOURCES);
        List<AddressPrefix> gone =
                owners.keySet().stream().filter(address -> !wanted.containsKey(address)).toList();
        MapEntries.remove(map, gone, SourceTable::ownerKey);
        gone.forEach(owners::remove);
        List<AddressPrefix> changed =
                wanted.keySet().stream()
                        .filter(address -> !wanted.get(address).equals(owners.get(address)))
                        .toList();
        changed.forEach(address -> owners.put(address, -1));
        MapEntries.put(
                map,
                changed,
                SourceTable::ownerKey,
                (value, address) -> Scalar.VALUE.set(value, wanted.get(address)));
        changed.forEach(address -> owners.put(address, wanted.get(address)));
    }

    static void ownerKey(MemorySegment key, AddressPrefix address) {
        OwnerKey.PREFIX_BITS.set(key, AddressPrefix.LENGTH_MAX);
        Addresses.setAddress(OwnerKey.ADDRESS, key, address);
    }

    private void writeSenders(Sources sources) {
        Map<Integer, AddressPrefix> addresses =
                byPort(sources.addresses(), (one, other) -> one.isIpv4() ? one : other);
        Map<Integer, Long> macs = byPort(sources.macs(), (one, _) -> one);
        Set<Integer> ports = new HashSet<>(sources.exemptPorts());
        ports.addAll(addresses.keySet());
        ports.addAll(macs.keySet());
        BpfMap map = maps.of(Table.SENDERS);
        senders.removeAll(ports);
        MapEntries.remove(map, senders, SourceTable::portKey);
        senders.clear();
        senders.addAll(ports);
        MapEntries.put(
                map,
                ports,
                SourceTable::portKey,
                (value, port) -> {
                    if (addresses.containsKey(port)) {
                        Addresses.setAddress(Sender.ADDRESS, value, addresses.get(port));
                    }
                    Addresses.setMac(Sender.MAC, value, macs.getOrDefault(port, 0L));
                    Sender.HAS_MAC.set(value, macs.containsKey(port) ? 1 : 0);
                    Sender.IS_EXEMPT.set(value, sources.exemptPorts().contains(port) ? 1 : 0);
                });
    }

    public static void portKey(MemorySegment key, Integer port) {
        Scalar.VALUE.set(key, port);
    }

    /** One address of each local port. */
    private static <T> Map<Integer, T> byPort(Map<T, Integer> owned, BinaryOperator<T> preferred) {
        Map<Integer, T> byPort = new HashMap<>();
        owned.forEach((address, port) -> byPort.merge(port, address, preferred));
        byPort.remove(Sources.ELSEWHERE);
        return byPort;
    }
}
