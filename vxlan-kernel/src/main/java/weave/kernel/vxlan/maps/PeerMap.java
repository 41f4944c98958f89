package weave.kernel.vxlan.maps;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * The kernel's map of peers by short id, and the {@link FloodEntry} that follows from it. Only
 * entries that change are written. Used by one thread.
 */
final class PeerMap {
    /** The next hop of a peer that is not known. */
    private static final int UNKNOWN = -1;

    private final DatapathMaps maps;
    private final MemorySegment key;
    private final MemorySegment value;
    private final int[] nextHops = new int[DatapathMaps.PEERS];
    private final BitSet kernelOnly = new BitSet();

    /** The indexes of the neighbours on the plain kernel path. */
    private final BitSet plainHops = new BitSet();

    private final BitSet notSteered = new BitSet();
    private boolean isFloodListStale;

    /** Reads a predecessor's entries. Those with a next hop are kernel-only until rewritten. */
    PeerMap(DatapathMaps maps, Arena arena) {
        this.maps = maps;
        key = arena.allocate(JAVA_INT);
        value = arena.allocate(DatapathMaps.PEER_LENGTH, Long.BYTES);
        for (int shortId = 0; shortId < DatapathMaps.PEERS; shortId++) {
            key.set(JAVA_INT, 0, shortId);
            maps.peers().lookup(key, value);
            boolean known = value.get(JAVA_INT, DatapathMaps.PEER_KNOWN) != 0;
            int hop = value.get(JAVA_INT, DatapathMaps.PEER_NEXT_HOP);
            nextHops[shortId] = known ? hop : UNKNOWN;
            if ((value.get(JAVA_INT, DatapathMaps.PEER_KNOWN) & DatapathMaps.NOT_STEERED) != 0) {
                plainHops.set(hop);
            }
            write(shortId, known, hop, hop > 0);
        }
        flush();
    }

    /** The index of a peer's next hop; 0 if it has none, and negative if it is not known. */
    int nextHop(int shortId) {
        return nextHops[shortId];
    }

    boolean isKernelOnly(int shortId) {
        return kernelOnly.get(shortId);
    }

    /** A copy of the short ids whose entries have {@link DatapathMaps#KERNEL_ONLY}. */
    BitSet kernelOnly() {
        return (BitSet) kernelOnly.clone();
    }

    boolean isPlain(int hop) {
        return plainHops.get(hop);
    }

    IntStream plainHops() {
        return plainHops.stream();
    }

    /** Takes effect when the entries of the peers behind this next hop are written again. */
    void setPlain(int hop, boolean isPlain) {
        plainHops.set(hop, isPlain);
    }

    /** Writes an entry; the flood list follows with {@link #flush}. */
    void write(int shortId, boolean known, int hop, boolean isKernelOnly) {
        int programmed = known ? hop : UNKNOWN;
        boolean isPlain = known && hop > 0 && plainHops.get(hop);
        if (nextHops[shortId] == programmed
                && kernelOnly.get(shortId) == isKernelOnly
                && notSteered.get(shortId) == isPlain) {
            return;
        }
        nextHops[shortId] = programmed;
        kernelOnly.set(shortId, isKernelOnly);
        notSteered.set(shortId, isPlain);
        isFloodListStale = true;
        int flags =
                DatapathMaps.KNOWN
                        | (isKernelOnly ? DatapathMaps.KERNEL_ONLY : 0)
                        | (isPlain ? DatapathMaps.NOT_STEERED : 0);
        key.set(JAVA_INT, 0, shortId);
        value.set(JAVA_INT, DatapathMaps.PEER_KNOWN, known ? flags : 0);
        value.set(JAVA_INT, DatapathMaps.PEER_NEXT_HOP, known ? hop : 0);
        maps.peers().update(key, value);
    }

    void flush() {
        if (isFloodListStale) {
            IntStream others =
                    IntStream.range(0, DatapathMaps.PEERS)
                            .filter(id -> nextHops[id] > 0 && !kernelOnly.get(id));
            int[] all = IntStream.concat(kernelOnly.stream(), others).toArray();
            FloodEntry.write(maps.flood(), all, kernelOnly.cardinality());
            isFloodListStale = false;
        }
    }
}
