package weave.linux.call;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;

/** Mappings: {@code <sys/mman.h>}. */
public final class Memory {
    public static final int PROT_READ = 1;
    public static final int PROT_WRITE = 2;
    public static final int MAP_SHARED = 0x01;
    public static final int MAP_PRIVATE = 0x02;
    public static final int MAP_ANONYMOUS = 0x20;
    public static final int MAP_POPULATE = 0x8000;
    public static final int MAP_HUGETLB = 0x40000;
    public static final int MAP_HUGE_SHIFT = 26;
    public static final int MADV_DONTNEED = 4;
    public static final int MADV_HUGEPAGE = 14;
    public static final int MADV_NOHUGEPAGE = 15;

    private static final MethodHandle MMAP = Downcalls.withErrno("mmap", 6);
    private static final MethodHandle MUNMAP = Downcalls.withErrno("munmap", 2);
    private static final MethodHandle MADVISE = Downcalls.withErrno("madvise", 3);

    private static final MethodHandle SETRLIMIT = Downcalls.withErrno("setrlimit", 2);
    private static final MethodHandle GETRLIMIT = Downcalls.withErrno("getrlimit", 2);

    /** {@code RLIMIT_MEMLOCK} and {@code RLIM_INFINITY} of {@code <sys/resource.h>}. */
    static final int LOCKED_MEMORY = 8;

    private static final long WITHOUT_LIMIT = -1;

    private Memory() {}

    /**
     * {@code setrlimit(2)}: 0. Lets this process lock as much memory as it wants to or, if it may
     * not raise its own bounds, as much as these allow. For cold paths.
     */
    public static int lockWithoutLimit(CallState state) {
        try (Arena arena = Arena.ofConfined()) {
            // The limit in force, and the one up to which a process may raise it.
            MemorySegment limits = arena.allocate(JAVA_LONG, 2).fill((byte) WITHOUT_LIMIT);
            long address = limits.address();
            int raised =
                    (int)
                            (long)
                                    SETRLIMIT.invokeExact(
                                            state.captured, (long) LOCKED_MEMORY, address);
            if (raised == 0) {
                return raised;
            }
            int read =
                    (int)
                            (long)
                                    GETRLIMIT.invokeExact(
                                            state.captured, (long) LOCKED_MEMORY, address);
            if (read != 0) {
                return state.resultOf(read);
            }
            limits.setAtIndex(JAVA_LONG, 0, limits.getAtIndex(JAVA_LONG, 1));
            return state.resultOf(
                    (int)
                            (long)
                                    SETRLIMIT.invokeExact(
                                            state.captured, (long) LOCKED_MEMORY, address));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code mmap(2)}: the address of the mapping. */
    public static long mmap(
            CallState state,
            long address,
            long length,
            int protection,
            int flags,
            int fd,
            long offset) {
        try {
            return state.addressOf(
                    (long)
                            MMAP.invokeExact(
                                    state.captured,
                                    address,
                                    length,
                                    (long) protection,
                                    (long) flags,
                                    (long) fd,
                                    offset));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code munmap(2)}: 0. Segments of the mapping must not be used again. */
    public static int munmap(CallState state, long address, long length) {
        try {
            return state.resultOf((int) (long) MUNMAP.invokeExact(state.captured, address, length));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code madvise(2)}: 0. */
    public static int madvise(CallState state, long address, long length, int advice) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    MADVISE.invokeExact(
                                            state.captured, address, length, (long) advice));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /**
     * Zeros outside of the heap. They take memory where something is written, and give it back some
     * time after nobody refers to them any more.
     */
    @SuppressWarnings("restricted")
    public static ByteBuffer zeros(int length) {
        int protection = PROT_READ | PROT_WRITE;
        int flags = MAP_PRIVATE | MAP_ANONYMOUS;
        long address = mmap(new CallState(), 0, length, protection, flags, -1, 0);
        if (address < 0) {
            return ByteBuffer.allocateDirect(length);
        }
        return MemorySegment.ofAddress(address)
                .reinterpret(length, Arena.ofAuto(), _ -> munmap(new CallState(), address, length))
                .asByteBuffer();
    }

    /**
     * The mapping at {@code address} as a segment, which nobody watches over: after {@link #munmap}
     * an access through it ends the process.
     */
    @SuppressWarnings("restricted")
    public static MemorySegment segment(long address, long length) {
        return MemorySegment.ofAddress(address).reinterpret(length);
    }
}
