package weave.linux.bpf;

/**
 * The layout of a map's key or value, declared once for BPF programs and Java:
 *
 * <pre>{@code
 * static final Struct LAYOUT = new Struct();
 * static final Field PACKETS = LAYOUT.u64();
 * static final Field PORT = LAYOUT.u16();
 * }</pre>
 *
 * <p>There is no implicit padding, because the kernel hashes every byte of a key: a number that
 * would be misaligned is an {@link IllegalStateException}, as is a field added after {@link #size}.
 */
public final class Struct {
    private int size;
    private boolean isComplete;

    /** Appends one byte. */
    public Field u8() {
        return number(Byte.BYTES);
    }

    /** Appends a number of two bytes. */
    public Field u16() {
        return number(Short.BYTES);
    }

    /** Appends a number of four bytes. */
    public Field u32() {
        return number(Integer.BYTES);
    }

    /** Appends a number of eight bytes. */
    public Field u64() {
        return number(Long.BYTES);
    }

    /** Appends bytes without alignment: an address, a nested structure or padding. */
    public Field bytes(int length) {
        if (isComplete) {
            throw new IllegalStateException("a field is added to a structure that is in use");
        }
        Field field = new Field(size, length);
        size += length;
        return field;
    }

    private Field number(int length) {
        if (size % length != 0) {
            throw new IllegalStateException(
                    "a number of " + length + " bytes at offset " + size + " needs padding");
        }
        return bytes(length);
    }

    /** The length in bytes. */
    public int size() {
        isComplete = true;
        return size;
    }

    /** The whole structure to which a register points. */
    public Location at(Register base) {
        return new Location(base, 0, size());
    }
}
