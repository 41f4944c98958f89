package weave.linux.bpf;

/** Lays out the 512 bytes of a BPF program's stack while the program is written. */
public final class StackAllocator {
    private static final int SIZE_MAX = 512;

    private final int limit;
    private int used;

    /** For a program of one function. */
    public StackAllocator() {
        this(0);
    }

    /**
     * @param reserved the bytes that the functions which it calls need
     */
    public StackAllocator(int reserved) {
        this.limit = SIZE_MAX - reserved;
    }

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
        if (end > limit) {
            throw new IllegalStateException(
                    "the stack has " + limit + " bytes, and " + end + " are needed");
        }
        used = end;
        return new Location(Register.R10, -end, size);
    }

    /** The bytes that are still free, in whole words. */
    public int available() {
        return (limit - used) / Long.BYTES * Long.BYTES;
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
