package weave.kernel.vxlan.program;

import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;
import static weave.linux.netlink.TcConstants.TC_ACT_SHOT;
import static weave.linux.netlink.TcConstants.TC_ACT_UNSPEC;

import weave.core.frame.Ethernet;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.FloodEntry;
import weave.kernel.vxlan.maps.ProbeFrame;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.SkBuff;

/**
 * The BPF program for frames from a container to a neighbour. It decides as {@link
 * weave.core.forward.Forwarder#decideCaptured} does, for frames of which everything is known. All
 * others go on as if this program were not there: to the bridge, and so to user space.
 *
 * <pre>
 *   macs[source] is here, macs[destination] at a peer
 *   peers[that].next hop, neighbours[that] carries, the frame is within its limit,
 *   and its flow has not moved from ESP to sleeve (BulkCode)
 *   -> out of the link that leads there, if the neighbour's entry names it (DirectSending); else
 *      tunnel key: ids of self and peer, address of the neighbour; out of its vxlan device
 * </pre>
 *
 * <p>At a container's port the source's entry carries the {@code BypassMode}, so one write changes
 * it for both directions. There the program also delivers to other containers of this host. Where
 * frames leave the bridge, it copies those without a known destination to the {@link FloodList}.
 */
final class OutboundProgram {
    private OutboundProgram() {}

    /**
     * The program for the bridge's TAP.
     *
     * @param keyLength the length of a tunnel key for this kernel
     */
    static BpfCode assembleForTap(DatapathMaps maps, int keyLength) {
        DatapathWriter out = new DatapathWriter(maps);
        BpfAssembler asm = out.asm.mov(R6, R1);
        dropIfFrom(out.loadStandIn("drop"));
        findSourceAtExit(out, "unknown source");
        // The address has just moved here. Peers without a daemon learn that only from this frame.
        asm.load32(R1, R0, DatapathMaps.MAC_KIND).jumpIf(R1, EQUAL, DatapathMaps.REMOTE, "flood");
        requireRemoteDestination(out);
        jumpIfCarried(loadNextHop(out).asm, maps, "carried").jump("pass");
        PathLimitCode.enforce(out.label("carried"), "too big");
        BulkCode.divert(out, "done", true);
        count(out).asm.jump("addressed");
        // User space fragments and answers, but not for a peer to which it has no route.
        out.label("too big").element(maps.peers(), R8, "drop");
        asm.load32(R1, R0, DatapathMaps.PEER_KNOWN)
                .and(R1, DatapathMaps.KERNEL_ONLY)
                .jumpIf(R1, EQUAL, 0, "done");
        TooBigCode.assemble(out, "drop");
        asm.label("unknown source");
        // The bridge forwards no frame without a source address, so containers cannot send probes.
        ProbeCode.recognise(out, 0, "flood");
        ProbeCode.loadTarget(out, R8);
        ProbeCode.loadPath(out, R1);
        asm.loadMapValue(R9, maps.trial(), 0)
                .jumpIf(R1, NOT_EQUAL, ProbeFrame.CURRENT_PATH, "addressed");
        out.findNextHop(R8, "drop");
        send(out.label("addressed"), keyLength);
        // A probe that could not be sent is not for user space.
        ProbeCode.recognise(out, 0, "done");
        asm.jump("drop");
        flood(out, FloodEntry.KERNEL_ONLY, keyLength);
        return end(asm.label("done"), TC_ACT_UNSPEC);
    }

