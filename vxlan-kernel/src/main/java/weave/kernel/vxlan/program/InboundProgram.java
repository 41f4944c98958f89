package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_clone_redirect;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_ktime_get_ns;
import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;
import static weave.linux.netlink.TcConstants.TC_ACT_SHOT;

import weave.core.fastdp.VxlanLayout;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.RoutingMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfTunnelKey;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;

/**
 * The BPF program for frames from a neighbour, which go to a container or on to another neighbour.
 * It decides as {@link weave.core.forward.Forwarder#decideReceived} does, for frames of which
 * everything is known. All others go to user space by the upcall TAP, with an {@link
 * weave.core.fastdp.Upcall} header. Frames from peers that are not in the topology, and our own
 * frames that come back to us, are dropped; so are those that fail the {@link SenderCheck}.
 *
 * <p>If no daemon runs, or it has no route to the sender, the program learns the source address
 * itself and passes the frame to the bridge. It also responds to probes.
 */
final class InboundProgram {
    private final DatapathWriter out;
    private final BpfAssembler asm;
    private final DatapathMaps maps;
    private final int udpPort;

    private final LifeSign daemon;
    private final GuardCall guard;

    /** Copies from the tunnel key, which is overwritten. */
    private final Location savedTunnelId;

    private final Location savedRemoteIp;

    private InboundProgram(DatapathWriter out, LifeSign daemon, GuardCall guard, int udpPort) {
        this.out = out;
        this.asm = out.asm;
        this.maps = out.maps;
        this.daemon = daemon;
        this.guard = guard;
        this.udpPort = udpPort;
        this.savedTunnelId = out.stack.allocate(Integer.BYTES);
        this.savedRemoteIp = out.stack.allocate(Integer.BYTES);
    }

    /**
     * @param udpPort the port of the VXLAN device that the program is for
     * @param keyLength the length of a tunnel key for this kernel
     */
    static BpfCode assemble(
            DatapathMaps maps, LifeSign daemon, GuardCall guard, int udpPort, int keyLength) {
        DatapathWriter out = new DatapathWriter(maps);
        BpfAssembler asm = out.asm;
        InboundProgram program = new InboundProgram(out, daemon, guard, udpPort);
        // CaptureMirror finds its map among those of this program.
        maps.routing().ifPresent(routing -> asm.loadMap(R2, routing.mirror()));
        program.identify(keyLength);
        program.findPort();
        program.deliver();
        ProbeCode.receive(out.label("miss"), daemon, keyLength, "no probe");
        ProbeCode.receiveFromSuspended(out.label("unknown peer"));
        asm.label("no probe");
        program.handleMiss();
        program.learn();
        program.relay(keyLength);
        program.upcall();
        return asm.label("drop").mov(R0, TC_ACT_SHOT).exit().assemble();
    }

    /**
     * Writes the part of an uplink's program that handles directly routed packets like frames from
     * VXLAN. All other packets continue after it. Writes nothing without direct routing.
     */
    static void assembleRouted(DatapathWriter out, LifeSign daemon, GuardCall guard, int udpPort) {
        InboundProgram program = new InboundProgram(out, daemon, guard, udpPort);
        out.maps.routing().ifPresent(program::receiveRouted);
    }

    private void receiveRouted(RoutingMaps routing) {
        RoutedReceiving.assemble(out, routing, "not routed");
        asm.load32(R1, R9, RoutingMaps.ROUTE_REMOTE_IP).store(savedRemoteIp, R1);
        loadTunnelIdToSelf().store(savedTunnelId, R7);
        CountCode.received(out, R8);
        requireKnownSource("drop");
        Snippets.ethernet(asm, R6, R9, "drop");
        findPort();
        mirror(asm, routing);
        deliver();
        asm.label("miss");
        handleMiss();
        learn();
        asm.label("drop").mov(R0, TC_ACT_SHOT).exit().label("not routed");
    }

    /** Loads into R7 the tunnel id of a frame from the peer in R8 to this host. */
    private BpfAssembler loadTunnelIdToSelf() {
        return asm.loadMapValue(R7, maps.settings(), 0)
                .load32(R7, R7, DatapathMaps.SELF)
                .shiftLeft(R7, VxlanLayout.SHORT_ID_BITS)
                .or(R7, R8);
    }

    private void requireKnownSource(String unknown) {
        out.element(maps.peers(), R8, "drop");
        asm.load32(R1, R0, DatapathMaps.PEER_KNOWN).jumpIf(R1, EQUAL, 0, unknown);
    }

    /**
     * Finds out who sent the frame and for which peer it is. Afterwards R6 is the context, R7 the
     * tunnel id and R9 the frame.
     */
    private void identify(int keyLength) {
        asm.mov(R6, R1);
        TunnelAddresses.receive(out, keyLength, "drop");
        asm.store(savedRemoteIp, R1);
        TaggedEcn.decapsulate(out);
        asm.load(R7, out.tunnelKey.slice(BpfTunnelKey.TUNNEL_ID_OFFSET, Integer.BYTES))
                .jumpIf(R7, NOT_EQUAL, SteeringProgram.PLAIN_ID, "named");
        // The packet was steered to the plain device, but somebody has taken its socket away.
        Snippets.steeredSource(asm, R6, R8, "named");
        loadTunnelIdToSelf().label("named").store(savedTunnelId, R7);
        SenderCheck.verify(out, savedRemoteIp, "upcall", "drop");
        Snippets.ethernet(asm, R6, R9, "drop");
        // Heartbeats have no MAC addresses.
        Snippets.jumpUnlessZeroHeader(asm, R9, "no heartbeat");
        ProbeCode.recognise(out, 0, "upcall");
        asm.jump("frame or probe")
                .label("no heartbeat")
                .mov(R8, R7)
                .and(R8, VxlanLayout.SHORT_ID_MASK);
        CountCode.received(out, R8);
        asm.label("frame or probe")
                .mov(R8, R7)
                .and(R8, VxlanLayout.SHORT_ID_MASK)
                .loadMapValue(R1, maps.settings(), 0)
                .load32(R1, R1, DatapathMaps.SELF)
                .jumpIf(R1, EQUAL, R8, "drop")
                .shiftRight(R7, VxlanLayout.SHORT_ID_BITS)
                .and(R7, VxlanLayout.SHORT_ID_MASK)
                .jumpIf(R7, NOT_EQUAL, R1, "relay");
        requireKnownSource("unknown peer");
    }

