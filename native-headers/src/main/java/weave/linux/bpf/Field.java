package weave.linux.bpf;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import java.lang.foreign.MemorySegment;

/** A member of a {@link Struct}, which both a BPF program and Java can read and write. */
public record Field(int offset, int size) {
    /** The field in the structure to which a register points. */
    public Location at(Register base) {
        return new Location(base, offset, size);
    }

    /** The field's bytes in a structure. */
    public MemorySegment slice(MemorySegment struct) {
        return struct.asSlice(offset, size);
    }

    /** Reads an unsigned number in the host's byte order. */
    public long get(MemorySegment struct) {
        return switch (size) {
            case Byte.BYTES -> Byte.toUnsignedLong(struct.get(JAVA_BYTE, offset));
            case Short.BYTES -> Short.toUnsignedLong(struct.get(JAVA_SHORT_UNALIGNED, offset));
            case Integer.BYTES -> Integer.toUnsignedLong(struct.get(JAVA_INT_UNALIGNED, offset));
            case Long.BYTES -> struct.get(JAVA_LONG_UNALIGNED, offset);
            default -> throw notANumber();
        };
    }

    /** Writes the low bytes of a number in the host's byte order. */
    public void set(MemorySegment struct, long value) {
        switch (size) {
            case Byte.BYTES -> struct.set(JAVA_BYTE, offset, (byte) value);
            case Short.BYTES -> struct.set(JAVA_SHORT_UNALIGNED, offset, (short) value);
            case Integer.BYTES -> struct.set(JAVA_INT_UNALIGNED, offset, (int) value);
            case Long.BYTES -> struct.set(JAVA_LONG_UNALIGNED, offset, value);
            default -> throw notANumber();
        }
    }

    private IllegalStateException notANumber() {
        return new IllegalStateException("a field of " + size + " bytes is not a number");
    }
}
