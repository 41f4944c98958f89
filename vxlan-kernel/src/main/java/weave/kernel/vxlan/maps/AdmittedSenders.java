package weave.kernel.vxlan.maps;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.udp.UdpAddress;
import weave.linux.bpf.BpfMap;

/**
 * Keeps the map of the {@code SenderCheck} equal to the neighbours. Where several share an address,
 * one that is encrypted decides. Does nothing without a password. Used by one thread.
 */
final class AdmittedSenders {
    private record Sender(InetAddress address, boolean isEncrypted) {}

    private final DatapathMaps maps;
    private final MemorySegment key;
    private final MemorySegment value;
    private final Map<Integer, Sender> byIndex = new HashMap<>();

    AdmittedSenders(DatapathMaps maps, Arena arena) {
        this.maps = maps;
        key = arena.allocate(DatapathMaps.IPV6_LENGTH, Long.BYTES);
        value = arena.allocate(JAVA_INT);
    }

    /** Sets the neighbour with this index; its previous address is no longer accepted. */
    void put(int index, InetAddress address, boolean isEncrypted) {
        Sender sender = new Sender(address, isEncrypted);
        Sender before = byIndex.put(index, sender);
        if (!sender.equals(before)) {
            Optional.ofNullable(before).map(Sender::address).ifPresent(this::write);
            write(address);
        }
    }

    void remove(int index) {
        Optional.ofNullable(byIndex.remove(index)).map(Sender::address).ifPresent(this::write);
    }

    private void write(InetAddress address) {
        Optional<BpfMap> map = maps.admitted();
        if (map.isEmpty()) {
            return;
        }
        List<Sender> sharers =
                byIndex.values().stream().filter(one -> one.address.equals(address)).toList();
        UdpAddress bits = UdpAddress.of(address, 0);
        key.asByteBuffer().putLong(bits.high()).putLong(bits.low());
        if (sharers.isEmpty()) {
            map.get().delete(key);
        } else {
            boolean isEncrypted = sharers.stream().anyMatch(Sender::isEncrypted);
            value.set(JAVA_INT, 0, isEncrypted ? DatapathMaps.IN_ESP : DatapathMaps.IN_PLAINTEXT);
            map.get().update(key, value);
        }
    }
}
