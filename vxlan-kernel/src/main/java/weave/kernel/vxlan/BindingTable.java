package weave.kernel.vxlan;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static weave.linux.bpf.NetworkOrder.network32;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.RoutingMaps;
import weave.linux.bpf.BpfMap;

/** Writes {@link RoutingMaps#bindings}; only entries that change. Used by one thread. */
final class BindingTable {
    private record Key(long hostMac, int ip) {}

    private record Binding(long mac, int tag) {}

    private final BpfMap map;
    private final Map<Long, Map<Key, Binding>> byPeer = new HashMap<>();

    /** The last writer of each key: a host that returns under a new name has the same keys. */
    private final Map<Key, Long> owners = new HashMap<>();

    BindingTable(BpfMap map) {
        this.map = map;
    }

    /** Replaces this host's bindings. An unchanged one keeps the version that introduced it. */
    void putLocal(long self, Map<Integer, Long> macs, int version) {
        replace(self, 0, macs, version, (old, next) -> old.mac() == next.mac());
    }

    /** Replaces a neighbour's bindings. */
    void putRemote(long peer, RouteOffer offer, int shortId) {
        replace(peer, offer.hostMac(), offer.macs(), shortId, Binding::equals);
    }

    void remove(long peer) {
        putRemote(peer, RouteOffer.NONE, 0);
        byPeer.remove(peer);
    }

    /** If the kernel refuses an entry, a later call continues from there. */
    private void replace(
            long peer,
            long hostMac,
            Map<Integer, Long> macs,
            int tag,
            BiPredicate<Binding, Binding> isSame) {
        Map<Key, Binding> written = byPeer.computeIfAbsent(peer, _ -> new HashMap<>());
        try (Arena arena = Arena.ofConfined()) {
            for (Key key : List.copyOf(written.keySet())) {
                if (key.hostMac() != hostMac || !macs.containsKey(key.ip())) {
                    if (owners.remove(key, peer)) {
                        map.delete(encode(arena, key));
                    }
                    written.remove(key);
                }
            }
            macs.forEach((ip, mac) -> {
                Key key = new Key(hostMac, ip);
                Binding next = new Binding(mac, tag);
                if (!Objects.equals(owners.get(key), peer)
                        || !isSame.test(written.get(key), next)) {
                    map.update(encode(arena, key), encode(arena, next));
                    written.put(key, next);
                    owners.put(key, peer);
                }
            });
        }
    }

    private static MemorySegment encode(Arena arena, Key key) {
        MemorySegment bytes = arena.allocate(RoutingMaps.KEY_LENGTH, Long.BYTES);
        bytes.set(JAVA_LONG, 0, DatapathMaps.macKey(key.hostMac()));
        bytes.set(JAVA_INT, RoutingMaps.KEY_MAPPED_PREFIX, network32(RoutingMaps.MAPPED_PREFIX));
        bytes.set(JAVA_INT, RoutingMaps.KEY_IPV4, network32(key.ip()));
        return bytes;
    }

    private static MemorySegment encode(Arena arena, Binding binding) {
        MemorySegment bytes = arena.allocate(RoutingMaps.BINDING_LENGTH, Long.BYTES);
        bytes.set(JAVA_LONG, RoutingMaps.BINDING_MAC, DatapathMaps.macKey(binding.mac()));
        bytes.set(JAVA_INT, RoutingMaps.BINDING_TAG, binding.tag());
        return bytes;
    }
}
