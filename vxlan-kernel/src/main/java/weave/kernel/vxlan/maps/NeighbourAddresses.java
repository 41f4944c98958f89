package weave.kernel.vxlan.maps;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import weave.core.udp.UdpAddress;

/**
 * The underlay addresses in the kernel's maps, by neighbour index. The released layout of a
 * neighbour's entry only has room for IPv4, so IPv6 addresses are in two further maps. Each address
 * is also one of the {@link AdmittedSenders}. Used by one thread.
 */
final class NeighbourAddresses {
    private final DatapathMaps maps;
    private final MemorySegment key;
    private final MemorySegment entry;
    private final MemorySegment pair;
    private final Map<Integer, InetAddress> ipv6 = new HashMap<>();
    private final AdmittedSenders admitted;

    /** Reads a predecessor's addresses, which stay until they are replaced or removed. */
    NeighbourAddresses(DatapathMaps maps, Arena arena) {
        this.maps = maps;
        admitted = new AdmittedSenders(maps, arena);
        key = arena.allocate(JAVA_INT);
        entry = arena.allocate(DatapathMaps.NEIGHBOUR_LENGTH, Long.BYTES);
        pair = arena.allocate(DatapathMaps.IPV6_PAIR_LENGTH, Long.BYTES);
        ByteBuffer bytes = pair.asByteBuffer();
        for (int index = 1; index < DatapathMaps.NEIGHBOURS; index++) {
            maps.ipv6().lookup(key(index), pair);
            long high = bytes.getLong(0);
            long low = bytes.getLong(Long.BYTES);
            if ((high | low) != 0) {
                ipv6.put(index, new UdpAddress(high, low, 0).inet());
            }
        }
    }

    InetAddress at(int index) {
        if (ipv6.containsKey(index)) {
            return ipv6.get(index);
        }
        maps.neighbours().lookup(key(index), entry);
        return UdpAddress.inetOf(entry.get(JAVA_INT, DatapathMaps.NEIGHBOUR_IP));
    }

    /** Goes on accepting a predecessor's neighbour as the predecessor did. */
    void adopt(int index) {
        maps.neighbours().lookup(key(index), entry);
        boolean isEncrypted = entry.get(JAVA_INT, DatapathMaps.NEIGHBOUR_MARK) != 0;
        admitted.put(index, at(index), isEncrypted);
    }

    /** Must precede the write of the neighbour's entry, which refers to these addresses. */
    void put(int index, InetAddress remote, InetAddress local, boolean isEncrypted) {
        admitted.put(index, remote, isEncrypted);
        if (!(remote instanceof Inet6Address)) {
            removeIpv6(index);
            return;
        }
        if (!remote.equals(ipv6.get(index))) {
            release(index);
        }
        pair.asByteBuffer().put(remote.getAddress()).put(local.getAddress());
        maps.ipv6().update(key(index), pair);
        ipv6.put(index, remote);
        maps.senders().update(senderKey(remote), key(0));
    }

    void remove(int index) {
        admitted.remove(index);
        removeIpv6(index);
    }

    private void removeIpv6(int index) {
        if (ipv6.containsKey(index)) {
            release(index);
            maps.ipv6().update(key(index), pair.fill((byte) 0));
        }
    }

    /** Stops accepting packets from an address, unless another neighbour shares it. */
    private void release(int index) {
        InetAddress address = ipv6.remove(index);
        if (address != null && !ipv6.containsValue(address)) {
            maps.senders().delete(senderKey(address));
        }
    }

    private MemorySegment senderKey(InetAddress address) {
        pair.asByteBuffer().put(address.getAddress());
        return pair.asSlice(0, DatapathMaps.IPV6_LENGTH);
    }

    private MemorySegment key(int index) {
        key.set(JAVA_INT, 0, index);
        return key;
    }
}
