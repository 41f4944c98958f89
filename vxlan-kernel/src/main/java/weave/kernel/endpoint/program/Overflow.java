package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.LESS_OR_EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;

import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.Counters.Marks;
import weave.kernel.endpoint.maps.Counters.Pressure;
import weave.kernel.endpoint.maps.PolicyLayouts.Subject;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * What the programs do when the connection table has no room.
 *
 * <p>A connection without an entry is left to netfilter, and the programs then do not know that
 * conntrack follows it. So they mark its container's port, and until the mark expires, whatever has
 * no entry at that port crosses the bridge.
 */
final class Overflow {
    private Overflow() {}

    static void count(Pipeline pipeline, Field counter) {
        increment(pipeline, Table.PRESSURE, counter);
    }

    static void countLoss(Pipeline pipeline, Field counter) {
        increment(pipeline, Table.LOSSES, counter);
    }

    private static void increment(Pipeline pipeline, Table table, Field counter) {
        pipeline.asm
                .loadMapValue(R2, pipeline.maps.of(table), 0)
                .mov(R1, 1)
                .atomicAdd64(R2, counter.offset(), R1);
    }

    static void markEvicted(Pipeline pipeline, Location port) {
        mark(pipeline, port, Marks.EVICTED, Connection.EXCHANGE_TIMEOUT);
    }

    static void markUntracked(Pipeline pipeline, Location port) {
        mark(pipeline, port, Marks.UNTRACKED, Connection.DATAGRAM_TIMEOUT);
    }

    private static void mark(Pipeline pipeline, Location port, Field mark, int ticks) {
        Label done = new Label("port marked");
        findMarks(pipeline, port, done);
        pipeline.asm.load(R1, pipeline.now).add32(R1, ticks).store(mark.at(R0), R1).label(done);
    }

    private static void findMarks(Pipeline pipeline, Location port, Label missing) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location index = pipeline.stack.allocate(Integer.BYTES);
            pipeline.asm.load(R1, port).and(R1, Marks.PORTS - 1).store(index, R1);
            pipeline.lookUp(Table.OVERFLOWS, index, missing);
        }
    }

    /**
     * Keeps a new connection on the bridge if its port is marked; after an eviction, only UDP. For
     * a frame that cannot return there, the local sender's port has decided.
     */
    static void holdIfMarked(Pipeline pipeline) {
        BpfAssembler asm = pipeline.asm;
        Label held = new Label("port has untracked connections");
        Label done = new Label("marks checked");
        if (!pipeline.isOutbound) {
            Label either = new Label("frame can cross the bridge");
            pipeline.jumpIf(pipeline.isDirect, EQUAL, 0, either);
            pipeline.jumpIf(pipeline.bridgeEntry, EQUAL, 0, done);
            asm.label(either);
        }
        findMarks(pipeline, pipeline.wire.get(ConnectionKey.IFINDEX), done);
        asm.load(R3, pipeline.now)
                .load(R1, Marks.UNTRACKED.at(R0))
                .jumpIf32(R1, GREATER, R3, held)
                .load(R1, Marks.EVICTED.at(R0))
                .jumpIf32(R1, LESS_OR_EQUAL, R3, done);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.UDP, done);
        asm.label(held);
        pipeline.setBits(pipeline.flags, Connection.HELD_ON_BRIDGE);
        asm.label(done);
    }

    /**
     * Ends the stage for an allowed packet whose connection got no entry. It is left to netfilter,
     * untranslated, unless that would defeat a policy or a change of its source port.
     */
    static void leaveToNetfilter(Pipeline pipeline) {
        BpfAssembler asm = pipeline.asm;
        Label refused = new Label("connection needs an entry");
        pipeline.mergeStates();
        FlowAllocator.countLost(pipeline);
        if (pipeline.isOutbound) {
            ServiceTranslator.withdraw(pipeline, refused);
        }
        requireStateless(pipeline, refused);
        markUntracked(pipeline, pipeline.wire.get(ConnectionKey.IFINDEX));
        count(pipeline, Pressure.UNTRACKED);
        pipeline.returnIfPossible();
        asm.jump(pipeline.accept).label(refused);
        count(pipeline, Pressure.REFUSED);
        asm.jump(pipeline.drop);
    }

    /**
     * Egress policy needs the entry for replies, and for the verdict after NAT. Ingress policy
     * needs it for the replies to the container, and only TCP shows that a packet expects none.
     */
    private static void requireStateless(Pipeline pipeline, Label needsState) {
        Label both = new Label("container may be the client");
        Label done = new Label("policy needs no state");
        PolicyCheck.jumpIfIsolated(pipeline, Subject.EGRESS, needsState);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.TCP, both);
        if (pipeline.isOutbound) {
            pipeline.jumpIf(pipeline.opens, NOT_EQUAL, 0, both);
        }
        pipeline.asm.jump(done).label(both);
        PolicyCheck.jumpIfIsolated(pipeline, Subject.INGRESS, needsState);
        pipeline.asm.label(done);
    }
}
