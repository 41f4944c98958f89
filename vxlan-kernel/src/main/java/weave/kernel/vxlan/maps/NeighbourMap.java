package weave.kernel.vxlan.maps;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * The kernel's map of neighbours by index, and the allocation of these indexes. An index in use may
 * have no {@link NeighbourEntry}: it is a predecessor's, or that of a suspended peer. Used by one
 * thread.
 */
public final class NeighbourMap {
    private final DatapathMaps maps;
    private final MemorySegment key;
    private final MemorySegment value;
    private final BitSet free = new BitSet(DatapathMaps.NEIGHBOURS);

    /** The search for a free index begins behind this one, so that none is used again at once. */
    private int lastAllocated;

    NeighbourMap(DatapathMaps maps, Arena arena) {
        this.maps = maps;
        key = arena.allocate(JAVA_INT);
        value = arena.allocate(DatapathMaps.NEIGHBOUR_LENGTH, Long.BYTES);
        free.set(1, DatapathMaps.NEIGHBOURS);
    }

    /** Returns a free index, of which there are as many as peers. */
    int allocate() {
        int next = free.nextSetBit(lastAllocated + 1);
        lastAllocated = next < 0 ? free.nextSetBit(0) : next;
        free.clear(lastAllocated);
        return lastAllocated;
    }

    /**
     * Keeps an index whose direct way nobody follows any more, so its frames go by the VXLAN
     * device.
     */
    void retain(int index) {
        free.clear(index);
        if (read(index, DatapathMaps.NEIGHBOUR_LINK) != 0) {
            value.set(JAVA_INT, DatapathMaps.NEIGHBOUR_LINK, 0);
            maps.neighbours().update(key, value);
        }
    }

    void free(int index) {
        free.set(index);
    }

    /** The indexes that are in use. */
    IntStream used() {
        return IntStream.range(1, DatapathMaps.NEIGHBOURS).filter(index -> !free.get(index));
    }

    boolean isFree(int index) {
        return free.get(index);
    }

    void write(NeighbourEntry neighbour, boolean isPlain) {
        key.set(JAVA_INT, 0, neighbour.index);
        neighbour.encode(value, isPlain);
        maps.neighbours().update(key, value);
    }

    /** Lets an entry carry if it stands by, and returns whether it did. */
    boolean activate(int index) {
        boolean standsBy = read(index, DatapathMaps.NEIGHBOUR_CARRIES) == DatapathMaps.STANDING_BY;
        if (standsBy) {
            value.set(JAVA_INT, DatapathMaps.NEIGHBOUR_CARRIES, DatapathMaps.CARRYING);
            maps.neighbours().update(key, value);
        }
        return standsBy;
    }

    /** The interface index of an entry's VXLAN device. */
    public int deviceOf(int index) {
        return read(index, DatapathMaps.NEIGHBOUR_DEVICE);
    }

    /** Writes the entry by which the next trial probe leaves. */
    void prepareTrial(NeighbourEntry neighbour, boolean isPlain) {
        neighbour.encode(value, isPlain);
        writeTrial();
    }

    /** The same with a copy of an entry, whose frames leave by the VXLAN device. */
    public void prepareTrial(int index) {
        key.set(JAVA_INT, 0, index);
        maps.neighbours().lookup(key, value);
        value.set(JAVA_INT, DatapathMaps.NEIGHBOUR_LINK, 0);
        writeTrial();
    }

    private void writeTrial() {
        key.set(JAVA_INT, 0, 0);
        maps.trial().update(key, value);
    }

    /** Leaves the key and the whole entry in their segments. */
    private int read(int index, int offset) {
        key.set(JAVA_INT, 0, index);
        maps.neighbours().lookup(key, value);
        return value.get(JAVA_INT, offset);
    }
}
