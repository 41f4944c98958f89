package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfConstants.BPF_F_INGRESS;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect_peer;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_change_type;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;
import static weave.linux.netlink.TcConstants.TC_ACT_SHOT;
import static weave.linux.netlink.TcConstants.TC_ACT_UNSPEC;

import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.ContextOffsets;
import weave.kernel.endpoint.maps.Counters;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.HostIdentity;
import weave.kernel.endpoint.maps.PolicyLayouts.State;
import weave.kernel.endpoint.maps.PolicyLayouts.Subject;
import weave.kernel.endpoint.maps.PortHandover;
import weave.kernel.endpoint.maps.ProgramHook;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;

/**
 * Writes the BPF program of one hook from its stages. All stages are inline and need no daemon; a
 * stage that is off is left out.
 *
 * <pre>
 *   parse ─▶ verify source ─▶ track connection ─▶ translate service ─▶ policy ─▶ count ─▶ forward
 * </pre>
 */
public final class EndpointProgram {
    private static final int PACKET_HOST = 0;

    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final ProgramHook hook;
    private final HostIdentity host;
    private final ContextOffsets offsets;

    /** The frame's {@code tc_index} on arrival. */
    private final Location tag;

    private final Label forward = new Label("forward");

    private EndpointProgram(
            EndpointMaps maps, ProgramHook hook, HostIdentity host, ContextOffsets offsets) {
        this.pipeline = new Pipeline(maps, hook, offsets.hasSocket());
        this.asm = pipeline.asm;
        this.hook = hook;
        this.host = host;
        this.offsets = offsets;
        // In a stack slot of its own, which the verifier can forget after its last use.
        this.tag = pipeline.stack.allocate(Long.BYTES).slice(0, Integer.BYTES);
    }

    /**
     * @param clock the helper that {@link Clock#findHelper} has found
     */
    public static BpfCode assemble(
            EndpointMaps maps,
            ProgramHook hook,
            int clock,
            HostIdentity host,
            ContextOffsets offsets) {
        EndpointProgram program = new EndpointProgram(maps, hook, host, offsets);
        program.begin(clock);
        program.parse();
        if (hook.isAtBridge()) {
            program.leaveBridge();
            program.asm.jump(program.forward);
        } else if (hook == ProgramHook.FROM_GUEST) {
            SourceCheck.verify(program.pipeline);
            program.asm.jump(program.forward);
        } else {
            program.processAtPort();
        }
        program.end();
        return program.asm.assembleReachable();
    }

    private void begin(int clock) {
        asm.mov(R6, R1);
        pipeline.readEtherType();
        if (hook == ProgramHook.TO_CONTAINER && pipeline.hasPolicy && pipeline.knowsSockets) {
            HostOrigin.tagAgain(pipeline, host, ProgramWriter.context(offsets.arrival()));
        }
        TagBackup.restore(pipeline, offsets);
        pipeline.copy(tag, ProgramWriter.context(offsets.tag()));
        BridgeExit.dropPreviousTag(pipeline, tag);
        if (hook == ProgramHook.BRIDGE_EXIT) {
            // The tag stays: after the bridge device, the frame may reach a local container.
            Label tagged = new Label("from a local container");
            pipeline.jumpIf(tag, EQUAL, BridgeExit.tagValue(pipeline.maps), tagged);
            classifyUntagged();
            asm.label(tagged);
        } else if (hook == ProgramHook.BRIDGE_INPUT) {
            pipeline.jumpIf(tag, NOT_EQUAL, BridgeExit.tagValue(pipeline.maps), forward);
        } else {
            pipeline.setContext(SkBuff.TC_INDEX_OFFSET, 0);
        }
        pipeline.clear(pipeline.variables);
        asm.call(clock).shiftRight(R0, Clock.SHIFT).store(pipeline.now, R0);
        asm.loadMapValue(R2, pipeline.maps.of(Table.STATE), 0);
        pipeline.copy(pipeline.state, State.LAYOUT.at(R2));
        int ifindex = hook == ProgramHook.PAST_PORT ? PortHandover.PORT : SkBuff.IFINDEX_OFFSET;
        pipeline.copy(pipeline.wire.get(ConnectionKey.IFINDEX), ProgramWriter.context(ifindex));
        if (hook.isAtSender()) {
            pipeline.setContext(PortHandover.VERDICT, 0);
        }
        if (pipeline.isOutbound) {
            asm.store(pipeline.opener, Connection.OPENED_BY_CONTAINER)
                    .store(pipeline.dropReason, Counters.DropKey.EGRESS);
        } else {
            classifyArrival();
        }
    }

    /** Forwards a frame that no local container has sent, unless its source must be verified. */
    private void classifyUntagged() {
        Location arrival = ProgramWriter.context(offsets.arrival());
        Label known = new Label("host's frames tagged");
        HostOrigin.tag(pipeline, host, arrival, pipeline.hasPolicy ? known : forward);
        if (pipeline.hasPolicy) {
            asm.label(known);
            pipeline.jumpUnlessAtBridgeDevice(forward);
            TagBackup.saveHostTag(pipeline, arrival);
            GuestFrames.select(pipeline, host, arrival, forward);
        }
    }

    private void classifyArrival() {
        Label bridged = new Label("crossed the bridge");
        Label done = new Label("arrival classified");
        if (hook == ProgramHook.TO_CONTAINER) {
            pipeline.jumpIf(tag, NOT_EQUAL, PortHandover.DIRECT, bridged);
        }
        asm.store(pipeline.isDirect, 1);
        pipeline.copy(pipeline.bridgeEntry, ProgramWriter.context(PortHandover.BRIDGE_ENTRY));
        asm.jump(done).label(bridged);
        HostOrigin.recognise(pipeline, tag, ProgramWriter.context(offsets.arrival()));
        asm.label(done);
    }

