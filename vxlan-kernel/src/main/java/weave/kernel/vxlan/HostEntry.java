package weave.kernel.vxlan;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.ProbeFrame;
import weave.linux.bpf.BpfMap;

/**
 * What a daemon leaves in the kernel about itself, for probes and for its successor. Thread-safe.
 */
final class HostEntry {
    private final BpfMap map;
    private final long self;
    private boolean hasPassword;
    private int state = ProbeFrame.UNATTENDED;

    HostEntry(BpfMap map, long self, boolean hasPassword) {
        this.map = map;
        this.self = self;
        this.hasPassword = hasPassword;
        write();
    }

    /** Has the peers stop forwarding to this host once its daemon has ended. */
    synchronized void markStopped() {
        state = ProbeFrame.STOPPED;
        write();
    }

    /** Tells a successor that the entries are those of a daemon that encrypts. */
    synchronized void markEncrypted() {
        hasPassword = true;
        write();
    }

    /** Whether the entry among these maps of a program is that of a daemon with a password. */
    static boolean hasPassword(List<Integer> mapIds) {
        for (int id : mapIds) {
            try (BpfMap found = BpfMap.ofId(id);
                    Arena arena = Arena.ofConfined()) {
                if (DatapathMaps.isMap(found.description(), "host")) {
                    MemorySegment entry = arena.allocate(DatapathMaps.HOST_LENGTH, Long.BYTES);
                    return found.lookup(arena.allocate(JAVA_INT), entry)
                            && entry.get(JAVA_INT, DatapathMaps.HOST_HAS_PASSWORD) != 0;
                }
            }
        }
        return false;
    }

    private void write() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(DatapathMaps.HOST_LENGTH, Long.BYTES);
            entry.set(JAVA_LONG, DatapathMaps.HOST_NAME, self);
            entry.set(JAVA_INT, DatapathMaps.HOST_STATE, state);
            entry.set(JAVA_INT, DatapathMaps.HOST_HAS_PASSWORD, hasPassword ? 1 : 0);
            map.update(arena.allocate(JAVA_INT), entry);
        }
    }
}
