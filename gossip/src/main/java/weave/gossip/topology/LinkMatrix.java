package weave.gossip.topology;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Who is linked to whom: one row of bits per peer. Peers are numbered ascending by name, so walking
 * a row from bit 0 upwards walks names in order, which is what makes routes the same everywhere.
 */
final class LinkMatrix {
    private final int count;
    private final int rowLength;
    private final long[] bits;

    LinkMatrix(int count) {
        this.count = count;
        rowLength = (count + Long.SIZE - 1) / Long.SIZE;
        bits = new long[count * rowLength];
    }

    void link(int from, int to) {
        bits[from * rowLength + to / Long.SIZE] |= 1L << to;
    }

    boolean isSame(LinkMatrix other) {
        return Arrays.equals(bits, other.bits);
    }

    /** A copy without the links from {@code peers}. */
    LinkMatrix withoutRows(BitSet peers) {
        LinkMatrix copy = new LinkMatrix(count);
        System.arraycopy(bits, 0, copy.bits, 0, bits.length);
        peers.stream()
                .forEach(peer ->
                        Arrays.fill(copy.bits, peer * rowLength, (peer + 1) * rowLength, 0));
        return copy;
    }

    /** The first of {@code others} with the same links, or else this matrix. */
    LinkMatrix sharedWith(LinkMatrix... others) {
        return Arrays.stream(others).filter(this::isSame).findFirst().orElse(this);
    }

    /** The peers to which a chain of links leads from {@code start}, itself included. */
    BitSet reachableFrom(int start) {
        Exploration exploration = new Exploration(start);
        exploration.run(-1, (from, found) -> {});
        return BitSet.valueOf(exploration.reached);
    }

    /** The same without {@code avoided}, and without the peers that only these lead to. */
    BitSet reachableAround(int start, BitSet avoided) {
        BitSet reached = withoutRows(avoided).reachableFrom(start);
        reached.andNot(avoided);
        return reached;
    }

    /** For each peer the number of links from {@code start}; -1 without a path. */
    int[] distances(int start) {
        int[] distances = new int[count];
        Arrays.fill(distances, -1);
        distances[start] = 0;
        new Exploration(start).run(-1, (from, found) -> distances[found] = distances[from] + 1);
        return distances;
    }

    /** The matrix of links that exist in both directions. */
    LinkMatrix symmetric() {
        LinkMatrix reversed = new LinkMatrix(count);
        for (int from = 0; from < count; from++) {
            for (int word = 0; word < rowLength; word++) {
                long rest = bits[from * rowLength + word];
                for (; rest != 0; rest &= rest - 1) {
                    reversed.link(word * Long.SIZE + Long.numberOfTrailingZeros(rest), from);
                }
            }
        }
        for (int i = 0; i < bits.length; i++) {
            reversed.bits[i] &= bits[i];
        }
        return reversed;
    }

    /**
     * Explores the graph from {@code start} level by level, and each level in the order of names.
     * The way to a peer leads over whoever reaches it first.
     *
     * @return for each peer the first hop from {@code start}; -1 without a way and for {@code
     *     start}
     */
    int[] firstHops(int start) {
        int[] hops = new int[count];
        Arrays.fill(hops, -1);
        Exploration exploration = new Exploration(start);
        exploration.run(-1, (from, found) -> hops[found] = from == start ? found : hops[from]);
        return hops;
    }

    /**
     * The neighbours of {@code here} that a flood from {@code source} has not reached when the turn
     * to pass it on comes to {@code here}; ascending. Empty if it never comes.
     */
    int[] floodTargets(int source, int here) {
        Exploration exploration = new Exploration(source);
        if (!exploration.run(here, (from, found) -> {})) {
            return new int[0];
        }
        long[] fresh = new long[rowLength];
        int targets = 0;
        for (int word = 0; word < rowLength; word++) {
            fresh[word] = bits[here * rowLength + word] & ~exploration.reached[word];
            targets += Long.bitCount(fresh[word]);
        }
        int[] result = new int[targets];
        int next = 0;
        for (int word = 0; word < rowLength; word++) {
            for (long rest = fresh[word]; rest != 0; rest &= rest - 1) {
                result[next++] = word * Long.SIZE + Long.numberOfTrailingZeros(rest);
            }
        }
        return result;
    }

    /**
     * Finds the flood targets for every source at once, which is faster. All links must exist in
     * both directions.
     */
    AllFloods allFloods(int here) {
        int[][] neighbours = new int[count][];
        int[] scratch = new int[count];
        for (int peer = 0; peer < count; peer++) {
            neighbours[peer] = neighbours(peer, scratch);
        }
        return new AllFloods(neighbours, here);
    }

    private int[] neighbours(int peer, int[] found) {
        int size = 0;
        for (int word = 0; word < rowLength; word++) {
            for (long rest = bits[peer * rowLength + word]; rest != 0; rest &= rest - 1) {
                found[size++] = word * Long.SIZE + Long.numberOfTrailingZeros(rest);
            }
        }
        return Arrays.copyOf(found, size);
    }

    private interface Discovery {
        void found(int from, int peer);
    }

    /** One walk through the graph. */
    private final class Exploration {
        private final long[] reached = new long[rowLength];
        private long[] level = new long[rowLength];
        private long[] nextLevel = new long[rowLength];

        Exploration(int start) {
            reached[start / Long.SIZE] |= 1L << start;
            level[start / Long.SIZE] |= 1L << start;
        }

        /** Explores; returns whether it came to the turn of {@code stop}, where it ends. */
        boolean run(int stop, Discovery discovery) {
            boolean more = true;
            while (more) {
                more = false;
                for (int word = 0; word < rowLength; word++) {
                    for (long rest = level[word]; rest != 0; rest &= rest - 1) {
                        int from = word * Long.SIZE + Long.numberOfTrailingZeros(rest);
                        if (from == stop) {
                            return true;
                        }
                        more |= discover(from, discovery);
                    }
                }
                long[] done = level;
                level = nextLevel;
                nextLevel = done;
                Arrays.fill(nextLevel, 0);
            }
            return false;
        }

        private boolean discover(int from, Discovery discovery) {
            boolean any = false;
            for (int word = 0; word < rowLength; word++) {
                long fresh = bits[from * rowLength + word] & ~reached[word];
                reached[word] |= fresh;
                nextLevel[word] |= fresh;
                any |= fresh != 0;
                for (; fresh != 0; fresh &= fresh - 1) {
                    discovery.found(from, word * Long.SIZE + Long.numberOfTrailingZeros(fresh));
                }
            }
            return any;
        }
    }
}
