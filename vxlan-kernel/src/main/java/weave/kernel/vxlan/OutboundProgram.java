package weave.kernel.vxlan;

import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;
import static weave.linux.netlink.TcConstants.TC_ACT_SHOT;
import static weave.linux.netlink.TcConstants.TC_ACT_UNSPEC;

import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.SkBuff;

/**
 * The BPF program for frames from a container to a neighbour. It decides as {@link
 * weave.core.forward.Forwarder#decideCaptured} does, for frames of which everything is known. All
 * others go on as if this program were not there: to the bridge, and so to user space.
 *
 * <pre>
 *   macs[source] is here, macs[destination] at a peer
 *   peers[that].next hop, neighbours[that] carries
 *   -> out of the link that leads there, if the neighbour's entry names it (DirectSending); else
 *      tunnel key: ids of self and peer, address of the neighbour; out of its vxlan device
 * </pre>
 *
 * <p>At a container's port the source's entry carries the {@link BypassMode}, so one write changes
 * it for both directions. There the program also delivers to other containers of this host.
 */
final class OutboundProgram {
    private static final int SHORT_ID_BITS = 12;

    private OutboundProgram() {}

    /**
     * The program for the bridge's TAP.
     *
     * @param keyLength the length of a tunnel key for this kernel
     */
    static BpfCode assembleForTap(DatapathMaps maps, int keyLength) {
        BpfAssembler asm = new BpfAssembler().mov(R6, R1);
        return end(fromBridge(asm, maps, keyLength), TC_ACT_UNSPEC);
    }

    /** The program for a container's port; frames left to user space go to {@code tap} first. */
    static BpfCode assembleForPort(
            DatapathMaps maps, TapBypass tap, GuardCall guard, int keyLength) {
        BpfAssembler asm = new BpfAssembler().mov(R6, R1);
        findSource(asm, maps);
        Snippets.macKind(asm, R8, "source kind");
        asm.jumpIf(R8, EQUAL, DatapathMaps.LOCAL_BRIDGE, "bridge")
                .load32(R1, R0, DatapathMaps.MAC_TARGET)
                .load32(R2, R6, SkBuff.IFINDEX_OFFSET)
                .jumpIf(R1, NOT_EQUAL, R2, "pass")
                .jumpIf(R8, NOT_EQUAL, DatapathMaps.LOCAL_TRACKED, "allowed");
        PortDelivery.requireVerdict(asm, "bridge");
        asm.mov(R8, DatapathMaps.LOCAL_GUARDED).label("allowed");
        Snippets.findMac(asm, maps, R7, "pass");
        asm.load32(R7, R0, DatapathMaps.MAC_KIND)
                .jumpIf(R7, EQUAL, DatapathMaps.REMOTE, "remote")
                .jumpIf(R8, NOT_EQUAL, DatapathMaps.LOCAL_GUARDED, "bridge")
                .load32(R9, R0, DatapathMaps.MAC_TARGET);
        PortDelivery.fromContainer(asm, guard, "bridge");
        send(asm.label("remote"), maps, keyLength);
        tap.assembleCall(asm, R6);
        return end(asm.label("bridge"), TC_ACT_UNSPEC);
    }

    /** The same for the bridge's {@link StandIn}, behind which nobody takes what is not known. */
    static BpfCode assembleForStandIn(DatapathMaps maps, LifeSign daemon, int keyLength) {
        BpfAssembler asm = new BpfAssembler().mov(R6, R1);
        daemon.whileAlive(asm, R6, LifeSign.FROM_STAND_IN);
        return end(fromBridge(asm, maps, keyLength), TC_ACT_SHOT);
    }

    /** Sends a known frame that has crossed the bridge; what follows is run for all others. */
    private static BpfAssembler fromBridge(BpfAssembler asm, DatapathMaps maps, int keyLength) {
        findSource(asm, maps);
        Snippets.findMac(asm, maps, R7, "pass");
        asm.load32(R1, R0, DatapathMaps.MAC_KIND)
                .jumpIf(R1, NOT_EQUAL, DatapathMaps.REMOTE, "pass");
        return send(asm, maps, keyLength);
    }

    /** Leaves the entry of a unicast frame's local source in R0, and its destination in R7. */
    private static void findSource(BpfAssembler asm, DatapathMaps maps) {
        Snippets.ethernet(asm, R6, R9, "pass");
        Snippets.destinationMac(asm, R7, R9);
        asm.jumpIf(R7, ANY_BIT_OF, Snippets.MULTICAST, "pass");
        Snippets.sourceMac(asm, R8, R9);
        Snippets.findMac(asm, maps, R8, "pass");
        asm.load32(R1, R0, DatapathMaps.MAC_KIND).jumpIf(R1, EQUAL, DatapathMaps.REMOTE, "pass");
    }

    /** Sends the frame to the remote address whose entry is in R0, or continues after this code. */
    private static BpfAssembler send(BpfAssembler asm, DatapathMaps maps, int keyLength) {
        asm.load32(R8, R0, DatapathMaps.MAC_TARGET);
        Snippets.element(asm, maps.peers(), R8, "pass");
        asm.load32(R9, R0, DatapathMaps.PEER_NEXT_HOP).jumpIf(R9, EQUAL, 0, "pass");
        Snippets.element(asm, maps.neighbours(), R9, "pass");
        asm.mov(R9, R0).load32(R1, R9, DatapathMaps.NEIGHBOUR_CARRIES).jumpIf(R1, EQUAL, 0, "pass");
        Snippets.count(asm, maps, R6, R8, DatapathMaps.SENT_FRAMES, "counted");
        asm.loadMapValue(R1, maps.settings(), 0)
                .load32(R1, R1, DatapathMaps.SELF)
                .shiftLeft(R8, SHORT_ID_BITS)
                .or(R8, R1);
        DirectSending.assemble(asm, R6, R9, R8, R7);
        Snippets.send(asm, R6, R9, R8, keyLength, "pass");
        return asm.label("pass");
    }

    private static BpfCode end(BpfAssembler asm, int otherwise) {
        return asm.mov(R0, otherwise).exit().label("drop").mov(R0, TC_ACT_SHOT).exit().assemble();
    }
}
