package weave.core.udp;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.Files;
import weave.linux.socket.SocketConstants;

/**
 * The pool of {@link LaneSocket}s, which grows on demand. A returned socket stays open for the next
 * lane, because an agent may still be sending by it. Used by the conductor, so it may allocate.
 */
public final class LaneSockets implements AutoCloseable {
    /** All lanes of 32 neighbours, and some spare ones. */
    private static final int SOCKETS_MAX = 512;

    /** More than the smallest receive buffer holds. */
    private static final int STALE_DATAGRAMS_MAX = 64;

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
        return used == null ? open() : used.forAnotherUser();
    }

    /** Like {@link #take}, but prefers a port that no lane has had. */
    public LaneSocket takeUnused() {
        LaneSocket opened = open();
        return opened == null ? take() : opened;
    }

    private LaneSocket open() {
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

    /**
     * Gives a socket the receive buffer and options of the main one, or takes the buffer back. What
     * it has queued until now is discarded.
     */
    public void setReceiving(LaneSocket socket, boolean receives) {
        for (int i = 0; i < STALE_DATAGRAMS_MAX; i++) {
            if (Datagrams.recvfrom(state, socket.fd(), 0, 0, SocketConstants.MSG_DONTWAIT, 0, 0)
                    < 0) {
                break;
            }
        }
        endpoint.options().setReceiving(state, socket.fd(), receives);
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
