package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfConstants.BPF_ANY;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R9;

import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.FlowLayouts.CountKey;
import weave.kernel.endpoint.maps.FlowLayouts.Counts;
import weave.kernel.endpoint.maps.FlowLayouts.Denial;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * The stage that counts connections, packets and bytes by flow. It never changes a verdict, and
 * writes nothing while flows are off. Its methods change R7 and R8.
 */
final class FlowCounter {
    /**
     * In {@link Connection#FLOW_STATE}, beside {@link CountKey#MASQUERADED}: the server has not
     * responded.
     */
    private static final int WAITING = 0x10;

    /** Likewise: the connection has not been counted. */
    private static final int NEW = 0x20;

    /** Likewise: it was counted for its frontend, and netfilter may still choose a backend. */
    private static final int MOVABLE = 0x40;

    private static final int UNREACHABLE = 3;
    private static final int UNREACHABLE_V6 = 1;
    private static final int FRAGMENTATION_NEEDED = 4;

    private FlowCounter() {}

    /** Marks the draft of a new connection, unless its packet repeats a SYN. Changes R9. */
    static void prepare(Pipeline pipeline, Location draft) {
        if (!pipeline.countsFlows) {
            return;
        }
        BpfAssembler asm = pipeline.asm;
        Label fresh = new Label("first attempt");
        Label repeated = new Label("repeated SYN");
        Label done = new Label("draft marked");
        jumpUnlessHandshake(pipeline, fresh);
        pipeline.jumpIf(pipeline.opens, EQUAL, 0, done);
        pipeline.findLive(pipeline.key, fresh);
        pipeline.jumpIfDifferent(Connection.SEQUENCE.at(R9), pipeline.sequence, fresh);
        Connection.jumpIfClosed(asm, fresh);
        Connection.jumpIfHalfOpen(asm, repeated);
        asm.label(fresh).store(draft.get(Connection.FLOW_STATE), NEW).jump(done).label(repeated);
        asm.load(R1, Connection.FLOW_STATE.at(R9))
                .and(R1, WAITING)
                .store(draft.get(Connection.FLOW_STATE), R1);
        pipeline.copy(draft.get(Connection.FLOW_INTERVAL), Connection.FLOW_INTERVAL.at(R9));
        asm.label(done);
    }

