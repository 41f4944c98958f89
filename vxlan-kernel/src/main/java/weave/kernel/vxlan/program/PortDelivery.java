package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfConstants.BPF_F_INGRESS;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect_peer;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_change_type;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R9;

import weave.kernel.endpoint.maps.PortHandover;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.SkBuff;

/**
 * The code that delivers a frame to a local port without the bridge, and ends the program. It
 * expects the context in R6, the destination's kind in R7 and its port in R9. If the frame cannot
 * be delivered that way, the program continues at the label {@code otherwise}.
 */
final class PortDelivery {
    private PortDelivery() {}

    /**
     * For frames from a VXLAN device, which it always delivers. They enter the bridge, or return to
     * it, by its TAP or its stand-in.
     */
    static void fromVxlan(DatapathWriter out, LifeSign daemon, GuardCall guard) {
        BpfAssembler asm = out.asm;
        BypassLease.restrict(asm, out.maps, R7);
        unlessTracked(asm, guard, "bridge");
        asm.loadMapValue(R1, out.maps.settings(), 0).load32(R1, R1, DatapathMaps.BRIDGE_DEVICE);
        guard.assemble(asm, R6, R9, R1);
        // The daemon has ended, and its TAP with it.
        out.loadStandIn("port").store32(R6, PortHandover.BRIDGE_ENTRY, R1);
        toPort(asm.label("port"));
        daemon.whileAlive(asm.label("bridge"), R6, LifeSign.INTO_BRIDGE);
        intoStandIn(out);
    }

    /** Passes a frame to the bridge while no daemon runs; jumps to "drop" if that has no port. */
    static void intoStandIn(DatapathWriter out) {
        out.loadStandIn("drop").mov(R2, BPF_F_INGRESS).call(BPF_FUNC_redirect).exit();
    }

    /** For frames at the ingress of the TAP, by which they also return to the bridge. */
    static void fromTap(BpfAssembler asm, GuardCall guard, String otherwise) {
        unlessTracked(asm, guard, otherwise);
        asm.load32(R1, R6, SkBuff.IFINDEX_OFFSET);
        guard.assemble(asm, R6, R9, R1);
        toPort(asm.label("port"));
    }

    /** For frames from a container with the endpoint programs to another one. */
    static void fromContainer(BpfAssembler asm, GuardCall guard, String otherwise) {
        asm.jumpIf(R7, EQUAL, DatapathMaps.LOCAL_TRACKED, "local")
                .jumpIf(R7, NOT_EQUAL, DatapathMaps.LOCAL_GUARDED, otherwise)
                .label("local");
        requireVerdict(asm, otherwise);
        // Hairpin frames are the bridge's to forward or drop.
        asm.load32(R1, R6, SkBuff.IFINDEX_OFFSET).jumpIf(R1, EQUAL, R9, otherwise).mov(R1, 0);
        guard.assemble(asm, R6, R9, R1);
        toPort(asm);
    }

    /** Jumps unless the endpoint program lets the frame's connection bypass. Changes R1. */
    static void requireVerdict(BpfAssembler asm, String otherwise) {
        asm.load32(R1, R6, PortHandover.VERDICT)
                .jumpIf(R1, NOT_EQUAL, PortHandover.MAY_BYPASS, otherwise);
    }

    /** Jumps if policy evaluates the frame again where it leaves the bridge. Changes R1. */
    static void jumpIfMustCross(BpfAssembler asm, String bridge) {
        asm.load32(R1, R6, PortHandover.VERDICT).jumpIf(R1, EQUAL, PortHandover.MUST_CROSS, bridge);
    }

    /** Handles all kinds but {@link DatapathMaps#LOCAL_TRACKED}, whose code follows. */
    private static void unlessTracked(BpfAssembler asm, GuardCall guard, String otherwise) {
        asm.jumpIf(R7, EQUAL, DatapathMaps.LOCAL_TRACKED, "tracked")
                .jumpIf(R7, EQUAL, DatapathMaps.LOCAL_GUARDED, "guarded")
                .jumpIf(R7, EQUAL, DatapathMaps.LOCAL_PORT, "port")
                .jumpIf(R7, NOT_EQUAL, DatapathMaps.LOCAL_PEER, otherwise)
                // The receiving device has marked the packet as meant for another host.
                .mov(R1, R6)
                .mov(R2, Snippets.PACKET_HOST)
                .call(BPF_FUNC_skb_change_type)
                .mov(R1, R9)
                .mov(R2, 0)
                .call(BPF_FUNC_redirect_peer)
                .exit()
                .label("guarded")
                .mov(R1, 0);
        guard.assemble(asm, R6, R9, R1);
        toPort(asm);
        asm.label("tracked");
    }

    private static void toPort(BpfAssembler asm) {
        asm.mov(R1, R9).mov(R2, 0).call(BPF_FUNC_redirect).exit();
    }
}
