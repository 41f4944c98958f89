package weave.linux.bpf;

/** Lays out the 512 bytes of a BPF program's stack while the program is written. */
public final class StackAllocator {
    private static final int SIZE_MAX = 512;

    private int used;

    /** Frees, when it is closed, everything that was allocated since it was opened. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    /** Allocates a structure. */
    public Location allocate(Struct layout) {
        return allocate(layout.size());
    }

    /**
     * Allocates uninitialised bytes, aligned for the largest number that fits into them.
     *
     * @throws IllegalStateException if the stack is full
     */
    public Location allocate(int size) {
        int alignment = Math.min(Long.BYTES, Integer.highestOneBit(size));
        int end = Math.ceilDiv(used + size, alignment) * alignment;
        if (end > SIZE_MAX) {
            throw new IllegalStateException(
                    "the stack has " + SIZE_MAX + " bytes, and " + end + " are needed");
        }
        used = end;
        return new Location(Register.R10, -end, size);
    }

    /** Everything that is allocated now. */
    public Location allocated() {
        return new Location(Register.R10, -used, used);
    }

    /** Opens a scope for temporary values. */
    public Scope scope() {
        int before = used;
        return () -> used = before;
    }
}
