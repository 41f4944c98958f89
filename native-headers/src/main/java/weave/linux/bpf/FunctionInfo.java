package weave.linux.bpf;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static weave.linux.bpf.BpfConstants.BPF_BTF_LOAD;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import weave.linux.call.FileDescriptor;

/**
 * The BTF that the kernel requires of a program with callbacks. It declares every function as
 * {@code static int weave(void)}: the verifier follows a static function's real arguments.
 */
final class FunctionInfo {
    private static final short MAGIC = (short) 0xEB9F;
    private static final int HEADER_LENGTH = 24;
    private static final int KIND_SHIFT = 24;
    private static final int KIND_INT = 1;
    private static final int KIND_FUNC = 12;
    private static final int KIND_FUNC_PROTO = 13;

    private static final String STRINGS = "\0int\0weave\0";

    /** Types are numbered from 1. Each has a name, a kind, and a size or another type. */
    private static final int[][] TYPES = {
        {STRINGS.indexOf("int"), KIND_INT << KIND_SHIFT, Integer.BYTES, Integer.SIZE},
        {0, KIND_FUNC_PROTO << KIND_SHIFT, 1},
        {STRINGS.indexOf("weave"), KIND_FUNC << KIND_SHIFT, 2}
    };

    private FunctionInfo() {}

    /**
     * Loads the BTF, and enters it and the functions into the attributes of {@code BPF_PROG_LOAD}.
     *
     * @param starts the index of each function's first instruction, ascending from 0
     * @return to be closed once the program is loaded
     */
    static FileDescriptor describe(Arena arena, MemorySegment attributes, List<Integer> starts) {
        MemorySegment records = arena.allocate(JAVA_INT, 2L * starts.size());
        for (int i = 0; i < starts.size(); i++) {
            records.setAtIndex(JAVA_INT, 2L * i, starts.get(i));
            records.setAtIndex(JAVA_INT, 2L * i + 1, TYPES.length);
        }
        MemorySegment btf = arena.allocateFrom(JAVA_BYTE, encode());
        FileDescriptor loaded =
                Commands.create(
                        "load BTF",
                        BPF_BTF_LOAD,
                        BtfLoadAttr.LAYOUT.byteSize(),
                        load -> BtfLoadAttr.btf(load, btf));
        ProgLoadAttr.functions(attributes, loaded.number(), records, starts.size());
        return loaded;
    }

    private static byte[] encode() {
        int typesLength = 0;
        for (int[] type : TYPES) {
            typesLength += type.length * Integer.BYTES;
        }
        ByteBuffer btf = ByteBuffer.allocate(HEADER_LENGTH + typesLength + STRINGS.length());
        btf.order(ByteOrder.nativeOrder()).putShort(MAGIC).put((byte) 1).put((byte) 0);
        btf.putInt(HEADER_LENGTH).putInt(0).putInt(typesLength);
        btf.putInt(typesLength).putInt(STRINGS.length());
        for (int[] type : TYPES) {
            for (int word : type) {
                btf.putInt(word);
            }
        }
        return btf.put(STRINGS.getBytes(US_ASCII)).array();
    }
}