    private void parse() {
        PacketParser.parse(pipeline);
        pipeline.copy(pipeline.key, pipeline.wire);
        pipeline.copy(pipeline.peer, pipeline.wire.get(ConnectionKey.OTHER_ADDRESS));
        pipeline.copy(pipeline.serverPort, pipeline.destinationPort());
        pipeline.mergeStates();
    }

    private void leaveBridge() {
        Label untagged = new Label("not from a local container");
        Label done = new Label("left the bridge");
        pipeline.jumpIf(tag, NOT_EQUAL, BridgeExit.tagValue(pipeline.maps), untagged);
        pipeline.jumpIf(pipeline.packetClass, NOT_EQUAL, PacketParser.TRACKED, done);
        BridgeExit.process(pipeline);
        if (hook == ProgramHook.BRIDGE_EXIT) {
            // Of the untagged frames, only those of guests get here.
            asm.jump(done).label(untagged);
            SourceCheck.verify(pipeline);
        } else {
            asm.label(untagged);
        }
        asm.label(done);
    }

    private void processAtPort() {
        Label tracked = new Label("tracked packet");
        Label fragment = new Label("later fragment");
        Label error = new Label("ICMP error");
        Label arp = new Label("ARP");
        Label untracked = new Label("untracked frame");
        RelatedPackets related = new RelatedPackets(pipeline);
        if (hook == ProgramHook.FROM_CONTAINER) {
            SourceCheck.verify(pipeline);
        } else if (hook == ProgramHook.TO_CONTAINER) {
            leaveBridge();
        }
        pipeline.jumpIf(ProgramWriter.context(SkBuff.VLAN_PRESENT_OFFSET), NOT_EQUAL, 0, untracked);
        asm.load(R1, pipeline.packetClass)
                .jumpIf(R1, EQUAL, PacketParser.TRACKED, tracked)
                .jumpIf(R1, EQUAL, PacketParser.ARP, arp)
                .jumpIf(R1, EQUAL, PacketParser.LATER_FRAGMENT, fragment)
                .jumpIf(R1, EQUAL, PacketParser.ICMP_ERROR, error)
                .jumpIf(R1, NOT_EQUAL, PacketParser.CONTROL, untracked);
        ControlMessages.pass(pipeline, related);
        asm.label(arp);
        ControlMessages.passArp(pipeline, untracked);
        asm.label(fragment);
        related.passLaterFragment(untracked);
        asm.label(error);
        related.passError(untracked);
        // What belongs to no connection passes only where nothing is restricted.
        asm.label(untracked);
        pipeline.returnIfPossible();
        PolicyCheck.requireOpen(pipeline, pipeline.isOutbound ? Subject.EGRESS : Subject.INGRESS);
        if (pipeline.isOutbound) {
            related.recordEarlyFragment();
        }
        asm.jump(pipeline.accept).label(tracked);
        related.passDhcp();
        if (pipeline.isOutbound) {
            related.followEarlyFragments();
        }
        ConnectionTracker.track(pipeline);
        FlowCounter.countAllowed(pipeline);
        if (pipeline.isOutbound) {
            BridgeExit.tag(pipeline);
            allowBypass();
        }
        related.acceptTracked();
        if (pipeline.isOutbound) {
            related.writeFirstFragmentCheck();
        }
    }

    private void allowBypass() {
        Label tcp = new Label("TCP may bypass");
        Label done = new Label("bypass decided");
        Label decided = new Label("destination is final");
        pipeline.jumpIfClear(pipeline.flags, Connection.PROVISIONAL, decided);
        pipeline.setContext(PortHandover.VERDICT, PortHandover.MUST_CROSS);
        asm.label(decided);
        pipeline.jumpIfSet(pipeline.flags, Connection.BRIDGED, done);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.TCP, tcp);
        pipeline.jumpIf(pipeline.isFirstFragment, NOT_EQUAL, 0, done);
        asm.label(tcp);
        pipeline.setContext(PortHandover.VERDICT, PortHandover.MAY_BYPASS);
        asm.label(done);
    }

    private void end() {
        DnsSnooper snooper = new DnsSnooper(pipeline);
        asm.label(pipeline.accept);
        snooper.inspect();
        PacketRewriter.rewrite(pipeline);
        if (!pipeline.isOutbound) {
            TrafficCounter.count(pipeline);
        }
        asm.label(forward);
        if (hook == ProgramHook.PAST_PORT) {
            // The frame came for another MAC address than that of the interface it arrived at.
            asm.mov(R1, R6).mov(R2, PACKET_HOST).call(BPF_FUNC_skb_change_type);
            asm.load(R1, pipeline.wire.get(ConnectionKey.IFINDEX)).mov(R2, 0);
            asm.call(BPF_FUNC_redirect_peer).exit();
        } else {
            TagBackup.keepAtTcx(pipeline);
            asm.mov(R0, TC_ACT_UNSPEC).exit();
        }
        asm.label(pipeline.returnToBridge);
        pipeline.setContext(SkBuff.TC_INDEX_OFFSET, PortHandover.RETURNED);
        asm.load(R1, pipeline.bridgeEntry).mov(R2, BPF_F_INGRESS).call(BPF_FUNC_redirect).exit();
        asm.label(pipeline.deny);
        pipeline.mergeStates();
        DropCounter.count(pipeline);
        asm.label(pipeline.drop).mov(R0, TC_ACT_SHOT).exit();
        snooper.writeParser();
        if (pipeline.hasDomains) {
            DomainCheck.writeSearch(pipeline);
        }
    }
}
