package weave.linux.bpf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_ARRAY;
import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SCHED_CLS;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R5;
import static weave.linux.bpf.Register.R6;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;
import weave.testkit.Privileged;

/**
 * Typed labels, structs, the stack allocator and source lines, with programs that the kernel runs.
 */
@Privileged
class BpfLayoutTest {
    private static final Struct PAIR = new Struct();
    private static final Field WIDE = PAIR.u32();
    private static final Field NARROW = PAIR.u16();
    private static final Field PADDING = PAIR.u16();

    private static BpfProgram load(BpfCode code) {
        return BpfProgram.load("weavetest_pair", BPF_PROG_TYPE_SCHED_CLS, code);
    }

    @Test
    void shouldShareAStructWithJavaWhenAProgramCopiesItThroughTheStack() {
        try (Arena arena = Arena.ofConfined();
                BpfMap map =
                        BpfMap.create("weavetest_pair", BPF_MAP_TYPE_ARRAY, 4, PAIR.size(), 1)) {
            MemorySegment value = arena.allocate(PAIR.size());
            WIDE.set(value, 70_000);
            NARROW.set(value, 0xFFFF);
            map.update(arena.allocate(4), value);
            Location copy = new StackAllocator().allocate(PAIR);
            Label end = new Label("end");
            BpfCode code =
                    new BpfAssembler()
                            .loadMapValue(R6, map, 0)
                            .load(R1, PAIR.at(R6))
                            .store(copy, R1)
                            .load(R0, copy.get(WIDE))
                            .load(R1, copy.get(NARROW))
                            .add(R0, R1)
                            .store(PADDING.at(R6), 9)
                            .jump(end)
                            .loadImmediate64(R0, 0)
                            .label(end)
                            .exit()
                            .assembleReachable();
            try (BpfProgram program = load(code)) {
                assertEquals(
                        135_535, program.testRun(arena.allocate(64), arena.allocate(64)).result());
            }
            map.lookup(arena.allocate(4), value);
            assertEquals(9, PADDING.get(value));
        }
    }

    @Test
    void shouldTellLabelsApartWhenTheyHaveTheSameName() {
        BpfAssembler assembler = new BpfAssembler().label(new Label("end")).jump(new Label("end"));
        assertThrows(IllegalStateException.class, assembler::assemble);
    }

    @Test
    void shouldReuseTheStackOnlyWhenAScopeHasEnded() {
        StackAllocator stack = new StackAllocator();
        assertEquals(-1, stack.allocate(1).offset());
        try (StackAllocator.Scope _ = stack.scope()) {
            assertEquals(-512, stack.allocate(504).offset());
            assertThrows(IllegalStateException.class, () -> stack.allocate(1));
        }
        assertEquals(-8, stack.allocate(4).offset());
    }

    @Test
    void shouldRefuseAnAllocationWhenItNeedsTheReservedBytes() {
        StackAllocator stack = new StackAllocator(32);
        stack.allocate(1);
        assertEquals(-480, stack.allocate(stack.available()).offset());
        assertThrows(IllegalStateException.class, () -> stack.allocate(1));
    }

    @Test
    void shouldRefuseAFieldWhenItIsMisalignedOrLate() {
        Struct struct = new Struct();
        struct.u8();
        assertThrows(IllegalStateException.class, struct::u32);
        assertEquals(1, struct.size());
        assertThrows(IllegalStateException.class, struct::u8);
        assertThrows(IllegalArgumentException.class, () -> struct.at(R1).get(WIDE));
    }

    @Test
    void shouldNameTheSourceLineWhenTheVerifierRejectsAnInstruction() {
        BpfAssembler assembler = new BpfAssembler().mov(R0, 0);
        int line = new Throwable().getStackTrace()[0].getLineNumber() + 1;
        assembler.add(R0, R5);
        BpfCode code = assembler.exit().assemble();

        String message = assertThrows(VerifierException.class, () -> load(code)).getMessage();

        assertTrue(
                message.contains("instruction 1, written at BpfLayoutTest.java:" + line), message);
    }
}
