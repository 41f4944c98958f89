package weave.gossip.mesh;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import weave.core.peer.PeerName;
import weave.gossip.topology.Peer;
import weave.gossip.topology.Peers;
import weave.gossip.wire.ProtocolMessage;

/**
 * The mesh's part in a handover from one daemon to the next on the same host. Neighbours keep the
 * peer's record, and with it its names and workloads, until the successor connects. Both ends then
 * update topology and routes without the usual delays, as they do for a connection that replaces
 * one whose path has changed. Used on the control loop.
 */
public final class Handovers {
    /** They last until sleeve's own second heartbeat. */
    private static final int HEARTBEATS_MAX = 50;

    private final MeshTimes times;
    private final ControlLoop loop;
    private final Peers peers;
    private final Neighbours neighbours;
    private final Topology topology;
    private final Set<MeshConnection> announced = new HashSet<>();
    private final Map<PeerName, Awaited> awaited = new HashMap<>();
    private final CompletableFuture<Void> rejoined = new CompletableFuture<>();
    private boolean isSuccessor;

    /** A peer whose record is held for its successor. */
    private record Awaited(Peer peer, Cancellable timeout, boolean hasConnected) {}

    Handovers(
            MeshTimes times,
            ControlLoop loop,
            Peers peers,
            Neighbours neighbours,
            Topology topology) {
        this.times = times;
        this.loop = loop;
        this.peers = peers;
        this.neighbours = neighbours;
        this.topology = topology;
    }

    /**
     * Notifies the neighbours that a successor follows when their connections end.
     *
     * @return whether there is a neighbour
     */
    public boolean announce() {
        ProtocolMessage notice = new ProtocolMessage(ProtocolMessage.HANDOVER, new byte[0]);
        neighbours.all().stream().filter(MeshConnection::isWeaved).forEach(one -> one.send(notice));
        return !neighbours.all().isEmpty();
    }

    /**
     * Notes that this router succeeds one that has announced it.
     *
     * @return completes with the first established connection, whose gossip has arrived by then
     */
    public CompletableFuture<Void> succeed() {
        isSuccessor = true;
        loop.schedule(times.rejoinPeriod(), () -> isSuccessor = false);
        return rejoined;
    }

    /** The hosts that a successor need not dial: a second handshake would delay the first. */
    List<String> redialling(Acceptor acceptor) {
        return isSuccessor && !rejoined.isDone()
                ? acceptor.strangers().stream().map(MeshConnection::remoteHost).toList()
                : List.of();
    }

    /** The other end of a connection in the mesh has announced a successor. */
    void announcedBy(MeshConnection connection) {
        if (announced.add(connection)) {
            connection.log("the peer is handing over to a new daemon");
        }
    }

    /**
     * Call it before the connection releases its peer.
     *
     * @return the cause by which to redial
     */
    CloseCause ended(MeshConnection connection, CloseCause cause) {
        if (!announced.remove(connection) || cause != CloseCause.ORDINARY) {
            return cause;
        }
        PeerName name = connection.remoteName();
        release(name);
        hold(name, peers.acquireKnown(name).orElseThrow(), false);
        return CloseCause.HANDOVER;
    }

    /** Whether this neighbour has recently handed over. */
    boolean awaits(PeerName name) {
        return awaited.containsKey(name);
    }

    void added(MeshConnection connection) {
        PeerName name = connection.remoteName();
        Awaited held = awaited.get(name);
        if (held != null && !held.hasConnected()) {
            held.timeout().cancel();
            hold(name, held.peer(), true);
        }
        if (expedite(connection)) {
            repeatHeartbeat(connection, HEARTBEATS_MAX);
        }
    }

    void established(MeshConnection connection) {
        expedite(connection);
        rejoined.complete(null);
    }

    /** The record stays held: this connection may yet lose against one dialled the other way. */
    private boolean expedite(MeshConnection connection) {
        boolean isUrgent =
                isSuccessor || awaits(connection.remoteName()) || connection.live().isReplacement();
        if (isUrgent) {
            topology.expedite(times.expeditedDelay(), times.expeditedPeriod());
        }
        return isUrgent;
    }

    /** The first heartbeat is lost if it arrives before the other end has added the connection. */
    private void repeatHeartbeat(MeshConnection connection, int remaining) {
        loop.schedule(
                times.expeditedRetry(),
                () -> {
                    if (remaining > 0 && !connection.isClosed() && !connection.isEstablished()) {
                        connection.repeatHeartbeat();
                        repeatHeartbeat(connection, remaining - 1);
                    }
                });
    }

    private void hold(PeerName name, Peer peer, boolean hasConnected) {
        long delayNanos = hasConnected ? times.rejoinPeriod() : times.successorStartTimeout();
        Cancellable timeout = loop.schedule(delayNanos, () -> release(name));
        awaited.put(name, new Awaited(peer, timeout, hasConnected));
    }

    private void release(PeerName name) {
        Awaited held = awaited.remove(name);
        if (held != null) {
            held.timeout().cancel();
            peers.release(held.peer());
            topology.collectSoon();
        }
    }

    void stop() {
        awaited.values().forEach(held -> held.timeout().cancel());
    }
}
