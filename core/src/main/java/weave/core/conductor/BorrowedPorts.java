package weave.core.conductor;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import weave.core.engine.Engine;
import weave.core.engine.EngineQueue;
import weave.core.engine.SleeveConnection;
import weave.core.sleeve.link.LaneFailover;
import weave.core.sleeve.link.LaneFailover.Flow;
import weave.core.udp.LaneSocket;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;

/**
 * The lane sockets that lane 0 of one connection holds for {@link LaneFailover}. While it uses a
 * lane's flow, heartbeats do not move its destination: the firewall has a state for that flow only.
 * Used on the conductor's thread.
 */
final class BorrowedPorts {
    private final SleeveConnection main;
    private final Engine engine;
    private final EngineQueue queue;
    private final CallState state = new CallState();
    private final Map<Integer, LaneSocket> sockets = new LinkedHashMap<>();

    /** The neighbour's usual address. */
    private UdpAddress usual = UdpAddress.NONE;

    private UdpAddress ofHeartbeats;
    private boolean carriesFragments;

    /** {@code null} while lane 0 follows the heartbeats. */
    private Flow flow;

    BorrowedPorts(SleeveConnection main, Engine engine) {
        this.main = main;
        this.engine = engine;
        queue = engine.queueOf(main.key());
        ofHeartbeats = main.path().remoteAddress();
    }

    /** Takes over the lanes' sockets and starts receiving by them; returns their ports. */
    int[] borrow(List<LaneSocket> ofLanes, UdpAddress usualAddress) {
        usual = usualAddress;
        for (LaneSocket socket : ofLanes) {
            engine.laneSockets().setReceiving(socket, true);
            queue.startReceiving(state, socket, usual);
            sockets.put(socket.port(), socket.forAnotherUser());
        }
        return ofLanes.stream().mapToInt(LaneSocket::port).toArray();
    }

    boolean has(int port) {
        return sockets.containsKey(port);
    }

    void use(Flow next) {
        flow = next;
        publish();
    }

    void followHeartbeats() {
        use(null);
    }

    void releaseExcept(int port) {
        for (LaneSocket socket : List.copyOf(sockets.values())) {
            if (socket.port() != port) {
                sockets.remove(socket.port());
                queue.stopReceiving(state, socket);
                engine.laneSockets().setReceiving(socket, false);
                engine.laneSockets().give(socket);
            }
        }
    }

    UdpAddress ofHeartbeats() {
        return ofHeartbeats;
    }

    /** Takes the source of the neighbour's last heartbeat. */
    void remoteAddress(UdpAddress address) {
        ofHeartbeats = address;
        publish();
    }

    void fragmentationWorks(boolean works) {
        carriesFragments = works;
        publish();
    }

    private void publish() {
        LaneSocket socket = flow == null ? null : sockets.get(flow.localPort());
        main.publishBorrowedSocket(socket);
        main.path().publishRemoteAddress(destination());
        // Only the main port sends datagrams that the kernel may fragment.
        main.path().publishFragments(carriesFragments && socket == null);
    }

    private UdpAddress destination() {
        if (flow == null) {
            return ofHeartbeats;
        }
        int port = flow.remotePort();
        return port == LaneFailover.MAIN_PORT ? usual : usual.withPort(port);
    }
}
