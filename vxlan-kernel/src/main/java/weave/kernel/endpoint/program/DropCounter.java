package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfConstants.BPF_ANY;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;

import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.Counters;
import weave.kernel.endpoint.maps.Counters.DropCount;
import weave.kernel.endpoint.maps.Counters.DropKey;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/** The stage that counts blocked packets by kind. */
final class DropCounter {
    private DropCounter() {}

    static void count(Pipeline pipeline) {
        if (!pipeline.hasPolicy) {
            return;
        }
        BpfAssembler asm = pipeline.asm;
        Label first = new Label("first drop of its kind");
        Label counted = new Label("drop counted");
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = key(pipeline);
            Location value = pipeline.stack.allocate(DropCount.LAYOUT);
            pipeline.lookUp(Table.DROPS, key, first);
            asm.mov(R1, 1).atomicAdd64(R0, DropCount.PACKETS.offset(), R1);
            pipeline.copy(DropCount.SEEN.at(R0), pipeline.now);
            asm.jump(counted).label(first);
            asm.store(value.get(DropCount.PACKETS), 1).store(value.get(DropCount.PADDING), 0);
            pipeline.copy(value.get(DropCount.SEEN), pipeline.now);
            pipeline.update(Table.DROPS, key, value, BPF_ANY);
        }
        asm.label(counted);
        Overflow.countLoss(pipeline, Counters.Losses.BLOCKED);
    }

    private static Location key(Pipeline pipeline) {
        Location key = pipeline.stack.allocate(DropKey.LAYOUT);
        pipeline.copy(key.get(DropKey.IFINDEX), pipeline.wire.get(ConnectionKey.IFINDEX));
        pipeline.copy(key.get(DropKey.SIDE), pipeline.side);
        pipeline.copy(key.get(DropKey.PEER), pipeline.peer);
        pipeline.copy(key.get(DropKey.PORT), pipeline.serverPort);
        pipeline.copy(key.get(DropKey.PROTOCOL), pipeline.protocol());
        pipeline.copy(key.get(DropKey.REASON), pipeline.dropReason);
        pipeline.clearIfEcho(key.get(DropKey.PORT));
        return key;
    }
}
