package weave.gossip.ipam;

import java.util.List;
import java.util.Map;
import weave.core.peer.PeerName;

/**
 * What one peer publishes about its addresses, independently of the ring. Only its origin changes
 * it (docs/protocol/ipam.md).
 *
 * @param uid the incarnation that published it; 0 if an older release has published or relayed it
 * @param version grows with every change, also across restarts
 * @param rank the binary logarithm of the number of owners in its ring, plus 1; 0 without a ring,
 *     and at most 1 without ranges
 * @param flags {@link #HAS_WORKLOADS}, {@link #MISSES_PEERS}, {@link #IS_OBSERVER} and {@link
 *     #GRANTS_BLOCKS}
 * @param ranges the ranges that it allocates from
 * @param addresses the addresses in use on its host
 * @param excluded the addresses that no container of any host may get
 * @param holders for addresses that another peer uses too, their holder on this host
 */
record UsageRecord(
        PeerName origin,
        long uid,
        long version,
        String nickname,
        AddressRange universe,
        int rank,
        int flags,
        List<AddressRange> ranges,
        List<AddressRange> addresses,
        List<Long> excluded,
        Map<Long, String> holders) {
    /** Something other than the host itself has an address of the universe. */
    static final int HAS_WORKLOADS = 1;

    /** It has lost its state and waits for a peer that it cannot reach. */
    static final int MISSES_PEERS = 2;

    /** It was started with {@code --ipalloc-init=observer}. */
    static final int IS_OBSERVER = 4;

    /** It understands the request for one of the {@link Blocks}. */
    static final int GRANTS_BLOCKS = 8;

    UsageRecord {
        ranges = List.copyOf(ranges);
        addresses = List.copyOf(addresses);
        excluded = List.copyOf(excluded);
        holders = Map.copyOf(holders);
    }

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    UsageRecord withVersion(long next) {
        return new UsageRecord(
                origin, uid, next, nickname, universe, rank, flags, ranges, addresses, excluded,
                holders);
    }

    UsageRecord withUid(long other) {
        return new UsageRecord(
                origin, other, version, nickname, universe, rank, flags, ranges, addresses,
                excluded, holders);
    }

    /** Whether this peer keeps a range that both allocate from: the larger network does. */
    boolean outranks(PeerName other, int otherRank) {
        return rank == otherRank ? origin.compareTo(other) < 0 : rank > otherRank;
    }

    boolean uses(long address) {
        return addresses.stream().anyMatch(range -> range.contains(address));
    }

    boolean excludes(long address) {
        return excluded.contains(address);
    }

    boolean allocatesIn(AddressRange wanted) {
        return ranges.stream().anyMatch(wanted::overlaps);
    }

    /** The number of ranges, as a measure of its size in memory. */
    int weight() {
        return ranges.size() + addresses.size() + excluded.size() + holders.size();
    }

    /** The peer as pages and logs show it. */
    String display() {
        return origin + "(" + nickname + ")";
    }
}
