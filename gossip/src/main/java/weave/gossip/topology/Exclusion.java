package weave.gossip.topology;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Set;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;

/**
 * The recorded peers that do not count as part of the mesh, at one moment.
 *
 * @param revoked those that are revoked
 * @param all these, and the peers that are reached only through them
 */
record Exclusion(Set<PeerName> revoked, Set<PeerName> all) {
    static final Exclusion NONE = new Exclusion(Set.of(), Set.of());

    /**
     * @param revoked peers of the graph
     */
    static Exclusion of(LinkGraph graph, PeerName self, Set<PeerName> revoked) {
        PeerName[] names = graph.names();
        BitSet numbers = numbers(names, revoked);
        BitSet excluded = new BitSet();
        numbers.stream().forEach(peer -> excluded.or(graph.all().reachableFrom(peer)));
        excluded.andNot(graph.all().reachableAround(Arrays.binarySearch(names, self), numbers));
        return new Exclusion(
                revoked, excluded.stream().mapToObj(i -> names[i]).collect(Collectors.toSet()));
    }

    /** The indexes of some peers among the ascending names of all. */
    static BitSet numbers(PeerName[] names, Set<PeerName> peers) {
        BitSet numbers = new BitSet();
        peers.forEach(peer -> numbers.set(Arrays.binarySearch(names, peer)));
        return numbers;
    }
}
