package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_ktime_get_ns;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_delete_elem;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_update_elem;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;

/**
 * The BPF code that keeps {@link DatapathMaps#macs} right where no daemon does.
 *
 * <pre>
 *   a frame's source shows up   its entry
 *   at a peer                   names that peer, unless the address is the bridge's own
 *   at another local port       is deleted, so its frames cross the bridge, which has learned it
 * </pre>
 *
 * A running daemon mirrors the bridge, so the programs leave local moves to it. The code expects
 * the context in R6, and changes R0 to R5.
 */
final class MacMoves {
    private static final int NANOS_PER_SECOND = 1_000_000_000;

    private MacMoves() {}

    /** Notes that the address in R9 is at the peer in R8, unless it has a local entry. */
    static void learnUnlessLocal(DatapathWriter out) {
        out.findMac(R9, "new entry");
        out.asm
                .load32(R1, R0, DatapathMaps.MAC_KIND)
                .jumpIf(R1, NOT_EQUAL, DatapathMaps.REMOTE, "learned")
                .load32(R1, R0, DatapathMaps.MAC_TARGET)
                .jumpIf(R1, EQUAL, R8, "learned");
        putRemote(out.label("new entry")).label("learned");
    }

    /** Notes that the address in R9 has moved from this host to the peer in R8, if it has. */
    static void replaceLocal(DatapathWriter out) {
        out.findMac(R9, "not moved away");
        out.asm
                .load32(R1, R0, DatapathMaps.MAC_KIND)
                .jumpIf(R1, EQUAL, DatapathMaps.REMOTE, "not moved away")
                .jumpIf(R1, NOT_EQUAL, DatapathMaps.LOCAL_BRIDGE, "moved away")
                .load32(R1, R0, DatapathMaps.MAC_IS_HOSTS)
                .jumpIf(R1, NOT_EQUAL, 0, "not moved away");
        putRemote(out.label("moved away")).label("not moved away");
    }

    /**
     * For a frame that leaves the bridge: deletes its source's entry, which has just been found,
     * unless that leads to the port by which the frame entered. A frame that entered by none proves
     * nothing: a REJECT rule answers with the MAC address of the packet's destination.
     */
    static void deleteIfElsewhere(DatapathWriter out) {
        Label moved = new Label("source moved");
        Label right = new Label("source entry right");
        out.asm
                .load32(R2, R6, SkBuff.INGRESS_IFINDEX_OFFSET)
                .jumpIf(R2, EQUAL, 0, right)
                .load32(R1, R0, DatapathMaps.MAC_KIND)
                .jumpIf(R1, EQUAL, DatapathMaps.REMOTE, moved)
                .jumpIf(R1, EQUAL, DatapathMaps.LOCAL_BRIDGE, right)
                .load32(R1, R0, DatapathMaps.MAC_TARGET)
                .jumpIf(R1, EQUAL, R2, right)
                .label(moved);
        delete(out).label(right);
    }

    /** Deletes the entry of the address that was looked up last. */
    static BpfAssembler delete(DatapathWriter out) {
        return loadMapAndKey(out).call(BPF_FUNC_map_delete_elem);
    }

    private static BpfAssembler putRemote(DatapathWriter out) {
        try (StackAllocator.Scope _ = out.stack.scope()) {
            Location entry = out.stack.allocate(DatapathMaps.MAC_ENTRY_LENGTH);
            out.asm
                    .call(BPF_FUNC_ktime_get_ns)
                    .div(R0, NANOS_PER_SECOND)
                    .store(entry.slice(Long.BYTES, Long.BYTES), 0)
                    .store(entry.slice(DatapathMaps.MAC_SECONDS, Integer.BYTES), R0)
                    .store(entry.slice(DatapathMaps.MAC_KIND, Integer.BYTES), DatapathMaps.REMOTE)
                    .store(entry.slice(DatapathMaps.MAC_TARGET, Integer.BYTES), R8);
            return loadMapAndKey(out)
                    .address(R3, entry)
                    .mov(R4, BpfConstants.BPF_ANY)
                    .call(BPF_FUNC_map_update_elem);
        }
    }

    private static BpfAssembler loadMapAndKey(DatapathWriter out) {
        return out.asm.loadMap(R1, out.maps.macs()).address(R2, out.macKey);
    }
}
