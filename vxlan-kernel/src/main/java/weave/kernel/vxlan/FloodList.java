package weave.kernel.vxlan;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_clone_redirect;
import static weave.linux.bpf.Condition.GREATER_OR_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;

/**
 * The peers to which the kernel floods frames where user space cannot: those that the daemon has no
 * route to, and all of them while no daemon runs. Each gets its own copy.
 *
 * <pre>
 *   | count of kernel-only peers (4) | count of all (4) | short ids (2 each), kernel-only first |
 * </pre>
 */
final class FloodList {
    /** The offset of the count that applies while a daemon runs. */
    static final int KERNEL_ONLY = 0;

    /** The offset of the count that applies while no daemon runs. */
    static final int ALL = 4;

    /** The verifier walks the loop once for each entry, so the list is shorter than the mesh. */
    static final int PEERS_MAX = 512;

    private static final int SHORT_IDS = 8;
    static final int LENGTH = SHORT_IDS + PEERS_MAX * Short.BYTES;

    private FloodList() {}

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

    /**
     * Sends copies of the frame, and continues after this code. Expects the context in R6, and
     * changes R7 to R9.
     *
     * @param count {@link #KERNEL_ONLY} or {@link #ALL}
     */
    static void assemble(DatapathWriter out, int count, int keyLength) {
        BpfAssembler asm = out.asm;
        Location tunnelId = out.stack.allocate(Integer.BYTES);
        OuterClass.readInner(out, R6);
        asm.load32(R8, R6, SkBuff.MARK_OFFSET)
                .mov(R7, 0)
                .label("next copy")
                .jumpIf(R7, GREATER_OR_EQUAL, PEERS_MAX, "flooded")
                .loadMapValue(R1, out.maps.flood(), 0)
                .load32(R2, R1, count)
                .jumpIf(R7, GREATER_OR_EQUAL, R2, "flooded")
                .add(R1, R7)
                .add(R1, R7)
                .load16(R9, R1, SHORT_IDS)
                .add(R7, 1);
        Snippets.tunnelIdTo(asm, out.maps, R9, R2);
        asm.store(tunnelId, R2);
        // Branches that rejoin in this loop can take Linux 5.10's verifier past its limit. So
        // steps that cannot fail leave the loop, and next hop 0 is looked up too: it never carries.

        out.element(out.maps.peers(), R9, "flooded");
        asm.load32(R9, R0, DatapathMaps.PEER_NEXT_HOP);
        out.element(out.maps.neighbours(), R9, "flooded");
        asm.mov(R9, R0).load(R2, tunnelId);

        out.setTunnel(R6, R9, R2, keyLength, "flooded");
        // Unless the neighbour carries, the device is 0, for which the kernel makes no copy.
        Snippets.loadIsSet(asm, R3, R9, DatapathMaps.NEIGHBOUR_CARRIES);
        asm.mov(R1, R6)
                .load32(R2, R9, DatapathMaps.NEIGHBOUR_DEVICE)
                .mul(R2, R3)
                .mov(R3, 0)
                .call(BPF_FUNC_clone_redirect)
                .jump("next copy")
                .label("flooded")
                .store32(R6, SkBuff.MARK_OFFSET, R8);
    }
}