    /** For a frame from the peer in R8: loads its destination's kind into R7 and port into R9. */
    private void findPort() {
        Snippets.destinationMac(asm, R7, R9);
        asm.jumpIf(R7, ANY_BIT_OF, Snippets.MULTICAST, "miss");
        Snippets.sourceMac(asm, R9, R9);
        out.findMac(R9, "miss");
        asm.load32(R1, R0, DatapathMaps.MAC_KIND)
                .jumpIf(R1, NOT_EQUAL, DatapathMaps.REMOTE, "miss")
                .load32(R1, R0, DatapathMaps.MAC_TARGET)
                .jumpIf(R1, NOT_EQUAL, R8, "miss");
        out.findMac(R7, "miss");
        Snippets.macKind(asm, R7, "kind");
        asm.load32(R9, R0, DatapathMaps.MAC_TARGET).jumpIf(R7, EQUAL, DatapathMaps.REMOTE, "miss");
    }

    private void deliver() {
        out.count(R8, DatapathMaps.RECEIVED_FRAMES, "counted");
        PortDelivery.fromVxlan(out, daemon, guard);
    }

    /** Handles a frame for us that the entries do not cover. R8 is the short id of its source. */
    private void handleMiss() {
        out.element(maps.peers(), R8, "drop");
        asm.load32(R1, R0, DatapathMaps.PEER_KNOWN)
                .jumpIf(R1, ANY_BIT_OF, DatapathMaps.KERNEL_ONLY, "learn");
        callUserSpace();
    }

    /** Does the work of user space. */
    private void learn() {
        Snippets.ethernet(asm.label("learn"), R6, R9, "drop");
        Snippets.sourceMac(asm, R9, R9);
        asm.jumpIf(R9, EQUAL, 0, "drop").jumpIf(R9, ANY_BIT_OF, Snippets.MULTICAST, "drop");
        MacMoves.learnUnlessLocal(out);
        out.count(R8, DatapathMaps.RECEIVED_FRAMES, "learned and counted");
        daemon.whileAlive(asm, R6, LifeSign.INTO_BRIDGE);
        MacMoves.replaceLocal(out);
        PortDelivery.intoStandIn(out);
    }

    /** Relays a frame to the peer whose short id is in R7, but never back to where it came from. */
    private void relay(int keyLength) {
        asm.label("relay");
        requireKnownSource("drop");
        out.element(maps.peers(), R7, "drop");
        asm.load32(R9, R0, DatapathMaps.PEER_NEXT_HOP).jumpIf(R9, EQUAL, 0, "upcall");
        out.element(maps.neighbours(), R9, "upcall");
        asm.mov(R9, R0)
                .load32(R1, R9, DatapathMaps.NEIGHBOUR_CARRIES)
                .jumpIf(R1, NOT_EQUAL, DatapathMaps.CARRYING, "upcall")
                .load(R1, savedRemoteIp);
        TunnelAddresses.jumpIfFrom(out, R9, "upcall");
        PathLimitCode.enforce(out, "upcall");
        out.count(R8, DatapathMaps.RECEIVED_FRAMES, "relayed from");
        out.count(R7, DatapathMaps.SENT_FRAMES, "relayed");
        asm.load(R8, savedTunnelId);
        out.send(R9, R8, keyLength, "upcall");
    }

    private void upcall() {
        asm.label("upcall");
        callUserSpace();
    }

    /** Ends the program with an upcall; continues if no daemon runs. */
    private void callUserSpace() {
        asm.load(R1, savedTunnelId)
                .store32(R6, UpcallProgram.TUNNEL_ID, R1)
                .load(R1, savedRemoteIp)
                .store32(R6, UpcallProgram.REMOTE_IP, R1)
                .mov(R1, udpPort)
                .store32(R6, UpcallProgram.UDP_PORT, R1);
        daemon.whileAlive(asm, R6, LifeSign.UPCALL);
    }

    /**
     * Copies the packet whose context is in R6, if {@code CaptureMirror} requests it. Changes R0 to
     * R5.
     */
    private static void mirror(BpfAssembler asm, RoutingMaps maps) {
        Label done = new Label("mirrored");
        asm.loadMapValue(R1, maps.mirror(), 0)
                .load32(R1, R1, RoutingMaps.MIRROR_DEVICE)
                .jumpIf(R1, EQUAL, 0, done)
                .call(BPF_FUNC_ktime_get_ns)
                .loadMapValue(R2, maps.mirror(), 0)
                .load64(R1, R2, RoutingMaps.MIRROR_UNTIL)
                .jumpIf(R0, GREATER, R1, done)
                .mov(R1, R6)
                .load32(R2, R2, RoutingMaps.MIRROR_DEVICE)
                .mov(R3, BpfConstants.BPF_F_INGRESS)
                .call(BPF_FUNC_clone_redirect)
                .label(done);
    }
}
