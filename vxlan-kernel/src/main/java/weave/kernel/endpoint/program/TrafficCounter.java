package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;

import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.Counters.Traffic;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;

/** The stage that counts the bytes delivered to containers by path. */
final class TrafficCounter {
    private TrafficCounter() {}

    static void count(Pipeline pipeline) {
        BpfAssembler asm = pipeline.asm;
        Label direct = new Label("count as direct");
        Label translated = new Label("count as translated");
        Label done = new Label("traffic counted");
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location index = pipeline.stack.allocate(Integer.BYTES);
            asm.store(index, 0);
            pipeline.lookUp(Table.TRAFFIC, index, done);
        }
        asm.load(R2, ProgramWriter.context(SkBuff.LEN_OFFSET));
        pipeline.jumpIf(pipeline.isDirect, NOT_EQUAL, 0, direct);
        add(asm, Traffic.BRIDGED).jump(translated).label(direct);
        add(asm, Traffic.DIRECT).label(translated);
        pipeline.jumpIfClear(pipeline.flags, Connection.TRANSLATED, done);
        add(asm, Traffic.TRANSLATED).label(done);
    }

    private static BpfAssembler add(BpfAssembler asm, Field counter) {
        return asm.load(R1, counter.at(R0)).add(R1, R2).store(counter.at(R0), R1);
    }
}
