package weave.linux.call;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** Waiting: {@code <poll.h>}, {@code <sys/eventfd.h>}, {@code <sys/timerfd.h>}. */
public final class Polling {
    public static final int EFD_CLOEXEC = 0x80000;
    public static final int EFD_NONBLOCK = 0x800;
    public static final int TFD_CLOEXEC = 0x80000;
    public static final int TFD_NONBLOCK = 0x800;
    public static final int CLOCK_MONOTONIC = 1;
    public static final int EPOLL_CLOEXEC = 0x80000;
    public static final int EPOLL_CTL_ADD = 1;
    public static final int EPOLL_CTL_DEL = 2;
    public static final int EPOLLIN = 1;

    /** {@code struct epoll_event} has 12 bytes on x86-64 and 16 on arm64. */
    static final int EPOLL_EVENT_SIZE_MAX = 16;

    static final int EPOLL_EVENTS_OFFSET = 0;

    private static final MethodHandle POLL = Downcalls.withErrno("poll", 3);
    private static final MethodHandle EPOLL_CREATE1 = Downcalls.withErrno("epoll_create1", 1);
    private static final MethodHandle EPOLL_CTL = Downcalls.withErrno("epoll_ctl", 4);
    private static final MethodHandle EVENTFD = Downcalls.withErrno("eventfd", 2);
    private static final MethodHandle TIMERFD_CREATE = Downcalls.withErrno("timerfd_create", 2);
    private static final MethodHandle TIMERFD_SETTIME = Downcalls.withErrno("timerfd_settime", 4);

    private Polling() {}

    /**
     * {@code poll(2)} on {@link Pollfd}s in a row, for ever if the timeout is negative: how many
     * have something to say.
     */
    public static int poll(CallState state, long pollfds, int count, int timeoutMillis) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    POLL.invokeExact(
                                            state.captured,
                                            pollfds,
                                            (long) count,
                                            (long) timeoutMillis));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code epoll_create1(2)}: a descriptor that is readable when one in its set is ready. */
    public static int epoll_create1(CallState state, int flags) {
        try {
            return state.resultOf(
                    (int) (long) EPOLL_CREATE1.invokeExact(state.captured, (long) flags));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code epoll_ctl(2)} with these events and no user data: 0. For cold paths. */
    public static int epoll_ctl(CallState state, int epoll, int operation, int fd, int events) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment event = arena.allocate(EPOLL_EVENT_SIZE_MAX, Long.BYTES);
            event.set(ValueLayout.JAVA_INT, EPOLL_EVENTS_OFFSET, events);
            return state.resultOf(
                    (int)
                            (long)
                                    EPOLL_CTL.invokeExact(
                                            state.captured,
                                            (long) epoll,
                                            (long) operation,
                                            (long) fd,
                                            event.address()));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code eventfd(2)}: a descriptor that counts what is written into it. */
    public static int eventfd(CallState state, int initial, int flags) {
        try {
            return state.resultOf(
                    (int) (long) EVENTFD.invokeExact(state.captured, (long) initial, (long) flags));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /** {@code timerfd_create(2)}: a descriptor that becomes readable when a timer fires. */
    public static int timerfd_create(CallState state, int clock, int flags) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    TIMERFD_CREATE.invokeExact(
                                            state.captured, (long) clock, (long) flags));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }

    /**
     * {@code timerfd_settime(2)} to the {@link Itimerspec} at {@code value}; {@code previous} may
     * be 0: 0.
     */
    public static int timerfd_settime(
            CallState state, int fd, int flags, long value, long previous) {
        try {
            return state.resultOf(
                    (int)
                            (long)
                                    TIMERFD_SETTIME.invokeExact(
                                            state.captured,
                                            (long) fd,
                                            (long) flags,
                                            value,
                                            previous));
        } catch (Throwable thrown) {
            throw Downcalls.unreachable(thrown);
        }
    }
}
