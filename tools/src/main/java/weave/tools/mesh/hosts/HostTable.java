package weave.tools.mesh.hosts;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipv6Mapping;

/**
 * The other hosts and their bridge addresses. Not thread-safe.
 *
 * <pre>
 *   the peer announces them     as announced
 *   it is connected but silent  the candidates that answer ARP with the MAC of its bridge
 *   it is absent                as before, while it owns the IPAM range of the address
 *   it is revoked               none
 * </pre>
 *
 * Otherwise an address is retained for a grace period, unless another interface answers for it.
 */
final class HostTable {
    static final Duration GRACE = Duration.ofSeconds(60);

    /** The first ranges of a peer that are candidates; each costs a neighbour entry. */
    private static final int RANGES_MAX = 4;

    private final Map<PeerName, Node> hosts = new TreeMap<>();

    /** When each host's record was last confirmed. */
    private final Map<PeerName, Long> confirmedNanos = new HashMap<>();

    /**
     * A range of the IPAM ring, as unsigned IPv4 addresses.
     *
     * @param first its first address that can be allocated
     * @param ipv6 gives the IPv6 addresses that belong to the range
     */
    record Range(long first, long last, Optional<Ipv6Mapping> ipv6) {
        Range(long first, long last) {
            this(first, last, Optional.empty());
        }

        boolean contains(AddressPrefix address) {
            if (address.isIpv4()) {
                return contains(Integer.toUnsignedLong((int) address.low()));
            }
            return ipv6.flatMap(
                            mapping -> mapping.toIpv4(Cidr.ofOne(Cidr.literal(address.toString()))))
                    .filter(twin -> contains(twin.number()))
                    .isPresent();
        }

        private boolean contains(long number) {
            return first <= number && number <= last;
        }
    }

    /**
     * What the mesh knows about the other peers.
     *
     * @param silent the peers that announce nothing, without bridge addresses
     */
    record Peers(
            Map<PeerName, Node> announced,
            Map<PeerName, Node> silent,
            Map<PeerName, List<Range>> ranges) {}

    /**
     * @param saved the previous run's hosts
     */
    HostTable(Map<PeerName, Node> saved, long nowNanos) {
        hosts.putAll(saved);
        saved.keySet().forEach(peer -> confirmedNanos.put(peer, nowNanos));
    }

    /** Removes hosts at once, whatever ranges they own. */
    void remove(Set<PeerName> revoked) {
        hosts.keySet().removeAll(revoked);
        confirmedNanos.keySet().removeAll(revoked);
    }

    /** A copy, ordered by peer name. */
    Map<PeerName, Node> hosts() {
        return new TreeMap<>(hosts);
    }

    /**
     * The addresses that a silent peer's bridge may have. A host allocates its bridge address
     * before those of containers, so that is the first address of one of its ranges.
     */
    List<AddressPrefix> candidates(PeerName peer, Peers peers) {
        Set<AddressPrefix> all = new LinkedHashSet<>(bridgeAddresses(peer));
        peers.ranges.getOrDefault(peer, List.of()).stream()
                .limit(RANGES_MAX)
                .forEach(range -> all.add(AddressPrefix.ofIpv4((int) range.first)));
        return List.copyOf(all);
    }

    List<AddressPrefix> bridgeAddresses(PeerName peer) {
        return hosts.containsKey(peer) ? hosts.get(peer).bridgeAddresses() : List.of();
    }

    /**
     * @param neighbours the resolved entries of the bridge's neighbour table
     */
    void update(Peers peers, Map<AddressPrefix, Long> neighbours, long nowNanos) {
        Map<PeerName, Node> current = new HashMap<>(peers.announced);
        peers.silent.forEach((peer, node) -> {
            long mac = hosts.getOrDefault(peer, node).bridgeMac().orElse(peer.value());
            List<AddressPrefix> answered =
                    candidates(peer, peers).stream()
                            .filter(address -> neighbours.getOrDefault(address, 0L) == mac)
                            .toList();
            if (!answered.isEmpty() || bridgeAddresses(peer).isEmpty()) {
                Node known = node.addresses().isEmpty() ? hosts.getOrDefault(peer, node) : node;
                current.put(peer, withBridge(known, answered, mac));
            }
        });
        Set<AddressPrefix> taken =
                current.values().stream()
                        .flatMap(node -> node.bridgeAddresses().stream())
                        .collect(Collectors.toSet());
        for (PeerName peer : List.copyOf(hosts.keySet())) {
            if (!current.containsKey(peer)) {
                retain(peer, peers, taken, neighbours, nowNanos);
            }
        }
        hosts.putAll(current);
        current.keySet().forEach(peer -> confirmedNanos.put(peer, nowNanos));
    }

    private void retain(
            PeerName peer,
            Peers peers,
            Set<AddressPrefix> taken,
            Map<AddressPrefix, Long> neighbours,
            long nowNanos) {
        Node node = hosts.get(peer);
        long mac = node.bridgeMac().orElse(peer.value());
        boolean isRecent = nowNanos - confirmedNanos.get(peer) < GRACE.toNanos();
        // Only its owner allocates from a range, which it cannot do while it is absent.
        List<Range> reserved =
                peers.silent.containsKey(peer)
                        ? List.of()
                        : peers.ranges.getOrDefault(peer, List.of());
        Stream<AddressPrefix> undisputed =
                node.bridgeAddresses().stream()
                        .filter(address -> !taken.contains(address))
                        .filter(address -> neighbours.getOrDefault(address, mac) == mac);
        List<AddressPrefix> kept =
                undisputed
                        .filter(one -> isRecent || reserved.stream().anyMatch(r -> r.contains(one)))
                        .toList();
        if (isRecent || !kept.isEmpty()) {
            hosts.put(peer, withBridge(node, kept, mac));
        } else {
            hosts.remove(peer);
            confirmedNanos.remove(peer);
        }
    }

    private static Node withBridge(Node node, List<AddressPrefix> addresses, long mac) {
        return new Node(
                node.name(), node.addresses(), addresses, OptionalLong.of(mac), List.of(), false);
    }
}
