package weave.gossip.traversal;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import weave.core.udp.UdpAddress;
import weave.gossip.mesh.LiveConnection;
import weave.gossip.mesh.PathKind;
import weave.gossip.topology.Ipv4Text;
import weave.gossip.topology.Peers;

/**
 * An ordinary connection of this host, and the address that the neighbour reports for it in the
 * topology. Any neighbour does that, whatever its version.
 */
record Reflection(LiveConnection connection, InetSocketAddress observed) {
    /** Empty until the neighbour's record has the connection. */
    static Optional<Reflection> of(LiveConnection connection, Peers peers) {
        return peers.find(connection.remoteName())
                .filter(_ -> connection.path() == PathKind.ORDINARY)
                .flatMap(neighbour -> neighbour.connection(peers.self().name()))
                .filter(record -> record.outbound() != connection.outbound())
                .map(record -> Ipv4Text.parse(record.address()))
                .filter(address -> address > 0)
                .map(address -> new Reflection(connection, unpack(address)));
    }

    static List<Reflection> all(TraversalParts parts) {
        return parts.connector().connections().stream()
                .flatMap(connection -> of(connection, parts.mesh().peers()).stream())
                .toList();
    }

    /** The connection whose port and NAT mapping are best for punching. */
    static Optional<Reflection> best(List<Reflection> all) {
        return all.stream()
                .filter(one -> one.connection.outbound())
                .max(
                        Comparator.comparing(Reflection::isTranslated)
                                .thenComparing(one -> !isPrivate(one.observed.getAddress()))
                                .thenComparing(one -> one.connection.carriesUdp())
                                .thenComparing(one -> one.connection.isWeaved()));
    }

    /** Whether an address is of RFC 1918 or of RFC 6598's shared range, 100.64.0.0/10. */
    static boolean isPrivate(InetAddress address) {
        byte[] bytes = address.getAddress();
        return address.isSiteLocalAddress() || (bytes[0] == 100 && (bytes[1] & 0xC0) == 64);
    }

    /** Whether a NAT changes this host's address on the way to the neighbour. */
    boolean isTranslated() {
        return !observed.getAddress().equals(connection.localAddress().getAddress());
    }

    private static InetSocketAddress unpack(long address) {
        int ip = (int) (address >>> Short.SIZE);
        return new InetSocketAddress(UdpAddress.inetOf(ip), (int) (address & 0xFFFF));
    }
}