    private static void jumpUnlessHandshake(Pipeline pipeline, Label target) {
        Label tcp = new Label("has a handshake");
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.TCP, tcp);
        pipeline.asm.jumpIf32(R1, NOT_EQUAL, PacketParser.SCTP, target).label(tcp);
    }

    /** Counts a packet of the allowed connection in R9. */
    static void countAllowed(Pipeline pipeline) {
        if (!pipeline.countsFlows) {
            return;
        }
        Label fresh = new Label("count a connection");
        Label accepted = new Label("server has accepted");
        Label unusual = new Label("count in the table");
        Label established = new Label("connection is answered");
        Location state = Connection.FLOW_STATE.at(R9);
        try (FlowEntry flow = new FlowEntry(pipeline, pipeline.key)) {
            pipeline.jumpIfSet(state, NEW | WAITING, unusual);
            pipeline.jumpIf(pipeline.isFirstFragment, NOT_EQUAL, 0, unusual);
            FlowCache.count(pipeline, flow.key, flow.done);
            pipeline.asm.label(unusual);
            flow.find();
            flow.addPacket(1);
            pipeline.jumpIfSet(state, NEW, fresh);
            pipeline.jumpIfClear(state, WAITING, established);
            jumpUnlessFirstResponse(pipeline, flow.done);
            pipeline.jumpIfClear(pipeline.stateFlags, Connection.RST, accepted);
            flow.add(Counts.REFUSED, 1);
            pipeline.asm.label(accepted);
            countResponse(pipeline, flow);
            pipeline.asm.jump(flow.done).label(established);
            FlowCache.claim(pipeline, flow.key);
            pipeline.asm.jump(flow.done).label(fresh).store(state, WAITING | MOVABLE);
            pipeline.copy(Connection.FLOW_INTERVAL.at(R9), flow.key.get(CountKey.INTERVAL));
            countConnection(pipeline, flow, 1);
        }
    }

    /** A datagram needs no response, so only a handshake can remain unanswered. */
    private static void countConnection(Pipeline pipeline, FlowEntry flow, int sign) {
        flow.add(Counts.CONNECTIONS, sign);
        jumpUnlessHandshake(pipeline, flow.done);
        flow.add(Counts.UNANSWERED, sign);
    }

    private static void jumpUnlessFirstResponse(Pipeline pipeline, Label target) {
        pipeline.jumpIfClear(Connection.FLOW_STATE.at(R9), WAITING, target);
        pipeline.jumpIf(
                Connection.OPENER.at(R9),
                pipeline.isOutbound ? EQUAL : NOT_EQUAL,
                Connection.OPENED_BY_CONTAINER,
                target);
    }

    private static void countResponse(Pipeline pipeline, FlowEntry flow) {
        Label late = new Label("opened in an earlier interval");
        clearState(pipeline, WAITING | MOVABLE);
        jumpUnlessHandshake(pipeline, flow.done);
        pipeline.jumpIfDifferent(
                Connection.FLOW_INTERVAL.at(R9), flow.key.get(CountKey.INTERVAL), late);
        flow.add(Counts.UNANSWERED, -1);
        pipeline.asm.jump(flow.done).label(late);
        flow.add(Counts.LATE_ANSWERS, 1);
    }

    private static void clearState(Pipeline pipeline, int bits) {
        Location state = Connection.FLOW_STATE.at(R9);
        pipeline.asm.load(R1, state).and(R1, ~bits).store(state, R1);
    }

    /** Counts the connection in R9 as refused if its first response is this ICMP "unreachable". */
    static void countError(Pipeline pipeline) {
        if (!pipeline.countsFlows) {
            return;
        }
        Label refused = new Label("destination unreachable");
        try (FlowEntry flow = new FlowEntry(pipeline, pipeline.wire)) {
            jumpUnlessFirstResponse(pipeline, flow.done);
            pipeline.jumpIf(pipeline.icmpType, EQUAL, UNREACHABLE_V6, refused);
            pipeline.asm.jumpIf32(R1, NOT_EQUAL, UNREACHABLE, flow.done);
            Location code = pipeline.stack.allocate(Byte.BYTES);
            pipeline.asm.load(R2, pipeline.transportOffset).add(R2, 1);
            pipeline.loadBytes(code, flow.done);
            pipeline.jumpIf(code, EQUAL, FRAGMENTATION_NEEDED, flow.done);
            pipeline.asm.label(refused);
            flow.find();
            flow.add(Counts.REFUSED, 1);
            countResponse(pipeline, flow);
        }
    }

    /** Counts a packet of the connection in R9, which a changed policy denies. */
    static void countRevoked(Pipeline pipeline) {
        if (pipeline.countsFlows && pipeline.hasPolicy) {
            try (FlowEntry flow = new FlowEntry(pipeline, pipeline.key)) {
                countDeniedPacket(pipeline, flow);
            }
        }
    }

    private static void countDeniedPacket(Pipeline pipeline, FlowEntry flow) {
        pipeline.setBits(flow.key.get(CountKey.FLAGS), CountKey.DENIED);
        flow.find();
        flow.addPacket(1);
    }

    /** Counts a packet whose connection is denied, and so has no entry. Changes R9. */
    static void countDenied(Pipeline pipeline) {
        if (!pipeline.countsFlows || !pipeline.hasPolicy) {
            return;
        }
        pipeline.mergeStates();
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location draft = ConnectionTracker.draft(pipeline, Connection.TRANSIENT_TIMEOUT);
            // Without TRANSLATED the frontend is the packet's own destination.
            pipeline.asm
                    .load(R1, pipeline.opens)
                    .mul(R1, Connection.BEGUN)
                    .store(draft.get(Connection.FLAGS), R1)
                    .address(R9, draft);
            try (FlowEntry flow = new FlowEntry(pipeline, pipeline.wire)) {
                countDeniedPacket(pipeline, flow);
                jumpUnlessFirstAttempt(pipeline, flow.done);
                flow.add(Counts.CONNECTIONS, 1);
            }
        }
    }

    private static void jumpUnlessFirstAttempt(Pipeline pipeline, Label target) {
        Label attempt = new Label("may open a connection");
        Label first = new Label("first denied attempt");
        jumpUnlessHandshake(pipeline, attempt);
        pipeline.jumpIf(pipeline.opens, EQUAL, 0, target);
        pipeline.asm.label(attempt);
        pipeline.lookUp(Table.FLOW_DENIALS, pipeline.wire, first);
        pipeline.jumpIfDifferent(Denial.SEQUENCE.at(R0), pipeline.sequence, first);
        pipeline.asm
                .load(R1, pipeline.now)
                .load(R2, Denial.EXPIRES.at(R0))
                .jumpIf32(R1, LESS, R2, target)
                .label(first);
        Location denial = pipeline.stack.allocate(Denial.LAYOUT);
        pipeline.copy(denial.get(Denial.SEQUENCE), pipeline.sequence);
        pipeline.copy(denial.get(Denial.EXPIRES), Connection.EXPIRES.at(R9));
        pipeline.update(Table.FLOW_DENIALS, pipeline.wire, denial, BPF_ANY);
    }

    /**
     * Takes a packet that netfilter has translated out of the flow in which its sender's port has
     * counted it.
     *
     * @param origin the key of the connection in R9, which still has its previous peer
     */
    static void withdraw(Pipeline pipeline, Location origin) {
        if (pipeline.countsFlows) {
            try (FlowEntry flow = new FlowEntry(pipeline, origin)) {
                move(pipeline, flow, -1);
            }
            pipeline.mergeStates();
        }
    }

    /**
     * With br_netfilter a packet leaves the bridge device after DNAT, and only then a port after
     * SNAT.
     */
    static void jumpIfNewlyMasqueraded(Pipeline pipeline, Location origin, Label target) {
        if (pipeline.countsFlows) {
            Label known = new Label("source is as recorded");
            pipeline.jumpIfSet(Connection.FLOW_STATE.at(R9), CountKey.MASQUERADED, known);
            pipeline.jumpIfDifferent(
                    origin.get(ConnectionKey.OWN_ADDRESS), pipeline.source(), target);
            pipeline.asm.label(known);
        }
    }

    /** Adds a withdrawn packet to the flow of its real destination. */
    static void recount(Pipeline pipeline, Location origin, boolean isAllowed) {
        if (!pipeline.countsFlows) {
            return;
        }
        if (isAllowed) {
            Label masqueraded = new Label("source replaced");
            Label compared = new Label("source compared");
            jumpIfNewlyMasqueraded(pipeline, origin, masqueraded);
            pipeline.asm.jump(compared).label(masqueraded);
            pipeline.setBits(Connection.FLOW_STATE.at(R9), CountKey.MASQUERADED);
            pipeline.asm.label(compared);
        }
        try (FlowEntry flow = new FlowEntry(pipeline, origin)) {
            if (!isAllowed) {
                pipeline.copy(flow.key.get(CountKey.PEER), pipeline.destination());
                pipeline.copy(flow.key.get(CountKey.SERVER_PORT), pipeline.destinationPort());
                pipeline.clearIfEcho(flow.key.get(CountKey.PORTS));
                pipeline.setBits(flow.key.get(CountKey.FLAGS), CountKey.DENIED);
            }
            move(pipeline, flow, 1);
        }
        if (!isAllowed) {
            clearState(pipeline, MOVABLE | WAITING);
        }
        pipeline.mergeStates();
    }

    /** A first packet takes its connection along, within the interval in which that was counted. */
    private static void move(Pipeline pipeline, FlowEntry flow, int sign) {
        Label later = new Label("not the first packet");
        pipeline.jumpIfClear(Connection.FLOW_STATE.at(R9), MOVABLE, later);
        pipeline.copy(flow.key.get(CountKey.INTERVAL), Connection.FLOW_INTERVAL.at(R9));
        pipeline.asm.label(later);
        flow.find();
        pipeline.asm.store(Counts.HAS_SENT.at(R7), 1);
        flow.addPacket(sign);
        pipeline.jumpIfClear(Connection.FLOW_STATE.at(R9), MOVABLE, flow.done);
        countConnection(pipeline, flow, sign);
    }
}
