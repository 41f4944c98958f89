package weave.xdp.port;

import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Files;
import weave.linux.call.Polling;

/**
 * A file descriptor for {@code poll(2)} that keeps its number while sockets are replaced, so that a
 * thread that sleeps on it need not be told. It keeps the socket that it refers to open.
 */
final class StableDescriptor implements AutoCloseable {
    private final CallState state = new CallState();
    private final int number;

    /** Makes a descriptor that refers to nothing, and so is never readable. */
    StableDescriptor() {
        number = nothing(state);
    }

    private static int nothing(CallState state) {
        return LinuxException.check("eventfd", Polling.eventfd(state, 0, Polling.EFD_CLOEXEC));
    }

    int number() {
        return number;
    }

    /** Makes it refer to the same file as another descriptor. */
    void become(int fd) {
        LinuxException.check("dup3", Files.dup3(state, fd, number, Files.O_CLOEXEC));
    }

    /** Makes it readable whenever one of these sockets is. It keeps none of them open. */
    void becomeAnyOf(int[] fds) {
        int epoll =
                LinuxException.check(
                        "epoll_create1", Polling.epoll_create1(state, Polling.EPOLL_CLOEXEC));
        try {
            for (int fd : fds) {
                LinuxException.check(
                        "epoll_ctl",
                        Polling.epoll_ctl(
                                state, epoll, Polling.EPOLL_CTL_ADD, fd, Polling.EPOLLIN));
            }
            become(epoll);
        } finally {
            Files.close(state, epoll);
        }
    }

    /** Makes it refer to nothing, so that the socket can be closed. */
    void becomeNothing() {
        int fd = nothing(state);
        become(fd);
        Files.close(state, fd);
    }

    @Override
    public void close() {
        Files.close(state, number);
    }
}
