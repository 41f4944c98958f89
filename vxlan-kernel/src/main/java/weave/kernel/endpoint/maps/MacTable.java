package weave.kernel.endpoint.maps;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import weave.core.frame.Ethernet;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.SourceTable.OwnerKey;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;

/**
 * The current MAC address of each workload, for translated connections. Their packets carry the
 * backend's MAC without ARP, and must still reach whoever has the backend's address by now.
 */
public final class MacTable {
    /** The value; its key is an {@link OwnerKey}. */
    static final Struct LAYOUT = new Struct();

    public static final Field MAC = LAYOUT.bytes(Ethernet.MAC_LENGTH);

    private final EndpointMaps maps;

    /** What the kernel is known to have; an address that is mapped to 0 may have any MAC. */
    private final Map<AddressPrefix, Long> written = new HashMap<>();

    public MacTable(EndpointMaps maps) {
        this.maps = maps;
    }

    public void write(Map<AddressPrefix, Long> wanted) {
        BpfMap map = maps.of(Table.MACS);
        List<AddressPrefix> gone =
                written.keySet().stream().filter(one -> !wanted.containsKey(one)).toList();
        MapEntries.remove(map, gone, SourceTable::ownerKey);
        gone.forEach(written::remove);
        List<AddressPrefix> changed =
                wanted.keySet().stream()
                        .filter(one -> !wanted.get(one).equals(written.get(one)))
                        .toList();
        changed.forEach(one -> written.put(one, 0L));
        MapEntries.put(
                map,
                changed,
                SourceTable::ownerKey,
                (value, one) -> Addresses.setMac(MAC, value, wanted.get(one)));
        changed.forEach(one -> written.put(one, wanted.get(one)));
    }
}
