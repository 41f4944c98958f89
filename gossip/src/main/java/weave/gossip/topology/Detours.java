package weave.gossip.topology;

import java.util.BitSet;
import java.util.List;

/**
 * Chooses first hops that avoid revoked peers. Other peers may not know of the revocation, so a
 * neighbour is a detour only if none of its own shortest paths has a revoked peer. It then never
 * sends the frame back: it is a loop-free alternate.
 */
final class Detours {
    private final LinkMatrix links;
    private final List<Revoked> revoked;

    @SuppressWarnings("ArrayRecordComponent")
    private record Revoked(int peer, int[] distances) {}

    private Detours(LinkMatrix links, BitSet peers) {
        this.links = links;
        this.revoked = peers.stream().mapToObj(it -> new Revoked(it, links.distances(it))).toList();
    }

    /**
     * Like {@link LinkMatrix#firstHops}. Revoked peers have none, and neither have the peers that
     * only they lead to. A peer without a detour keeps its first hop.
     */
    static int[] firstHops(LinkMatrix links, int self, BitSet revoked) {
        int[] hops = links.firstHops(self);
        if (!revoked.isEmpty()) {
            BitSet reached = links.reachableAround(self, revoked);
            for (int peer = 0; peer < hops.length; peer++) {
                hops[peer] = reached.get(peer) ? hops[peer] : -1;
            }
            new Detours(links, revoked).divert(self, hops);
        }
        return hops;
    }

    private void divert(int self, int[] hops) {
        int[] own = links.distances(self);
        BitSet affected = new BitSet();
        for (int peer = 0; peer < hops.length; peer++) {
            affected.set(peer, hops[peer] >= 0 && !isClear(own, peer));
        }
        int[] shortest = new int[hops.length];
        for (int neighbour = 0; neighbour < hops.length && !affected.isEmpty(); neighbour++) {
            if (own[neighbour] != 1) {
                continue;
            }
            int[] distances = links.distances(neighbour);
            for (int peer : affected.stream().filter(it -> isClear(distances, it)).toArray()) {
                if (shortest[peer] == 0 || distances[peer] < shortest[peer]) {
                    shortest[peer] = distances[peer];
                    hops[peer] = neighbour;
                }
            }
        }
    }

    /** Whether the peer with these distances reaches another, and by no path with a revoked one. */
    private boolean isClear(int[] distances, int to) {
        for (Revoked one : revoked) {
            int before = distances[one.peer()];
            int after = one.distances()[to];
            if (before >= 0 && after >= 0 && before + after == distances[to]) {
                return false;
            }
        }
        return distances[to] >= 0;
    }
}
