package weave.linux.bpf;

/**
 * A memory operand of a BPF program: {@code size} bytes at {@code base + offset}. The base is
 * assumed to be aligned to eight bytes, as the stack and map values are.
 */
public record Location(Register base, int offset, int size) {
    /** A field of the structure that is stored here. */
    public Location get(Field field) {
        return slice(field.offset(), field.size());
    }

    /**
     * A part of these bytes.
     *
     * @throws IllegalArgumentException if it reaches outside them
     */
    public Location slice(int from, int length) {
        if (from < 0 || from + length > size) {
            throw new IllegalArgumentException(
                    length + " bytes at offset " + from + " are outside " + this);
        }
        return new Location(base, offset + from, length);
    }
}
