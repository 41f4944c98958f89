package weave.linux.bpf;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.List;

/** Instructions ready to be loaded, as {@link BpfAssembler} wrote them. Immutable. */
public final class BpfCode {
    private static final ValueLayout.OfLong INSTRUCTION =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final long[] instructions;
    private final SourceMap sources;

    private final List<Integer> functions;

    BpfCode(long[] instructions, SourceMap sources, List<Integer> functions) {
        this.functions = functions;
        this.instructions = instructions;
        this.sources = sources;
    }

    /** The index of each function's first instruction, ascending from the main one's 0. */
    List<Integer> functions() {
        return functions;
    }

    SourceMap sources() {
        return sources;
    }

    /** How many instructions there are; one that loads a value of 64 bits counts as two. */
    public int length() {
        return instructions.length;
    }

    /** The bytes of the instructions in memory, eight each. */
    public byte[] bytes() {
        byte[] bytes = new byte[instructions.length * Long.BYTES];
        copyTo(MemorySegment.ofArray(bytes));
        return bytes;
    }

    void copyTo(MemorySegment memory) {
        for (int i = 0; i < instructions.length; i++) {
            memory.set(INSTRUCTION, (long) i * Long.BYTES, instructions[i]);
        }
    }
}
