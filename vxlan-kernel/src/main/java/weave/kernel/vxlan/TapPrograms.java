package weave.kernel.vxlan;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;
import static weave.linux.netlink.TcConstants.TC_ACT_UNSPEC;

import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.SkBuff;

/**
 * The BPF programs of {@link TapBypass}. Each redirects a frame only if the bridge would do nothing
 * but forward it: it has learned the source on the arrival interface, and the destination on the
 * other side. Every other frame continues to the bridge, broadcasts among them.
 */
final class TapPrograms {
    private TapPrograms() {}

    /** From a container's port to the TAP. */
    static BpfCode toTap(BpfMap macs) {
        BpfAssembler asm = findDestination(macs);
        asm.jumpIf(R7, NOT_EQUAL, TapBypass.BEHIND_TAP, "pass")
                .mov(R1, R9)
                .mov(R2, 0)
                .call(BPF_FUNC_redirect)
                .exit();
        return pass(asm);
    }

    /** From the TAP to a container. */
    static BpfCode fromTap(BpfMap macs, GuardCall guard) {
        BpfAssembler asm = findDestination(macs);
        asm.jumpIf(R7, EQUAL, DatapathMaps.LOCAL_PORT, "port")
                .jumpIf(R7, EQUAL, DatapathMaps.LOCAL_GUARDED, "guarded")
                .jumpIf(R7, NOT_EQUAL, DatapathMaps.LOCAL_PEER, "pass");
        Snippets.deliver(asm, guard, R6, R9);
        return pass(asm);
    }

    /**
     * For a container's port on a host without the VXLAN datapath: only the call of {@code tap}.
     */
    static BpfCode atPort(TapBypass tap) {
        BpfAssembler asm = new BpfAssembler().mov(R6, R1);
        tap.assembleCall(asm, R6);
        return asm.mov(R0, TC_ACT_UNSPEC).exit().assemble();
    }

    /**
     * Checks the source and looks up the destination. Afterwards R6 is the context, R7 the
     * destination's kind and R9 its interface.
     */
    private static BpfAssembler findDestination(BpfMap macs) {
        BpfAssembler asm = new BpfAssembler().mov(R6, R1);
        Snippets.ethernet(asm, R6, R9, "pass");
        Snippets.destinationMac(asm, R7, R9);
        Snippets.sourceMac(asm, R8, R9);
        Snippets.findMac(asm, macs, R8, "pass");
        asm.load32(R1, R0, DatapathMaps.MAC_TARGET)
                .load32(R2, R6, SkBuff.IFINDEX_OFFSET)
                .jumpIf(R1, NOT_EQUAL, R2, "pass");
        Snippets.findMac(asm, macs, R7, "pass");
        return asm.load32(R7, R0, DatapathMaps.MAC_KIND).load32(R9, R0, DatapathMaps.MAC_TARGET);
    }

    private static BpfCode pass(BpfAssembler asm) {
        return asm.label("pass").mov(R0, TC_ACT_UNSPEC).exit().assemble();
    }
}
