package weave.kernel.vxlan.maps;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.core.fastdp.FrameCounts;
import weave.core.overlay.OverlayTraffic;
import weave.linux.bpf.BpfMap;

/** Reads the counters that the programs keep for each CPU. May be used by any thread. */
public final class MapCounters {
    private final DatapathMaps maps;
    private boolean isClosed;

    MapCounters(DatapathMaps maps) {
        this.maps = maps;
    }

    /**
     * The traffic that only the kernel has seen, with whoever has had this short id since there are
     * these maps.
     */
    OverlayTraffic traffic(int shortId) {
        return traffic(maps.traffic(), shortId);
    }

    /** An entry of any array with that layout. */
    public OverlayTraffic traffic(BpfMap map, int index) {
        long[] sums = read(map, index, DatapathMaps.TRAFFIC_LENGTH);
        return new OverlayTraffic(
                sums[DatapathMaps.SENT_FRAMES / Long.BYTES],
                sums[DatapathMaps.SENT_BYTES / Long.BYTES],
                sums[DatapathMaps.RECEIVED_FRAMES / Long.BYTES],
                sums[DatapathMaps.RECEIVED_BYTES / Long.BYTES]);
    }

    /** What {@code CountCode} has counted for the neighbour with this index and short id. */
    FrameCounts frames(int index, int shortId) {
        long[] to = read(maps.counts(), index, DatapathMaps.COUNT_LENGTH);
        long[] from = read(maps.counts(), shortId, DatapathMaps.COUNT_LENGTH);
        return new FrameCounts(
                to[DatapathMaps.COUNT_SENT / Long.BYTES],
                from[DatapathMaps.COUNT_RECEIVED / Long.BYTES],
                from[DatapathMaps.COUNT_BYTES / Long.BYTES]);
    }

    /** Makes all counters read as zero, so that the maps may be closed. */
    synchronized void close() {
        isClosed = true;
    }

    private synchronized long[] read(BpfMap map, int key, int entryLength) {
        long[] sums = new long[entryLength / Long.BYTES];
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment values = arena.allocate(map.valueLength(), Long.BYTES);
            if (!isClosed && map.lookup(arena.allocateFrom(JAVA_INT, key), values)) {
                for (int i = 0; i < map.valueLength() / Long.BYTES; i++) {
                    sums[i % sums.length] += values.getAtIndex(JAVA_LONG, i);
                }
            }
        }
        return sums;
    }
}
