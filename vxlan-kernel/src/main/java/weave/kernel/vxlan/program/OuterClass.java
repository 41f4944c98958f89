package weave.kernel.vxlan.program;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.core.frame.Ethernet;
import weave.core.frame.TrafficClass;
import weave.core.frame.VlanTags;
import weave.core.tuning.Dscp;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Label;
import weave.linux.bpf.Register;
import weave.linux.bpf.SkBuff;

/**
 * The BPF code that computes the {@link TrafficClass} of the outer header, as {@link
 * Dscp#outerClass} does, and the map that configures it.
 *
 * <pre>
 *   | bits copied in clear (4) | bits copied with ESP (4) | fixed bits (4) |
 * </pre>
 */
public final class OuterClass {
    private static final int COPIED_IN_CLEAR = 0;
    private static final int COPIED_ENCRYPTED = 4;
    private static final int FIXED = 8;

    private OuterClass() {}

    public static void write(BpfMap map, Dscp dscp) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(DatapathMaps.DSCP_LENGTH, Long.BYTES);
            entry.set(JAVA_INT, COPIED_IN_CLEAR, dscp.copiedBits(false));
            entry.set(JAVA_INT, COPIED_ENCRYPTED, dscp.copiedBits(true));
            entry.set(JAVA_INT, FIXED, dscp.fixedBits());
            map.update(arena.allocate(JAVA_INT), entry);
        }
    }

    /** Saves the class of the frame's packet for {@link #load}; 0 if not IP. Changes R1 to R4. */
    static void readInner(DatapathWriter out, Register context) {
        BpfAssembler asm = out.asm;
        Label untagged = new Label("behind the tags");
        Label ipv4 = new Label("class of IPv4");
        Label done = new Label("class read");
        asm.mov(R4, 0)
                .load32(R1, context, SkBuff.DATA_OFFSET)
                .load32(R3, context, SkBuff.DATA_END_OFFSET)
                .mov(R2, R1)
                .add(R2, VlanTags.HEADER_LENGTH_MAX + Short.BYTES)
                .jumpIf(R2, GREATER, R3, done);
        for (int ip = Ethernet.HEADER_LENGTH; ; ip += Ethernet.VLAN_TAG_LENGTH) {
            asm.load16(R2, R1, ip - Short.BYTES).load16(R3, R1, ip);
            if (ip == VlanTags.HEADER_LENGTH_MAX) {
                break;
            }
            Label tagged = new Label("tagged");
            asm.jumpIf(R2, EQUAL, network16(Ethernet.TYPE_VLAN), tagged)
                    .jumpIf(R2, NOT_EQUAL, network16(Ethernet.TYPE_VLAN_SERVICE), untagged)
                    .label(tagged);
        }
        asm.label(untagged)
                .bigEndian16(R3)
                .jumpIf(R2, EQUAL, network16(Ethernet.TYPE_IPV4), ipv4)
                .jumpIf(R2, NOT_EQUAL, network16(Ethernet.TYPE_IPV6), done)
                .shiftRight(R3, TrafficClass.IPV6_SHIFT)
                .label(ipv4)
                .mov(R4, R3)
                .label(done)
                .store(out.innerClass, R4);
    }

    /**
     * After {@link #readInner}: loads the outer class for a neighbour into R2. Changes R3 and R4.
     * The VXLAN device replaces the ECN field by one of its own.
     */
    static void load(DatapathWriter out, Register neighbour) {
        Snippets.loadIsSet(out.asm, R4, neighbour, DatapathMaps.NEIGHBOUR_MARK)
                .loadMapValue(R3, out.maps.dscp(), 0)
                .mul(R4, COPIED_ENCRYPTED - COPIED_IN_CLEAR)
                .mov(R2, R3)
                .add(R2, R4)
                .load32(R2, R2, COPIED_IN_CLEAR)
                .or(R2, TrafficClass.ECN_MASK)
                .load(R4, out.innerClass)
                .and(R2, R4)
                .load32(R4, R3, FIXED)
                .or(R2, R4);
    }
}
