package weave.gossip.topology;

import java.util.Arrays;

/**
 * Remembers which connections of a record have changed in its last versions. So a peer that has one
 * of these versions can be told what is different now.
 */
final class RecentChanges {
    /**
     * The most changes that are remembered. A record has fewer in the second between two updates.
     */
    static final int KEPT_MAX = 16;

    /**
     * The remotes of the changes, the oldest first. The arrays are made only when something
     * changes.
     */
    private long[] remotes = {};

    private long[] versions = {};
    private int count;

    /** All changes since this version are known. */
    private long complete;

    /**
     * Notes that the record came whole, at {@code version}, so that earlier changes are not known.
     */
    void restart(long version) {
        count = 0;
        complete = version;
    }

    /** Notes that the connection to {@code remote} has changed in {@code version}. */
    void add(long remote, long version) {
        if (count == KEPT_MAX) {
            complete = versions[0];
            System.arraycopy(remotes, 1, remotes, 0, --count);
            System.arraycopy(versions, 1, versions, 0, count);
        } else if (count == remotes.length) {
            int more = Math.min(KEPT_MAX, 4 + count);
            remotes = Arrays.copyOf(remotes, more);
            versions = Arrays.copyOf(versions, more);
        }
        remotes[count] = remote;
        versions[count++] = version;
    }

    /** Whether every change since {@code version} is known. */
    boolean reachBackTo(long version) {
        return Long.compareUnsigned(version, complete) >= 0;
    }

    /** The remotes whose connections changed after {@code version}, each once, ascending. */
    long[] since(long version) {
        return Arrays.stream(remotes, first(version), count).sorted().distinct().toArray();
    }

    int countSince(long version) {
        return count - first(version);
    }

    private int first(long version) {
        int first = count;
        while (first > 0 && Long.compareUnsigned(versions[first - 1], version) > 0) {
            first--;
        }
        return first;
    }
}
