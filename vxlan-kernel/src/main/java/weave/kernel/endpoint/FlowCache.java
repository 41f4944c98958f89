package weave.kernel.endpoint;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R9;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.BiConsumer;
import weave.kernel.endpoint.FlowLayouts.CountKey;
import weave.kernel.endpoint.FlowLayouts.Counts;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;
import weave.linux.bpf.Struct;

/**
 * Each CPU's own counters for a few busy flows. They spare a packet the second hash lookup, and the
 * atomic additions to a cache line that the other direction's CPU writes too. A flow keeps its
 * entry until the interval ends. Odd and even intervals use different banks, so the reader has one
 * alone.
 */
final class FlowCache {
    /** For each bank and direction. */
    private static final int SLOTS = 64;

    private static final int BANK = 2 * SLOTS;
    static final int ENTRIES = 2 * BANK;

    static final Struct LAYOUT = new Struct();
    private static final Field PACKETS = LAYOUT.u64();
    private static final Field BYTES = LAYOUT.u64();
    private static final Field KEY = LAYOUT.bytes(CountKey.LAYOUT.size());

    static {
        // The kernel rounds each CPU's value up to eight bytes.
        var _ = LAYOUT.u32();
    }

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
        pipeline.jumpIfDifferent(KEY.at(R7), key, other);
        asm.load(R2, ProgramWriter.context(SkBuff.LEN_OFFSET));
        add(asm, BYTES).load(R2, ProgramWriter.context(SkBuff.GSO_SEGS_OFFSET));
        asm.jumpIf(R2, NOT_EQUAL, 0, segmented).mov(R2, 1).label(segmented);
        add(asm, PACKETS).jump(counted).label(other);
    }

    /** Gives the flow its entry if that has no counts. The table must have this key. Changes R7. */
    static void claim(Pipeline pipeline, Location key) {
        Label done = new Label("cache entry decided");
        findEntry(pipeline, key, done);
        pipeline.asm.load(R1, PACKETS.at(R7)).jumpIf(R1, NOT_EQUAL, 0, done);
        pipeline.copy(KEY.at(R7), key);
        pipeline.asm.label(done);
    }

    private static void findEntry(Pipeline pipeline, Location key, Label missing) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location index = pipeline.stack.allocate(Integer.BYTES);
            pipeline.asm
                    .load(R1, key.get(CountKey.INTERVAL))
                    .and(R1, 1)
                    .mul(R1, BANK)
                    .load(R2, Connection.SLOT.at(R9))
                    .and(R2, SLOTS - 1)
                    .add(R1, R2)
                    .add(R1, pipeline.isOutbound ? SLOTS : 0)
                    .store(index, R1);
            pipeline.lookUp(Table.FLOW_CACHE, index, missing);
        }
        pipeline.asm.mov(R7, R0);
    }

    private static BpfAssembler add(BpfAssembler asm, Field counter) {
        return asm.load(R1, counter.at(R7)).add(R1, R2).store(counter.at(R7), R1);
    }

    /**
     * Empties the bank that the current interval does not use.
     *
     * @param sink gets each {@link CountKey} with its {@link Counts}, valid during the call
     */
    static void drain(BpfMap cache, byte current, BiConsumer<MemorySegment, MemorySegment> sink) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment index = arena.allocate(JAVA_INT);
            MemorySegment perCpu = arena.allocate(cache.valueLength(), Long.BYTES);
            MemorySegment counts = arena.allocate(Counts.LAYOUT.size(), Long.BYTES);
            for (int slot = 0; slot < BANK; slot++) {
                index.set(JAVA_INT, 0, (~current & 1) * BANK + slot);
                cache.lookup(index, perCpu);
                boolean isUsed = false;
                for (long offset = 0; offset < perCpu.byteSize(); offset += LAYOUT.size()) {
                    MemorySegment entry = perCpu.asSlice(offset, LAYOUT.size());
                    isUsed |= CountKey.IFINDEX.get(KEY.slice(entry)) != 0;
                    if (PACKETS.get(entry) != 0) {
                        Counts.PACKETS.set(counts, PACKETS.get(entry));
                        Counts.BYTES.set(counts, BYTES.get(entry));
                        Counts.HAS_SENT.set(counts, slot >= SLOTS ? 1 : 0);
                        sink.accept(KEY.slice(entry), counts);
                    }
                }
                if (isUsed) {
                    cache.update(index, perCpu.fill((byte) 0));
                }
            }
        }
    }
}
