package weave.linux.call;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.invoke.MethodHandle;

/** Making sockets and setting them up: {@code <sys/socket.h>}. */
public final class Sockets {
    private static final MethodHandle SOCKET = Downcalls.withErrno("socket", 3);
    private static final MethodHandle SOCKETPAIR = Downcalls.withErrno("socketpair", 4);
    private static final MethodHandle BIND = Downcalls.withErrno("bind", 3);
    private static final MethodHandle CONNECT = Downcalls.withErrno("connect", 3);
    private static final MethodHandle GETSOCKNAME = Downcalls.withErrno("getsockname", 3);
    private static final MethodHandle SETSOCKOPT = Downcalls.withErrno("setsockopt", 5);
    private static final MethodHandle GETSOCKOPT = Downcalls.withErrno("getsockopt", 5);

    private Sockets() {}

    /** {@code socket(2)}: the descriptor. */
    public static int socket(CallState state, int domain, int type, int protocol) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    SOCKET.invokeExact(
                                            state.captured,
                                            (long) domain,
                                            (long) type,
                                            (long) protocol));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code socketpair(2)}: 0. The two descriptors are put at {@code address}, an int each. */
    public static int socketpair(
            CallState state, int domain, int type, int protocol, long address) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    SOCKETPAIR.invokeExact(
                                            state.captured,
                                            (long) domain,
                                            (long) type,
                                            (long) protocol,
                                            address));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code bind(2)} to the socket address of {@code length} bytes at {@code address}: 0. */
    public static int bind(CallState state, int fd, long address, int length) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    BIND.invokeExact(
                                            state.captured, (long) fd, address, (long) length));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code connect(2)} to the socket address of {@code length} bytes at {@code address}: 0. */
    public static int connect(CallState state, int fd, long address, int length) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    CONNECT.invokeExact(
                                            state.captured, (long) fd, address, (long) length));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code getsockname(2)}: 0. The int at {@code lengthAddress} is the room, then the length. */
    public static int getsockname(CallState state, int fd, long address, long lengthAddress) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    GETSOCKNAME.invokeExact(
                                            state.captured, (long) fd, address, lengthAddress));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code setsockopt(2)} with the value of {@code length} bytes at {@code address}: 0. */
    public static int setsockopt(
            CallState state, int fd, int level, int option, long address, int length) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    SETSOCKOPT.invokeExact(
                                            state.captured,
                                            (long) fd,
                                            (long) level,
                                            (long) option,
                                            address,
                                            (long) length));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code getsockopt(2)}: 0. The int at {@code lengthAddress} is the room, then the length. */
    public static int getsockopt(
            CallState state, int fd, int level, int option, long address, long lengthAddress) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    GETSOCKOPT.invokeExact(
                                            state.captured,
                                            (long) fd,
                                            (long) level,
                                            (long) option,
                                            address,
                                            lengthAddress));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code setsockopt(2)} with an int as the value: 0. */
    public static int setsockoptInt(CallState state, int fd, int level, int option, int value) {
        state.scratch.setAtIndex(JAVA_INT, 0, value);
        return setsockopt(state, fd, level, option, state.scratch.address(), Integer.BYTES);
    }

    /** {@code ioctl(2)} that yields an int that is never negative: the value. */
    public static int ioctlInt(CallState state, int fd, long request) {
        int result = Files.ioctl(state, fd, request, state.scratch.address());
        return result < 0 ? result : state.scratch.getAtIndex(JAVA_INT, 0);
    }

    /** {@code getsockopt(2)} of an int that is never negative: the value. */
    public static int getsockoptInt(CallState state, int fd, int level, int option) {
        state.scratch.setAtIndex(JAVA_INT, 1, Integer.BYTES);
        long address = state.scratch.address();
        int result = getsockopt(state, fd, level, option, address, address + Integer.BYTES);
        return result < 0 ? result : state.scratch.getAtIndex(JAVA_INT, 0);
    }
}
