package weave.gossip.mesh;

import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import org.agrona.collections.LongHashSet;
import weave.core.peer.PeerName;
import weave.gossip.topology.Connections;
import weave.gossip.topology.Ipv4Text;
import weave.gossip.topology.Peer;
import weave.gossip.topology.Peers;

/** Reads from the topology where peers listen. */
final class ListeningAddresses {
    private static final long PORT_MASK = 0xFFFF;

    private final int meshPort;
    private final Map<String, PeerName> found = new LinkedHashMap<>();

    /** A large mesh has each address a thousand times, so repeats are not converted. */
    private final LongHashSet seenIpv4 = new LongHashSet();

    private final Set<String> seenIpv6 = new HashSet<>();

    private ListeningAddresses(int meshPort) {
        this.meshPort = meshPort;
    }

    /**
     * The wanted peers by {@code ip:port}, without the excluded ones.
     *
     * @param meshPort replaces the ephemeral port of an inbound connection
     */
    static Map<String, PeerName> of(Peers peers, int meshPort, LongPredicate isWanted) {
        ListeningAddresses addresses = new ListeningAddresses(meshPort);
        for (Peer peer : peers.all()) {
            Connections connections = peer.connections();
            for (int i = 0; i < connections.size(); i++) {
                if (isWanted.test(connections.remote(i))) {
                    addresses.add(connections, i);
                }
            }
        }
        addresses.found.values().removeIf(peers::isExcluded);
        return addresses.found;
    }

    private void add(Connections connections, int index) {
        String address =
                connections.isIpv4(index)
                        ? newIpv4(connections, index)
                        : newIpv6(connections, index);
        if (address != null) {
            found.putIfAbsent(address, new PeerName(connections.remote(index)));
        }
    }

    private String newIpv4(Connections connections, int index) {
        long seen = connections.ipv4AndPort(index);
        long address = connections.outbound(index) ? seen : (seen & ~PORT_MASK) | meshPort;
        return (address & PORT_MASK) != 0 && seenIpv4.add(address)
                ? Ipv4Text.format(address)
                : null;
    }

    /** Two Weave Net peers can connect over IPv6, but never establish the connection. */
    private String newIpv6(Connections connections, int index) {
        String seen = connections.address(index);
        if (!AddressText.isIpv6(seen) || !connections.established(index)) {
            return null;
        }
        String text =
                connections.outbound(index)
                        ? seen
                        : seen.substring(0, seen.lastIndexOf(':') + 1) + meshPort;
        InetSocketAddress address = seenIpv6.add(text) ? AddressText.parse(text) : null;
        return address == null || UnderlayRoutes.needsScope(address.getAddress())
                ? null
                : AddressText.of(address);
    }
}
