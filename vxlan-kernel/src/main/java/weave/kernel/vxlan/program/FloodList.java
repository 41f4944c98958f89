package weave.kernel.vxlan.program;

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

import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.FloodEntry;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;

/** The BPF code that sends a copy of a frame to each peer of the {@link FloodEntry}. */
final class FloodList {
    private FloodList() {}

    /**
     * Sends copies of the frame, and continues after this code. Expects the context in R6, and
     * changes R7 to R9.
     *
     * @param count {@link FloodEntry#KERNEL_ONLY} or {@link FloodEntry#ALL}
     */
    static void assemble(DatapathWriter out, int count, int keyLength) {
        BpfAssembler asm = out.asm;
        Location tunnelId = out.stack.allocate(Integer.BYTES);
        OuterClass.readInner(out, R6);
        asm.load32(R8, R6, SkBuff.MARK_OFFSET)
                .mov(R7, 0)
                .label("next copy")
                .jumpIf(R7, GREATER_OR_EQUAL, FloodEntry.PEERS_MAX, "flooded")
                .loadMapValue(R1, out.maps.flood(), 0)
                .load32(R2, R1, count)
                .jumpIf(R7, GREATER_OR_EQUAL, R2, "flooded")
                .add(R1, R7)
                .add(R1, R7)
                .load16(R9, R1, FloodEntry.SHORT_IDS)
                .add(R7, 1);
        Snippets.tunnelIdTo(asm, out.maps, R9, R2);
        asm.store(tunnelId, R2);
        // Branches that rejoin in this loop can take Linux 5.10's verifier past its limit. So
        // steps that cannot fail leave the loop, and next hop 0 is looked up too: it never carries.

        out.element(out.maps.peers(), R9, "flooded");
        asm.load32(R9, R0, DatapathMaps.PEER_NEXT_HOP);
        out.element(out.maps.neighbours(), R9, "flooded");
        asm.mov(R9, R0).load(R2, tunnelId);

        out.setTunnel(R9, R2, keyLength, "flooded");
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
