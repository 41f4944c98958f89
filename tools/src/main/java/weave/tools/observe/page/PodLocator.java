package weave.tools.observe.page;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload;
import weave.gossip.ipam.IpamStatus;

/** At which hosts pods are, of which a cluster tells: by whom their addresses were handed out. */
final class PodLocator {
    private final NavigableMap<Long, Part> ring = new TreeMap<>();

    /** Addresses that one host hands out. */
    private record Part(long size, PeerName host) {}

    PodLocator(Optional<IpamStatus> addresses) {
        addresses.ifPresent(status ->
                status.entries()
                        .forEach(entry ->
                                AddressPrefix.parse(entry.token())
                                        .ifPresent(token ->
                                                ring.put(
                                                        number(token),
                                                        new Part(entry.size(), entry.peer())))));
    }

    /** An IPv4 address as a number. */
    private static long number(AddressPrefix address) {
        return address.low() & 0xFFFF_FFFFL;
    }

    /** The host of a pod; empty if its address is none of the network's. */
    Optional<PeerName> hostOf(Workload pod) {
        return pod.addresses().stream()
                .filter(AddressPrefix::isIpv4)
                .flatMap(address -> owner(number(address)).stream())
                .findFirst();
    }

    private Optional<PeerName> owner(long address) {
        Map.Entry<Long, Part> part = ring.floorEntry(address);
        boolean isIn = part != null && address - part.getKey() < part.getValue().size();
        return isIn ? Optional.of(part.getValue().host()) : Optional.empty();
    }
}
