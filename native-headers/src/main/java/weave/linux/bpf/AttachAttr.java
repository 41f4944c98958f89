package weave.linux.bpf;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import weave.linux.Layouts;

/**
 * What {@code BPF_PROG_ATTACH} and {@code BPF_PROG_DETACH} want of {@code union bpf_attr} of {@code
 * <linux/bpf.h>}.
 *
 * <pre>
 *   0        4         8      12      16           20            24                  32
 *   +--------+---------+------+-------+------------+-------------+-------------------+
 *   | target | program | type | flags | to replace | relative_fd | expected_revision |
 *   +--------+---------+------+-------+------------+-------------+-------------------+
 * </pre>
 */
final class AttachAttr {
    static final StructLayout LAYOUT =
            MemoryLayout.structLayout(
                            JAVA_INT.withName("target_fd"),
                            JAVA_INT.withName("attach_bpf_fd"),
                            JAVA_INT.withName("attach_type"),
                            JAVA_INT.withName("attach_flags"),
                            JAVA_INT.withName("replace_bpf_fd"),
                            JAVA_INT.withName("relative_fd"),
                            JAVA_LONG.withName("expected_revision"))
                    .withName("bpf_attr_attach");

    private static final long TARGET_FD = Layouts.offset(LAYOUT, "target_fd");
    private static final long ATTACH_BPF_FD = Layouts.offset(LAYOUT, "attach_bpf_fd");
    private static final long ATTACH_TYPE = Layouts.offset(LAYOUT, "attach_type");
    private static final long ATTACH_FLAGS = Layouts.offset(LAYOUT, "attach_flags");
    private static final long REPLACE_BPF_FD = Layouts.offset(LAYOUT, "replace_bpf_fd");
    private static final long RELATIVE_FD = Layouts.offset(LAYOUT, "relative_fd");

    private AttachAttr() {}

    /** Sets the target: a descriptor, or the index of a network interface. */
    static void target_fd(MemorySegment memory, long base, int value) {
        memory.set(JAVA_INT, base + TARGET_FD, value);
    }

    static void attach_bpf_fd(MemorySegment memory, long base, int value) {
        memory.set(JAVA_INT, base + ATTACH_BPF_FD, value);
    }

    static void attach_type(MemorySegment memory, long base, int value) {
        memory.set(JAVA_INT, base + ATTACH_TYPE, value);
    }

    static void attach_flags(MemorySegment memory, long base, int value) {
        memory.set(JAVA_INT, base + ATTACH_FLAGS, value);
    }

    static void replace_bpf_fd(MemorySegment memory, long base, int value) {
        memory.set(JAVA_INT, base + REPLACE_BPF_FD, value);
    }

    static void relative_fd(MemorySegment memory, long base, int value) {
        memory.set(JAVA_INT, base + RELATIVE_FD, value);
    }
}
