package weave.core.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.status.CountersManager;
import weave.core.control.ForwardingTable;
import weave.core.fastdp.VxlanIntake;
import weave.core.fastdp.VxlanSocket;
import weave.core.forward.ArpTables;
import weave.core.forward.MacTables;
import weave.core.frame.PageKind;
import weave.core.port.FramePort;
import weave.core.tuning.Tuning;
import weave.core.udp.Endpoint;
import weave.core.udp.LaneSockets;
import weave.core.udp.PeerQueues;
import weave.core.udp.SocketFamily;
import weave.core.udp.Uplink;

/**
 * The queues of the dataplane, wired to all that they share. Each lane of a connection belongs to
 * one queue, which its {@link NeighbourConnection#key} selects ({@link PeerQueues}).
 */
public final class Engine implements AutoCloseable {
    private final SocketFamily family;
    private final int port;
    private final ForwardingTable routes;
    private final LaneSockets laneSockets;
    private final EventRing events = new EventRing();
    private final Doorbell conductorDoorbell = new Doorbell();
    private final HandOverRings rings;
    private final Helpers helpers;
    private final EngineQueue[] queues;
    private final HeartbeatSender heartbeats;
    private final List<Connections<SleeveConnection>> connectionsOfAll;
    private final boolean hasSpreadingNic;
    private final AtomicInteger localMtu = new AtomicInteger();

