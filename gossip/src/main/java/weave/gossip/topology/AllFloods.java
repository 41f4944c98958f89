package weave.gossip.topology;

import java.util.Arrays;

/**
 * The neighbours to which one peer passes on floods, for every source. {@link
 * LinkMatrix#floodTargets} finds the same for one source. All links must exist in both directions.
 *
 * <p>A neighbour gets a flood from us unless it, or one of its neighbours with a lower name than
 * ours, is at least as close to the source as we are. Distances are symmetric, so one search from
 * these peers, in step with one from us, decides that for all sources. The searches for 63
 * neighbours run at once, each in one bit of a word; the last bit is ours.
 */
final class AllFloods {
    private static final int PER_SEARCH = Long.SIZE - 1;
    private static final long OURS = 1L << PER_SEARCH;

    private final int[] neighbours;

    /** By search and source: one bit for each neighbour to which the flood is passed on. */
    private final long[][] targets;

    /**
     * @param links for each peer its neighbours, ascending
     */
    AllFloods(int[][] links, int here) {
        neighbours = links[here];
        targets = new long[Math.ceilDiv(neighbours.length, PER_SEARCH)][];
        for (int search = 0; search < targets.length; search++) {
            int first = search * PER_SEARCH;
            int end = Math.min(first + PER_SEARCH, neighbours.length);
            targets[search] = search(links, here, Arrays.copyOfRange(neighbours, first, end));
        }
    }

    /**
     * The neighbours of {@code here} to which a flood of {@code source} is passed on, ascending.
     */
    int[] of(int source) {
        int count = 0;
        for (long[] bySource : targets) {
            count += Long.bitCount(bySource[source]);
        }
        int[] found = new int[count];
        int size = 0;
        for (int search = 0; search < targets.length; search++) {
            for (long rest = targets[search][source]; rest != 0; rest &= rest - 1) {
                found[size++] = neighbours[search * PER_SEARCH + Long.numberOfTrailingZeros(rest)];
            }
        }
        return found;
    }

    private static long[] search(int[][] links, int here, int[] group) {
        long wholeGroup = (1L << group.length) - 1;
        long[] found = new long[links.length];
        long[] reached = new long[links.length];
        long[] level = firstLevel(links, here, group);
        long[] nextLevel = new long[links.length];
        boolean more = true;
        while (more) {
            more = false;
            for (int peer = 0; peer < links.length; peer++) {
                long fresh = level[peer] & ~reached[peer];
                if (fresh == 0 || (reached[peer] & OURS) != 0) {
                    continue; // a search that has fallen behind ours cannot catch up from here
                }
                more = true;
                reached[peer] |= fresh;
                if ((fresh & OURS) != 0) {
                    found[peer] = wholeGroup & ~reached[peer];
                }
                for (int next : links[peer]) {
                    nextLevel[next] |= fresh;
                }
            }
            System.arraycopy(nextLevel, 0, level, 0, level.length);
        }
        return found;
    }

    private static long[] firstLevel(int[][] links, int here, int[] group) {
        long[] level = new long[links.length];
        level[here] = OURS;
        for (int i = 0; i < group.length; i++) {
            level[group[i]] |= 1L << i;
            for (int other : links[group[i]]) {
                if (other < here) {
                    level[other] |= 1L << i;
                }
            }
        }
        return level;
    }
}
