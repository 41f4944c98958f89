package weave.core.udp;

import java.net.InetAddress;
import java.util.concurrent.locks.LockSupport;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.call.CallState;

/**
 * Waits for the port of a socket that was just closed. A child process has a copy of each of its
 * parent's descriptors until it calls {@code execve}, in spite of {@code SOCK_CLOEXEC}, and the
 * port is in use for that long. The parent may be this process or its predecessor.
 */
final class PortRelease {
    private static final long PAUSE_NANOS = 2_000_000;

    /** A count instead of a deadline, so that the wait grows when the CPUs are overloaded. */
    private static final int RETRIES = 250;

    private PortRelease() {}

    /**
     * Like {@link SocketFamily#bind}, but retries for about half a second while the port is in use.
     * Not for a dataplane thread.
     */
    static void bind(CallState state, SocketFamily family, int fd, InetAddress ip, int port) {
        for (int retry = 0; ; retry++) {
            try {
                family.bind(state, fd, ip, port);
                return;
            } catch (LinuxException refused) {
                if (refused.errno() != Errno.EADDRINUSE || retry == RETRIES) {
                    throw refused;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }
}
