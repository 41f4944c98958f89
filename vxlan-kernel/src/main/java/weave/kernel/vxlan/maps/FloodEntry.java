package weave.kernel.vxlan.maps;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.linux.bpf.BpfMap;

/**
 * The peers to which the kernel floods frames where user space cannot: those that the daemon has no
 * route to, and all of them while no daemon runs. Each gets its own copy.
 *
 * <pre>
 *   | count of kernel-only peers (4) | count of all (4) | short ids (2 each), kernel-only first |
 * </pre>
 */
public final class FloodEntry {
    /** The offset of the count that applies while a daemon runs. */
    public static final int KERNEL_ONLY = 0;

    /** The offset of the count that applies while no daemon runs. */
    public static final int ALL = 4;

    /** The verifier walks the loop once for each entry, so the list is shorter than the mesh. */
    public static final int PEERS_MAX = 512;

    public static final int SHORT_IDS = 8;
    static final int LENGTH = SHORT_IDS + PEERS_MAX * Short.BYTES;

    private FloodEntry() {}

    /**
     * @param shortIds the kernel-only peers, then the others; those beyond the limit are left out
     */
    static void write(BpfMap map, int[] shortIds, int kernelOnly) {
        int count = Math.min(shortIds.length, PEERS_MAX);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment list = arena.allocate(LENGTH, Long.BYTES);
            list.set(JAVA_INT, KERNEL_ONLY, Math.min(kernelOnly, count));
            list.set(JAVA_INT, ALL, count);
            for (int i = 0; i < count; i++) {
                list.set(JAVA_SHORT, SHORT_IDS + (long) i * Short.BYTES, (short) shortIds[i]);
            }
            map.update(arena.allocate(JAVA_INT), list);
        }
    }
}
