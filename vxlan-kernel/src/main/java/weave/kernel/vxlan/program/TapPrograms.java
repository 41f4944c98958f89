package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_tail_call;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;
import static weave.linux.netlink.TcConstants.TC_ACT_UNSPEC;

import weave.kernel.endpoint.maps.PortHandover;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Location;
import weave.linux.bpf.Register;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;

/**
 * The BPF programs of {@code TapBypass}. Each redirects a frame only if the bridge would do nothing
 * but forward it: it has learned the source on the arrival interface, and the destination on the
 * other side. Every other frame continues to the bridge, broadcasts among them.
 */
public final class TapPrograms {
    private TapPrograms() {}

    /** From a container's port to the TAP, or to another container. */
    public static BpfCode toTap(BpfMap macs, GuardCall guard) {
        BpfAssembler asm = new BpfAssembler().mov(R6, R1);
        findDestination(asm, macs);
        asm.jumpIf(R8, NOT_EQUAL, DatapathMaps.LOCAL_TRACKED, "allowed");
        PortDelivery.requireVerdict(asm, "pass");
        asm.mov(R8, DatapathMaps.LOCAL_GUARDED).label("allowed");
        PortDelivery.jumpIfMustCross(asm, "pass");
        asm.jumpIf(R7, EQUAL, DatapathMaps.BEHIND_TAP, "tap")
                .jumpIf(R8, NOT_EQUAL, DatapathMaps.LOCAL_GUARDED, "pass");
        PortDelivery.fromContainer(asm, guard, "pass");
        Snippets.clearTag(Snippets.clearSavedTag(asm.label("tap"), R6), R6);
        asm.mov(R1, R9).mov(R2, 0).call(BPF_FUNC_redirect).exit();
        return pass(asm);
    }

    /** From the TAP to a container, unless its endpoint program has returned the frame. */
    public static BpfCode fromTap(BpfMap macs, GuardCall guard) {
        BpfAssembler asm =
                new BpfAssembler()
                        .mov(R6, R1)
                        .load32(R1, R6, SkBuff.TC_INDEX_OFFSET)
                        .jumpIf(R1, EQUAL, PortHandover.RETURNED, "pass");
        findDestination(asm, macs);
        PortDelivery.fromTap(asm, guard, "pass");
        return pass(asm);
    }

    /**
     * For a container's port on a host without the VXLAN datapath: only the call of {@code tap}.
     */
    public static BpfCode atPort(BpfMap tap) {
        BpfAssembler asm = new BpfAssembler().mov(R6, R1);
        callTap(asm, tap, R6);
        return asm.mov(R0, TC_ACT_UNSPEC).exit().assemble();
    }

    /**
     * Ends a port's program with the redirect to the TAP; before {@code TapBypass.attach} and after
     * the daemon's end the program goes on. Changes R0 to R5.
     */
    static void callTap(BpfAssembler asm, BpfMap calls, Register context) {
        asm.mov(R1, context).loadMap(R2, calls).mov(R3, 0).call(BPF_FUNC_tail_call);
    }

    /**
     * Checks the source and looks up the destination. Afterwards R7 is the destination's kind, R8
     * the source's, and R9 the destination's interface.
     */
    private static void findDestination(BpfAssembler asm, BpfMap macs) {
        Location key = new StackAllocator().allocate(DatapathMaps.MAC_LENGTH);
        Snippets.ethernet(asm, R6, R9, "pass");
        Snippets.destinationMac(asm, R7, R9);
        Snippets.sourceMac(asm, R8, R9);
        Snippets.lookUp(asm.store(key, R8), macs, key, "pass");
        asm.load32(R8, R0, DatapathMaps.MAC_KIND)
                .load32(R1, R0, DatapathMaps.MAC_TARGET)
                .load32(R2, R6, SkBuff.IFINDEX_OFFSET)
                .jumpIf(R1, NOT_EQUAL, R2, "pass");
        Snippets.lookUp(asm.store(key, R7), macs, key, "pass");
        asm.load32(R7, R0, DatapathMaps.MAC_KIND).load32(R9, R0, DatapathMaps.MAC_TARGET);
    }

    private static BpfCode pass(BpfAssembler asm) {
        return asm.label("pass").mov(R0, TC_ACT_UNSPEC).exit().assemble();
    }
}