    /** The program for a container's port; frames left to user space go to {@code tap} first. */
    static BpfCode assembleForPort(
            DatapathMaps maps, LifeSign daemon, BpfMap tap, GuardCall guard, int keyLength) {
        DatapathWriter out = new DatapathWriter(maps);
        BpfAssembler asm = out.asm.mov(R6, R1);
        findSource(out);
        Snippets.macKind(asm, R8, "source kind");
        asm.jumpIf(R8, EQUAL, DatapathMaps.LOCAL_BRIDGE, "bridge")
                .load32(R1, R0, DatapathMaps.MAC_TARGET)
                .load32(R2, R6, SkBuff.IFINDEX_OFFSET)
                .jumpIf(R1, NOT_EQUAL, R2, "moved");
        BypassLease.restrict(asm, maps, R8);
        asm.jumpIf(R8, EQUAL, DatapathMaps.LOCAL_BRIDGE, "bridge")
                .jumpIf(R8, NOT_EQUAL, DatapathMaps.LOCAL_TRACKED, "allowed");
        PortDelivery.requireVerdict(asm, "bridge");
        asm.mov(R8, DatapathMaps.LOCAL_GUARDED).label("allowed");
        PortDelivery.jumpIfMustCross(asm, "bridge");
        out.findMac(R7, "pass");
        asm.load32(R7, R0, DatapathMaps.MAC_KIND)
                .jumpIf(R7, EQUAL, DatapathMaps.REMOTE, "remote")
                .jumpIf(R8, NOT_EQUAL, DatapathMaps.LOCAL_GUARDED, "bridge")
                .load32(R9, R0, DatapathMaps.MAC_TARGET);
        PortDelivery.fromContainer(asm, guard, "bridge");
        jumpIfCarried(loadNextHop(out.label("remote")).asm, maps, "carried");
        TapPrograms.callTap(asm, tap, R6);
        daemon.whileAlive(asm, R6, LifeSign.TO_SLEEVE);
        PathLimitCode.enforce(out.label("carried"), "pass");
        BulkCode.divert(out, "pass", false);
        Snippets.clearSavedTag(asm, R6);
        send(count(out), keyLength);
        TapPrograms.callTap(asm, tap, R6);
        TapPrograms.callTap(asm.jump("bridge").label("moved"), tap, R6);
        daemon.whileAlive(asm, R6, LifeSign.TO_SLEEVE);
        MacMoves.delete(out);
        return end(asm.label("bridge"), TC_ACT_UNSPEC);
    }

    /** The program for the bridge's {@code StandIn}, which floods in place of user space. */
    static BpfCode assembleForStandIn(DatapathMaps maps, LifeSign daemon, int keyLength) {
        DatapathWriter out = new DatapathWriter(maps);
        BpfAssembler asm = out.asm.mov(R6, R1);
        daemon.whileAlive(asm, R6, LifeSign.FROM_STAND_IN);
        asm.loadMapValue(R1, maps.settings(), 0);
        dropIfFrom(asm.load32(R1, R1, DatapathMaps.BRIDGE_DEVICE));
        // No daemon mirrors the bridge's entries, so a source may stay unknown.
        findSourceAtExit(out, "source checked");
        MacMoves.deleteIfElsewhere(out);
        requireRemoteDestination(out.label("source checked"));
        PathLimitCode.enforce(loadNextHop(out), "too big");
        send(count(out), keyLength).jump("done");
        TooBigCode.assemble(out.label("too big"), "drop");
        flood(out, FloodEntry.ALL, keyLength);
        return end(asm.label("done"), TC_ACT_SHOT);
    }

    /**
     * Drops a frame that entered the bridge by the port whose index is in R1; 0 is no port. This is
     * split horizon between the TAP and the stand-in, which both lead to the overlay and are both
     * in use while a daemon starts or hands over.
     */
    private static void dropIfFrom(BpfAssembler asm) {
        asm.jumpIf(R1, EQUAL, 0, "local origin")
                .load32(R2, R6, SkBuff.INGRESS_IFINDEX_OFFSET)
                .jumpIf(R1, EQUAL, R2, "drop")
                .label("local origin");
    }

    /**
     * For a frame that leaves the bridge: leaves the entry of its source in R0, and its destination
     * in R7. Jumps to "pass" for one that a port in hairpin mode sends back.
     */
    private static void findSourceAtExit(DatapathWriter out, String unknown) {
        Snippets.ethernet(out.asm, R6, R9, "pass");
        Snippets.destinationMac(out.asm, R7, R9);
        Snippets.sourceMac(out.asm, R8, R9);
        out.findMac(R8, unknown);
        out.asm
                .load32(R1, R6, SkBuff.IFINDEX_OFFSET)
                .load32(R2, R6, SkBuff.INGRESS_IFINDEX_OFFSET)
                .jumpIf(R1, EQUAL, R2, "pass");
    }

