package weave.testkit;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_ARRAY;
import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SCHED_CLS;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;

/** A tc program that counts frames and returns a fixed verdict, as a monitoring agent's does. */
public final class CountingProgram implements AutoCloseable {
    /** Leaves the frame to the next program. */
    public static final int NEXT = -1;

    /** Accepts the frame, so that no later program sees it. */
    public static final int ACCEPT = 0;

    private final BpfMap counter =
            BpfMap.create("frames", BPF_MAP_TYPE_ARRAY, Integer.BYTES, Long.BYTES, 1);
    private final BpfProgram program;

    public CountingProgram(String name, int verdict) {
        BpfAssembler asm = new BpfAssembler().loadMapValue(R1, counter, 0).mov(R2, 1);
        asm.atomicAdd64(R1, 0, R2).mov(R0, verdict).exit();
        program = BpfProgram.load(name, BPF_PROG_TYPE_SCHED_CLS, asm.assemble());
    }

    public BpfProgram program() {
        return program;
    }

    public int id() {
        return program.description().id();
    }

    public long frames() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment value = arena.allocate(JAVA_LONG);
            counter.lookup(arena.allocate(JAVA_INT), value);
            return value.get(JAVA_LONG, 0);
        }
    }

    @Override
    public void close() {
        program.close();
        counter.close();
    }
}
