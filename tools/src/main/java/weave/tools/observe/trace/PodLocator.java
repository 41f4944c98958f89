package weave.tools.observe.trace;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamStatus;
import weave.tools.workload.registry.Workload;

/**
 * Locates pods that are known only from the API server, because their node does not announce them.
 * Such a pod runs on the peer that owns its address in the IPAM ring.
 */
public final class PodLocator {
    /** By first address. */
    private final NavigableMap<Long, IpamStatus.Entry> ring = new TreeMap<>();

    /**
     * @param addresses empty if IPAM is off
     */
    public PodLocator(Optional<IpamStatus> addresses) {
        addresses.stream()
                .flatMap(status -> status.entries().stream())
                .forEach(entry -> ring.put(number(InetAddress.ofLiteral(entry.token())), entry));
    }

    private static long number(InetAddress address) {
        return Integer.toUnsignedLong(ByteBuffer.wrap(address.getAddress()).getInt());
    }

    /** The host of any workload; empty for an unannounced pod outside the allocation range. */
    public Optional<PeerName> hostOf(Workload workload) {
        return workload.host()
                .or(() ->
                        workload.addresses().stream()
                                .map(Cidr::address)
                                .filter(Inet4Address.class::isInstance)
                                .flatMap(address -> owner(number(address)).stream())
                                .findFirst());
    }

    private Optional<PeerName> owner(long address) {
        Map.Entry<Long, IpamStatus.Entry> range = ring.floorEntry(address);
        boolean isInside = range != null && address - range.getKey() < range.getValue().size();
        return isInside ? Optional.of(range.getValue().peer()) : Optional.empty();
    }
}
