package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_set_hash;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R9;

import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.Counters;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.PolicyLayouts.Untranslated;
import weave.kernel.endpoint.maps.ProgramHook;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;

/**
 * The stage for a local container's packet where it leaves the bridge, after netfilter may have
 * translated it. It evaluates egress policy against the real destination, records that in the
 * connection, and keeps the connection on the bridge, where conntrack now follows it. With {@code
 * br_netfilter}, DNAT precedes the bridge device's ingress, so this also covers packets that the
 * host then routes elsewhere.
 *
 * <p>NAT may change every address, so the container's port tags the packet in two fields of its
 * {@code sk_buff} that netfilter and routing preserve: {@code tc_index} names the connection table,
 * and {@code hash} the connection's slot. A packet without the tag is left alone.
 */
final class BridgeExit {
    /** Tags differ from the values of {@code PortHandover} in this bit. */
    private static final int TAG_BIT = 0x8000;

    /** Fills the bits of the hash above the slot's, which choose queues. */
    private static final int HASH_SPREAD = 0x1E37;

    private final Pipeline pipeline;
    private final BpfAssembler asm;

    /** The key of the connection at its sender's port. */
    private final Location origin;

    private BridgeExit(Pipeline pipeline) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
        this.origin = pipeline.stack.allocate(ConnectionKey.LAYOUT);
    }

    /** A tag survives veth pairs, so hosts that share a kernel must not share its value. */
    static int tagValue(EndpointMaps maps) {
        return tagValue(maps.of(Table.CONNECTIONS));
    }

    static int tagValue(BpfMap table) {
        return TAG_BIT | (table.description().id() & (TAG_BIT - 1));
    }

    /** While the table is resized, a tag of the previous one cannot be evaluated. */
    static void dropPreviousTag(Pipeline pipeline, Location tag) {
        if (pipeline.hasPolicy && !pipeline.hook.isAtSender()) {
            pipeline.maps
                    .previousTable()
                    .ifPresent(
                            table -> pipeline.jumpIf(tag, EQUAL, tagValue(table), pipeline.drop));
        }
    }

    /**
     * Tags a packet of the connection in R9 if the container opened it. Once a TCP connection has
     * started past the bridge, netfilter cannot translate it, and its packets need no tag.
     */
    static void tag(Pipeline pipeline) {
        Label needed = new Label("tag needed");
        Label done = new Label("tagged");
        pipeline.jumpIf(Connection.OPENER.at(R9), NOT_EQUAL, Connection.OPENED_BY_CONTAINER, done);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.TCP, needed);
        pipeline.jumpIf(pipeline.opens, NOT_EQUAL, 0, needed);
        pipeline.jumpIfClear(pipeline.flags, Connection.BRIDGED, done);
        pipeline.asm
                .label(needed)
                .mov(R1, R6)
                .load(R2, Connection.SLOT.at(R9))
                .mul32(R2, HASH_SPREAD * pipeline.maps.tableSize() + 1)
                .call(BPF_FUNC_set_hash);
        pipeline.setContext(SkBuff.TC_INDEX_OFFSET, tagValue(pipeline.maps));
        TagBackup.save(pipeline);
        pipeline.asm.label(done);
    }

    /** Processes a tagged packet of class {@link PacketParser#TRACKED}. Changes R7 to R9. */
    static void process(Pipeline pipeline) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            BridgeExit stage = new BridgeExit(pipeline);
            if (pipeline.hook == ProgramHook.BRIDGE_INPUT) {
                stage.enterHost();
                return;
            }
            stage.findOrigin(pipeline.drop);
            stage.evaluate();
            stage.keepOnBridge();
            if (!pipeline.isOutbound) {
                // Ingress policy sees the real client of a masqueraded connection.
                pipeline.copy(pipeline.peer, stage.origin.get(ConnectionKey.OWN_ADDRESS));
            }
        }
    }

    private void enterHost() {
        Label isFinal = new Label("destination is final");
        Label done = new Label("entered the host");
        findOrigin(done);
        // A release without this program leaves it attached, with outdated policies.
        asm.load(R1, Connection.GENERATION.at(R9))
                .load(R2, pipeline.generation())
                .jumpIf32(R1, GREATER, R2, done);
        pipeline.jumpIfDifferent(
                origin.get(ConnectionKey.OTHER_ADDRESS), pipeline.destination(), isFinal);
        pipeline.jumpIfDifferent(
                origin.get(ConnectionKey.OTHER_PORT), pipeline.destinationPort(), isFinal);
        PolicyCheck.findFrontend(pipeline, pipeline.destination(), done);
        pipeline.jumpIf(Untranslated.IS_FINAL_AT_BRIDGE.at(R0), EQUAL, 0, done);
        asm.label(isFinal);
        pipeline.setBits(Connection.FLAGS.at(R9), Connection.BRIDGED);
        evaluate();
        asm.label(done);
    }

    private void findOrigin(Label unknown) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location slot = pipeline.stack.allocate(Integer.BYTES);
            asm.load(R1, ProgramWriter.context(SkBuff.HASH_OFFSET))
                    .and(R1, pipeline.maps.tableSize() - 1)
                    .store(slot, R1);
            pipeline.lookUp(Table.SLOTS, slot, unknown);
        }
        pipeline.copy(origin, ConnectionKey.LAYOUT.at(R0));
        pipeline.findLive(origin, unknown);
    }

    /** The sender's port has evaluated the recorded peer, but as a frontend if it is one. */
    private void evaluate() {
        Label changed = new Label("destination changed");
        Label denied = new Label("real destination denied");
        Label done = new Label("real destination allowed");
        pipeline.jumpIfDifferent(Connection.PEER.at(R9), pipeline.destination(), changed);
        pipeline.jumpIfDifferent(
                Connection.SERVER_PORT.at(R9), pipeline.destinationPort(), changed);
        FlowCounter.jumpIfNewlyMasqueraded(pipeline, origin, changed);
        if (pipeline.hasPolicy) {
            PolicyCheck.findFrontend(pipeline, pipeline.destination(), done);
        } else {
            asm.jump(done);
        }
        asm.label(changed);
        FlowCounter.withdraw(pipeline, origin);
        PolicyCheck.evaluate(
                pipeline,
                new PolicyCheck.Query(
                        PolicyCheck.Query.Occasion.FINAL,
                        origin.get(ConnectionKey.IFINDEX),
                        Connection.OPENER.at(R9),
                        pipeline.destination(),
                        pipeline.destinationPort()),
                denied);
        pipeline.copy(Connection.PEER.at(R9), pipeline.destination());
        pipeline.copy(Connection.SERVER_PORT.at(R9), pipeline.destinationPort());
        FlowCounter.recount(pipeline, origin, /* isAllowed= */ true);
        asm.jump(done).label(denied);
        FlowCounter.recount(pipeline, origin, /* isAllowed= */ false);
        pipeline.setBits(Connection.FLAGS.at(R9), Connection.BRIDGED);
        pipeline.copy(pipeline.wire.get(ConnectionKey.IFINDEX), origin.get(ConnectionKey.IFINDEX));
        pipeline.copy(pipeline.peer, pipeline.destination());
        asm.store(pipeline.dropReason, Counters.DropKey.EGRESS).jump(pipeline.deny).label(done);
    }

    /** Untranslated UDP may leave the bridge again: conntrack has no state that could go stale. */
    private void keepOnBridge() {
        Label translated = new Label("translated by netfilter");
        Label done = new Label("path recorded");
        pipeline.jumpIfDifferent(
                origin.get(ConnectionKey.OTHER_ADDRESS), pipeline.destination(), translated);
        pipeline.jumpIfDifferent(
                origin.get(ConnectionKey.OTHER_PORT), pipeline.destinationPort(), translated);
        pipeline.jumpIfDifferent(
                origin.get(ConnectionKey.OWN_PORT), pipeline.sourcePort(), translated);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.UDP, done);
        pipeline.setBits(Connection.FLAGS.at(R9), Connection.BRIDGED);
        asm.jump(done).label(translated);
        pipeline.setBits(Connection.FLAGS.at(R9), Connection.BRIDGED);
        pipeline.setBits(pipeline.flags, Connection.BRIDGED);
        outliveConntrack();
        // Replies to a masqueraded source are addressed to the host, and cross the bridge anyway.
        pipeline.jumpIfDifferent(origin.get(ConnectionKey.OWN_ADDRESS), pipeline.source(), done);
        NatReservation.reserve(pipeline, origin);
        asm.label(done);
    }

    /** The port has given a first datagram the timeout of a flow that bypasses the bridge. */
    private void outliveConntrack() {
        Label done = new Label("timeout extended");
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.UDP, done);
        pipeline.expireIn(Connection.LAYOUT.at(R9), Connection.DATAGRAM_TIMEOUT);
        asm.label(done);
    }
}
