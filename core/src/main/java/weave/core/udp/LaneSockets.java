package weave.core.udp;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Files;

/**
 * The pool of {@link LaneSocket}s, which grows on demand. A returned socket stays open for the next
 * lane, because an agent may still be sending by it. Used by the conductor, so it may allocate.
 */
public final class LaneSockets implements AutoCloseable {
    /** All lanes of 32 neighbours, and some spare ones. */
    private static final int SOCKETS_MAX = 512;

    private final CallState state = new CallState();
    private final Endpoint endpoint;
    private final List<LaneSocket> all = new ArrayList<>();
    private final Deque<LaneSocket> free = new ArrayDeque<>();

    public LaneSockets(Endpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** The socket that has been free longest, or a new one; {@code null} if there is none. */
    public LaneSocket take() {
        LaneSocket used = free.pollFirst();
        if (used != null) {
            // The previous user keeps the old object, and with it the backlog's state.
            return new LaneSocket(used.fd(), used.port());
        }
        if (all.size() == SOCKETS_MAX) {
            return null;
        }
        try {
            all.add(endpoint.openLane(state));
            return all.getLast();
        } catch (LinuxException _) {
            // No descriptor or port is free. The lane stays unused, and is tried again.
            return null;
        }
    }

    public void give(LaneSocket socket) {
        free.addLast(socket);
    }

    /** To be called after the agents have ended. */
    @Override
    public void close() {
        all.forEach(socket -> Files.close(state, socket.fd()));
        all.clear();
    }
}
