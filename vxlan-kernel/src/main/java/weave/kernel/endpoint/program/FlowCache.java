package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R9;

import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.FlowLayouts.Cached;
import weave.kernel.endpoint.maps.FlowLayouts.CountKey;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;

/**
 * Each CPU's own counters for a few busy flows. They spare a packet the second hash lookup, and the
 * atomic additions to a cache line that the other direction's CPU writes too. A flow keeps its
 * entry until the interval ends. Odd and even intervals use different banks, so the reader has one
 * alone.
 */
final class FlowCache {
    private FlowCache() {}

    /**
     * Counts an unfragmented packet of the connection in R9, and jumps to {@code counted}.
     * Continues if the cache does not have its flow yet, so that {@link FlowAllocator} applies its
     * quotas, or if the entry belongs to another flow. Changes R7.
     */
    static void count(Pipeline pipeline, Location key, Label counted) {
        BpfAssembler asm = pipeline.asm;
        Label other = new Label("not the cached flow");
        Label segmented = new Label("cached segments known");
        findEntry(pipeline, key, other);
        pipeline.jumpIfDifferent(Cached.KEY.at(R7), key, other);
        asm.load(R2, ProgramWriter.context(SkBuff.LEN_OFFSET));
        add(asm, Cached.BYTES).load(R2, ProgramWriter.context(SkBuff.GSO_SEGS_OFFSET));
        asm.jumpIf(R2, NOT_EQUAL, 0, segmented).mov(R2, 1).label(segmented);
        add(asm, Cached.PACKETS).jump(counted).label(other);
    }

    /** Gives the flow its entry if that has no counts. The table must have this key. Changes R7. */
    static void claim(Pipeline pipeline, Location key) {
        Label done = new Label("cache entry decided");
        findEntry(pipeline, key, done);
        pipeline.asm.load(R1, Cached.PACKETS.at(R7)).jumpIf(R1, NOT_EQUAL, 0, done);
        pipeline.copy(Cached.KEY.at(R7), key);
        pipeline.asm.label(done);
    }

    private static void findEntry(Pipeline pipeline, Location key, Label missing) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location index = pipeline.stack.allocate(Integer.BYTES);
            pipeline.asm
                    .load(R1, key.get(CountKey.INTERVAL))
                    .and(R1, 1)
                    .mul(R1, Cached.BANK)
                    .load(R2, Connection.SLOT.at(R9))
                    .and(R2, Cached.SLOTS - 1)
                    .add(R1, R2)
                    .add(R1, pipeline.isOutbound ? Cached.SLOTS : 0)
                    .store(index, R1);
            pipeline.lookUp(Table.FLOW_CACHE, index, missing);
        }
        pipeline.asm.mov(R7, R0);
    }

    private static BpfAssembler add(BpfAssembler asm, Field counter) {
        return asm.load(R1, counter.at(R7)).add(R1, R2).store(counter.at(R7), R1);
    }
}
