package weave.linux.call;

import java.lang.foreign.Arena;
import java.lang.invoke.MethodHandle;

/** Descriptors of any kind: {@code <unistd.h>}, {@code <fcntl.h>}, {@code <sys/ioctl.h>}. */
public final class Files {
    public static final int O_RDONLY = 0;
    public static final int O_WRONLY = 1;
    public static final int O_RDWR = 2;
    public static final int O_CREAT = 0x40;
    public static final int O_NONBLOCK = 0x800;
    public static final int O_CLOEXEC = 0x80000;
    public static final int O_PATH = 0x200000;
    public static final int F_GETFL = 3;
    public static final int F_SETFL = 4;
    public static final int F_DUPFD_CLOEXEC = 1030;
    public static final int FIONREAD = 0x541B;

    private static final MethodHandle OPEN = Downcalls.withErrno("open", 3, 2);
    private static final MethodHandle CLOSE = Downcalls.withErrno("close", 1);
    private static final MethodHandle READ = Downcalls.withErrno("read", 3);
    private static final MethodHandle WRITE = Downcalls.withErrno("write", 3);
    private static final MethodHandle WRITEV = Downcalls.withErrno("writev", 3);
    private static final MethodHandle IOCTL = Downcalls.withErrno("ioctl", 3, 2);
    private static final MethodHandle DUP3 = Downcalls.withErrno("dup3", 3);
    private static final MethodHandle PIPE2 = Downcalls.withErrno("pipe2", 2);
    private static final MethodHandle FCNTL = Downcalls.withErrno("fcntl", 3, 2);

    private Files() {}

    /**
     * {@code open(2)} of the file whose name, ended by a zero, is at {@code path}: the descriptor.
     */
    public static int open(CallState state, long path, int flags, int mode) {
        try {
            return state.resultOf(
                    (int) (long) OPEN.invokeExact(state.captured, path, (long) flags, (long) mode));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code close(2)}: 0. */
    public static int close(CallState state, int fd) {
        try {
            return state.resultOf((int) (long) CLOSE.invokeExact(state.captured, (long) fd));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code read(2)} into {@code length} bytes at {@code address}: how many were read. */
    public static int read(CallState state, int fd, long address, int length) {
        try {
            return state.resultOf(
                    (long) READ.invokeExact(state.captured, (long) fd, address, (long) length));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code write(2)} of {@code length} bytes at {@code address}: how many were written. */
    public static int write(CallState state, int fd, long address, int length) {
        try {
            return state.resultOf(
                    (long) WRITE.invokeExact(state.captured, (long) fd, address, (long) length));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /**
     * {@code writev(2)} of {@code count} {@code struct iovec} in a row at {@code vectors}: how many
     * bytes were written.
     */
    public static int writev(CallState state, int fd, long vectors, int count) {
        try {
            return state.resultOf(
                    (long) WRITEV.invokeExact(state.captured, (long) fd, vectors, (long) count));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code dup3(2)}: {@code newFd}, which is closed first and then is what {@code oldFd} is. */
    public static int dup3(CallState state, int oldFd, int newFd, int flags) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    DUP3.invokeExact(
                                            state.captured,
                                            (long) oldFd,
                                            (long) newFd,
                                            (long) flags));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code pipe2(2)}: 0. The read and the write end are put at {@code address}, an int each. */
    public static int pipe2(CallState state, long address, int flags) {
        try {
            return state.resultOf(
                    (int) (long) PIPE2.invokeExact(state.captured, address, (long) flags));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code ioctl(2)}; whether the argument is a number or an address depends on the request. */
    public static int ioctl(CallState state, int fd, long request, long argument) {
        try {
            return state.resultOf(
                    (int) (long) IOCTL.invokeExact(state.captured, (long) fd, request, argument));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code fcntl(2)}; what it returns depends on the command. */
    public static int fcntl(CallState state, int fd, int command, long argument) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    FCNTL.invokeExact(
                                            state.captured, (long) fd, (long) command, argument));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code open(2)} by a Java string, for cold paths: the descriptor. */
    public static int open(CallState state, String path, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            return open(state, arena.allocateFrom(path).address(), flags, 0);
        }
    }
}