    /**
     * Leaves the entry of the remote destination in R7 in R0. Jumps to "flood" if the destination
     * is a group or unknown, and to "pass" if the frame is not for other hosts.
     */
    private static void requireRemoteDestination(DatapathWriter out) {
        out.asm.jumpIf(R7, ANY_BIT_OF, Snippets.MULTICAST, "flood");
        out.findMac(R7, "flood");
        out.asm
                .load32(R1, R0, DatapathMaps.MAC_KIND)
                .jumpIf(R1, NOT_EQUAL, DatapathMaps.REMOTE, "pass");
    }

    private static void flood(DatapathWriter out, int count, int keyLength) {
        out.asm
                .label("flood")
                .loadImmediate64(R1, DatapathMaps.macKey(Ethernet.BRIDGE_GROUP))
                .jumpIf(R7, EQUAL, R1, "done");
        FloodList.assemble(out, count, keyLength);
    }

    /**
     * Leaves the entry of a unicast frame's local source in R0, and its destination in R7. Jumps to
     * "moved" if the source has a remote entry.
     */
    private static void findSource(DatapathWriter out) {
        Snippets.ethernet(out.asm, R6, R9, "pass");
        Snippets.destinationMac(out.asm, R7, R9);
        out.asm.jumpIf(R7, ANY_BIT_OF, Snippets.MULTICAST, "pass");
        Snippets.sourceMac(out.asm, R8, R9);
        out.findMac(R8, "pass");
        out.asm
                .load32(R1, R0, DatapathMaps.MAC_KIND)
                .jumpIf(R1, EQUAL, DatapathMaps.REMOTE, "moved");
    }

    /**
     * For the remote address whose entry is in R0: its peer in R8, and {@link
     * DatapathWriter#findNextHop}.
     */
    private static DatapathWriter loadNextHop(DatapathWriter out) {
        out.asm.load32(R8, R0, DatapathMaps.MAC_TARGET);
        out.findNextHop(R8, "pass");
        return out;
    }

    /** Jumps if the kernel is to send this frame. R1 is the result of {@link #loadNextHop}. */
    private static BpfAssembler jumpIfCarried(BpfAssembler asm, DatapathMaps maps, String carried) {
        asm.jumpIf(R1, EQUAL, DatapathMaps.CARRYING, carried)
                .jumpIf(R1, NOT_EQUAL, DatapathMaps.CARRYING_DIRECTLY, "not carried");
        BigPackets.jumpIfTooLong(asm, maps, "not carried");
        return asm.load32(R1, R6, SkBuff.VLAN_PRESENT_OFFSET)
                .jumpIf(R1, NOT_EQUAL, 0, "not carried")
                .load32(R1, R6, SkBuff.PROTOCOL_OFFSET)
                .jumpIf(R1, EQUAL, network16(Ethernet.TYPE_IPV4), carried)
                .jumpIf(R1, EQUAL, network16(Ethernet.TYPE_IPV6), carried)
                .label("not carried");
    }

    private static DatapathWriter count(DatapathWriter out) {
        out.count(R8, DatapathMaps.SENT_FRAMES, "counted");
        CountCode.sent(out, R8);
        BigPackets.count(out);
        return out;
    }

    /** Sends the frame to the peer in R8 by the neighbour in R9, or continues after this code. */
    private static BpfAssembler send(DatapathWriter out, int keyLength) {
        Snippets.tunnelIdTo(out.asm, out.maps, R8, R8);
        DirectSending.assemble(out, R6, R9, R8, R7);
        out.send(R9, R8, keyLength, "pass");
        return out.asm.label("pass");
    }

    private static BpfCode end(BpfAssembler asm, int otherwise) {
        return asm.mov(R0, otherwise).exit().label("drop").mov(R0, TC_ACT_SHOT).exit().assemble();
    }
}