    /**
     * @param ports the queues of the local port
     * @param vxlan how frames in VXLAN come to user space, {@code null} if none do
     * @param localMtu the MTU of the containers behind the port, in bytes
     * @param endpoints the outer sockets, for each queue its own
     * @param uplinks for each queue its own, or none to send and receive by the endpoints alone
     */
    public Engine(
            long self,
            List<? extends FramePort> ports,
            VxlanIntake vxlan,
            int localMtu,
            Tuning tuning,
            List<Endpoint> endpoints,
            List<? extends Uplink> uplinks,
            ForwardingTable routes,
            CountersManager countersManager) {
        this.localMtu.set(localMtu);
        this.routes = routes;
        family = endpoints.getFirst().family();
        port = endpoints.getFirst().port();
        laneSockets = new LaneSockets(endpoints.getFirst());
        int count = ports.size();
        assert endpoints.size() == count : endpoints.size();
        // Only then do datagrams come to other queues than their neighbours': a card deals out
        // packets by addresses and ports, and all VXLAN comes to one socket.
        boolean dealsOut = !uplinks.isEmpty() || vxlan instanceof VxlanSocket;
        rings = new HandOverRings(count, dealsOut);
        helpers = new Helpers(count);
        queues = new EngineQueue[count];
        MacTables[] macs = MacTables.ofQueues(count, self, Limits.MACS_MAX, Limits.MAC_MOVE_NANOS);
        ArpTables[] arps = ArpTables.ofQueues(count, Limits.ARPS_MAX, Limits.ARP_AGE_NANOS_MAX);
        List<Connections<FastPath>> fastPaths = new ArrayList<>();
        List<Connections<SleeveConnection>> sleeves = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sleeves.add(new Connections<>());
            fastPaths.add(new Connections<>());
        }
        connectionsOfAll = List.copyOf(sleeves);
        hasSpreadingNic = count > 1 && !uplinks.isEmpty();
        QueueDoorbells doorbells = QueueDoorbells.of(count, tuning.threads());
        for (int i = 0; i < count; i++) {
            queues[i] =
                    new EngineQueue(
                            i,
                            ports.get(i),
                            i == 0 || vxlan instanceof VxlanSocket ? vxlan : null,
                            this.localMtu::get,
                            tuning,
                            endpoints.get(i),
                            uplinks.isEmpty() ? null : uplinks.get(i),
                            routes,
                            connectionsOfAll,
                            List.copyOf(fastPaths),
                            macs[i],
                            arps[i],
                            rings,
                            helpers,
                            doorbells,
                            events,
                            conductorDoorbell,
                            new DataplaneCounters(
                                    countersManager, count == 1 ? "" : "QUEUE " + i + " "));
        }
        heartbeats =
                new HeartbeatSender(
                        endpoints.getFirst(),
                        tuning.dscp(),
                        routes,
                        events,
                        conductorDoorbell,
                        queues[0].counters());
    }

    /** All queues, in order. */
    public List<EngineQueue> queues() {
        return List.of(queues);
    }

    /** Who helps the agents of all queues. */
    public Helpers helpers() {
        return helpers;
    }

    /** How many threads seal, and how many open, the datagrams of one connection. */
    public int crewThreads() {
        return 1 + helpers.count();
    }

    /** The queue to which the connection to a neighbour belongs. */
    public EngineQueue queueOf(long neighbour) {
        return queues[PeerQueues.queueOf(neighbour, queues.length)];
    }

    /** Lane 0 of the sleeve connection to a neighbour; {@code null} if there is none. */
    public SleeveConnection sleeveTo(long neighbour) {
        return queueOf(neighbour).connections().currentAcquire().byNeighbour(neighbour);
    }

    /** Whether a NIC spreads datagrams over several queues, whatever their lanes. */
    public boolean hasSpreadingNic() {
        return hasSpreadingNic;
    }

    /** For each queue, the lanes that it sends on. */
    public List<Connections<SleeveConnection>> connectionsOfAll() {
        return connectionsOfAll;
    }

    public ForwardingTable routes() {
        return routes;
    }

    /** The number of the queue that sends on a lane, and that receives it at first. */
    public int homeOf(SleeveConnection lane) {
        return PeerQueues.queueOf(lane.key(), queues.length);
    }

    /** Lets a connection send and receive from now on. Called by the conductor. */
    public void add(SleeveConnection connection) {
        connection.owner().begin(homeOf(connection));
        queueOf(connection.key()).connections().add(connection);
    }

    /**
     * Takes a connection out, which neither sends nor receives any more. Called by the conductor.
     */
    public void remove(SleeveConnection connection) {
        queueOf(connection.key()).connections().remove(connection);
    }

    /**
     * Lets heartbeats go this way from now on, and frames when it is chosen. Called by the
     * conductor.
     */
    public void add(FastPath path) {
        queueOf(path.remotePeer()).fastPaths().add(path);
    }

    /** Takes a path out: nothing goes this way any more. Called by the conductor. */
    public void remove(FastPath path) {
        queueOf(path.remotePeer()).fastPaths().remove(path);
    }

    /**
     * Sends a heartbeat where the kernel carries the frames, at the next {@link #flushHeartbeats}.
     * Called by the conductor.
     */
    public void sendHeartbeat(FastPath path, int length, long connectionUid) {
        heartbeats.send(path, length, connectionUid);
    }

    /** The MTU of this host's containers, in bytes. May be called on any thread. */
    public int localMtu() {
        return localMtu.get();
    }

    /** The agents use it from their next duty cycle. */
    public void publishLocalMtu(int bytes) {
        localMtu.set(bytes);
    }

    /** Called by the conductor. */
    public void flushHeartbeats() {
        heartbeats.flush();
    }

    /** The smallest pages that frames of any queue lie in. */
    public PageKind pages() {
        PageKind pages = PageKind.HUGE;
        for (EngineQueue queue : queues) {
            pages = pages.smaller(queue.pages());
        }
        return pages;
    }

    public Doorbell conductorDoorbell() {
        return conductorDoorbell;
    }

    public EventRing events() {
        return events;
    }

    /** The value of a counter, added up over all queues. May be called on any thread. */
    public long read(DataplaneCounter counter) {
        long sum = 0;
        for (EngineQueue queue : queues) {
            sum += queue.counters().read(counter);
        }
        return sum;
    }

    /** The UDP port on which sleeve is received. */
    public int port() {
        return port;
    }

    /** Used by the conductor. */
    public LaneSockets laneSockets() {
        return laneSockets;
    }

    /** The IP versions of the outer sockets. */
    public SocketFamily family() {
        return family;
    }

    /** Frees everything, after every thread that ran an agent has ended. */
    @Override
    public void close() {
        for (EngineQueue queue : queues) {
            queue.close();
        }
        laneSockets.close();
        heartbeats.close();
        rings.close();
        helpers.close();
        conductorDoorbell.close();
    }
}
