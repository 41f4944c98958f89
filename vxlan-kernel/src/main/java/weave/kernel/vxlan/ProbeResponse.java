package weave.kernel.vxlan;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.kernel.vxlan.maps.DatapathMaps;

/** The fields of a {@code ProbeFrame} response that {@code ProbeCode} records. */
record ProbeResponse(int token, int state, long name) {
    /** The last response from this short id; all zero if there was none. */
    static ProbeResponse last(DatapathMaps maps, int shortId) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(DatapathMaps.PROBE_LENGTH, Long.BYTES);
            maps.probes().lookup(arena.allocateFrom(JAVA_INT, shortId), entry);
            return new ProbeResponse(
                    entry.get(JAVA_INT, DatapathMaps.PROBE_TOKEN),
                    entry.get(JAVA_INT, DatapathMaps.PROBE_STATE),
                    entry.get(JAVA_LONG, DatapathMaps.PROBE_NAME));
        }
    }
}
