package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_l3_csum_replace;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_store_bytes;
import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R5;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.TrafficClass;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfTunnelKey;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.Register;
import weave.linux.bpf.SkBuff;

/**
 * {@link TrafficClass#decapsulateVxlan} in BPF, for frames with a VLAN tag. The VXLAN device
 * propagates congestion marks only into untagged frames.
 */
final class TaggedEcn {
    private final BpfAssembler asm;
    private final Label done = new Label("ECN merged");

    /** The EtherType and {@link #word}, the first two bytes behind it. */
    private final Location copy;

    private final Location word;

    private TaggedEcn(DatapathWriter out) {
        asm = out.asm;
        copy = out.stack.allocate(Integer.BYTES);
        word = copy.slice(Short.BYTES, Short.BYTES);
    }

    /**
     * Jumps if the VXLAN packet at {@code data} is ECN-capable and its frame is tagged: only {@link
     * InboundProgram} sees the outer header of such a frame. Unmarked packets jump too, so that a
     * mark does not reorder its flow. Changes R1.
     */
    static void jumpIfNeeded(BpfAssembler asm, Register data, int ip, int frame, String needed) {
        Label notEct = new Label("outer Not-ECT");
        asm.load8(R1, data, ip + Ipv4.TYPE_OF_SERVICE_OFFSET)
                .and(R1, TrafficClass.ECN_MASK)
                .jumpIf(R1, EQUAL, TrafficClass.NOT_ECT, notEct)
                .load16(R1, data, frame + Ethernet.TYPE_OFFSET)
                .jumpIf(R1, EQUAL, network16(Ethernet.TYPE_VLAN), needed)
                .jumpIf(R1, EQUAL, network16(Ethernet.TYPE_VLAN_SERVICE), needed)
                .label(notEct);
    }

    /**
     * Expects the context in R6, the received {@link DatapathWriter#tunnelKey}, and a label "drop".
     * Changes all other registers.
     */
    static void decapsulate(DatapathWriter out) {
        TaggedEcn code = new TaggedEcn(out);
        code.findPacket(out.tunnelKey);
        code.merge();
        out.asm.label(code.done);
    }

    /** Leaves the outer ECN field in R7 and the offset of the innermost EtherType in R8. */
    private void findPacket(Location tunnelKey) {
        Label marked = new Label("outer ECT(1) or CE");
        Label secondTag = new Label("second tag");
        Label found = new Label("packet found");
        asm.load(R7, tunnelKey.slice(BpfTunnelKey.TUNNEL_TOS_OFFSET, 1))
                .jumpIf(R7, ANY_BIT_OF, TrafficClass.ECT_1, marked)
                .jump(done)
                .label(marked)
                .and(R7, TrafficClass.ECN_MASK)
                // The kernel has moved the first tag out of the frame.
                .load32(R1, R6, SkBuff.VLAN_PRESENT_OFFSET)
                .jumpIf(R1, EQUAL, 0, done)
                .mov(R8, Ethernet.TYPE_OFFSET);
        loadType();
        asm.jumpIf(R1, EQUAL, network16(Ethernet.TYPE_VLAN), secondTag)
                .jumpIf(R1, NOT_EQUAL, network16(Ethernet.TYPE_VLAN_SERVICE), found)
                .label(secondTag)
                .jumpIf(R7, NOT_EQUAL, TrafficClass.CE, done)
                .add(R8, Ethernet.VLAN_TAG_LENGTH);
        loadType();
        asm.label(found);
    }

    /** Copies four bytes at offset R8 to the stack, and loads the EtherType into R1. */
    private void loadType() {
        asm.mov(R2, R8)
                .loadPacketBytes(R6, copy)
                .jumpIf(R0, NOT_EQUAL, 0, done)
                .load(R1, copy.slice(0, Short.BYTES));
    }

    private void merge() {
        Label ipv4 = new Label("merge into IPv4");
        asm.add(R8, Short.BYTES)
                .jumpIf(R1, EQUAL, network16(Ethernet.TYPE_IPV4), ipv4)
                .jumpIf(R1, NOT_EQUAL, network16(Ethernet.TYPE_IPV6), done);
        rewrite(TrafficClass.IPV6_SHIFT, BpfConstants.BPF_F_RECOMPUTE_CSUM);
        asm.jump(done).label(ipv4);
        // The header checksum cancels the change in the checksum that the NIC has computed.
        rewrite(0, 0);
        asm.mov(R1, R6)
                .mov(R2, R8)
                .add(R2, Ipv4.CHECKSUM_OFFSET)
                .mov(R3, R9)
                .load(R4, word)
                .mov(R5, Short.BYTES)
                .call(BPF_FUNC_l3_csum_replace)
                .jumpIf(R0, NOT_EQUAL, 0, "drop");
    }

    /** Writes the outer ECN field into the word at offset R8, whose old value stays in R9. */
    private void rewrite(int shift, int flags) {
        Label capable = new Label("inner ECT");
        asm.load(R9, word)
                .mov(R1, R9)
                .bigEndian16(R1)
                .mov(R2, R1)
                .shiftRight(R2, shift)
                .and(R2, TrafficClass.ECN_MASK)
                .jumpIf(R2, NOT_EQUAL, TrafficClass.NOT_ECT, capable)
                .jumpIf(R7, EQUAL, TrafficClass.CE, "drop")
                .jump(done)
                .label(capable)
                .jumpIf(R2, EQUAL, TrafficClass.CE, done)
                .xor(R2, R7)
                .shiftLeft(R2, shift)
                .xor(R1, R2)
                .bigEndian16(R1)
                .store(word, R1)
                .mov(R1, R6)
                .mov(R2, R8)
                .address(R3, word)
                .mov(R4, Short.BYTES)
                .mov(R5, flags)
                .call(BPF_FUNC_skb_store_bytes)
                .jumpIf(R0, NOT_EQUAL, 0, "drop");
    }
}
