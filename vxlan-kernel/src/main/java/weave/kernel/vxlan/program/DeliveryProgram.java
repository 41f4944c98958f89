package weave.kernel.vxlan.program;

import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;
import static weave.linux.netlink.TcConstants.TC_ACT_SHOT;

import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;

/**
 * The BPF program on the plain VXLAN device. It delivers to their containers the frames that {@link
 * SteeringProgram} has steered there, and drops packets that came to the device's port in any other
 * way.
 */
final class DeliveryProgram {
    private DeliveryProgram() {}

    static BpfCode assemble(DatapathMaps maps, LifeSign daemon, GuardCall guard, int keyLength) {
        DatapathWriter out = new DatapathWriter(maps);
        BpfAssembler asm = out.asm.mov(R6, R1);
        Snippets.steeredSource(asm, R6, R8, "drop");
        Snippets.ethernet(asm, R6, R9, "drop");
        Snippets.destinationMac(asm, R7, R9);
        out.findMac(R7, "unknown");
        Snippets.macKind(asm, R7, "kind");
        asm.load32(R9, R0, DatapathMaps.MAC_TARGET);
        out.count(R8, DatapathMaps.RECEIVED_FRAMES, "counted");
        CountCode.received(out, R8);
        PortDelivery.fromVxlan(out, daemon, guard);
        ProbeCode.receive(out.label("unknown"), daemon, keyLength, "drop");
        return asm.label("drop").mov(R0, TC_ACT_SHOT).exit().assemble();
    }
}
