package weave.linux.bpf;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import weave.linux.Layouts;

/** The part of {@code union bpf_attr} of {@code <linux/bpf.h>} for {@code BPF_BTF_LOAD}. */
final class BtfLoadAttr {
    public static final StructLayout LAYOUT =
            MemoryLayout.structLayout(
                            JAVA_LONG.withName("btf"),
                            JAVA_LONG.withName("btf_log_buf"),
                            JAVA_INT.withName("btf_size"),
                            JAVA_INT.withName("btf_log_size"))
                    .withName("bpf_attr_btf_load");

    private static final long BTF = Layouts.offset(LAYOUT, "btf");
    private static final long BTF_SIZE = Layouts.offset(LAYOUT, "btf_size");

    private BtfLoadAttr() {}

    static void btf(MemorySegment memory, MemorySegment btf) {
        memory.set(JAVA_LONG, BTF, btf.address());
        memory.set(JAVA_INT, BTF_SIZE, (int) btf.byteSize());
    }
}
