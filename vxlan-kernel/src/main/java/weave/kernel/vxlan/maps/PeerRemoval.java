package weave.kernel.vxlan.maps;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.net.InetAddress;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import weave.core.fastdp.KernelDatapath;

/**
 * Removes peers from the {@link PeerEntries}, after their grace period or at once; also those that
 * only a predecessor was connected to. Used by one thread.
 */
public final class PeerRemoval {
    /**
     * For so long after a connection has ended, others may still say that they reach the neighbour,
     * though its daemon has ended and left them, too: they gather such news for a second.
     */
    private static final int RUMOUR_SECONDS = 2;

    private final PeerEntries peers;
    private final Map<Long, NeighbourEntry> neighbours;
    private final PeerMap programmed;
    private final NeighbourAddresses addresses;

    PeerRemoval(
            PeerEntries peers,
            Map<Long, NeighbourEntry> neighbours,
            PeerMap programmed,
            NeighbourAddresses addresses) {
        this.peers = peers;
        this.neighbours = neighbours;
        this.programmed = programmed;
        this.addresses = addresses;
    }

    /** Begins the grace period of a neighbour whose connection is gone. */
    public void forget(long peer, KernelTasks tasks) {
        int times = peers.forget(peer);
        tasks.runAfter(() -> peers.detour(peer, times), RUMOUR_SECONDS, SECONDS);
        tasks.runAfter(() -> expire(peer, times, tasks), KernelDatapath.GRACE_SECONDS, SECONDS);
    }

    private void expire(long peer, int times, KernelTasks tasks) {
        if (!peers.drop(peer, times)) {
            tasks.runAfter(() -> expire(peer, times, tasks), 1, SECONDS);
        }
    }

    /** Removes a peer that is not connected, and those that are reached only through it. */
    public void remove(long peer) {
        if (peers.entryOf(peer).filter(entry -> !entry.forgotten).isPresent()) {
            return;
        }
        removeRoutes(shortId -> programmed.isKernelOnly(shortId) && involves(shortId, peer));
        peers.drop(peer);
        freeUnused();
    }

    /** Removes every peer. */
    public void removeAll() {
        for (long peer : List.copyOf(neighbours.keySet())) {
            peers.forget(peer);
            peers.drop(peer);
        }
        peers.lost().removeIf(_ -> true);
        removeRoutes(_ -> true);
        freeUnused();
    }

    /** Frees the indexes that no neighbour, route or lost peer has, and refuses their senders. */
    void freeUnused() {
        BitSet needed = new BitSet();
        neighbours.values().forEach(neighbour -> needed.set(neighbour.index));
        peers.lost().all().values().forEach(entry -> needed.set(entry.hop()));
        routed().map(programmed::nextHop).forEach(needed::set);
        for (int index : peers.indexes().used().filter(one -> !needed.get(one)).toArray()) {
            programmed.setPlain(index, false);
            addresses.remove(index);
            peers.indexes().free(index);
        }
    }

    /** The addresses of all indexes in use. */
    public Set<InetAddress> addresses() {
        return peers.indexes().used().mapToObj(addresses::at).collect(Collectors.toSet());
    }

    private boolean involves(int shortId, long peer) {
        LostEntries.Entry names = peers.lost().namesOf(shortId);
        LostEntries.Entry lost = peers.lost().get(shortId);
        return names.name() == peer
                || names.hopName() == peer
                || (lost != null && lost.name() == peer);
    }

    private void removeRoutes(IntPredicate test) {
        routed().filter(test).forEach(peers::removeRoute);
        programmed.flush();
    }

    /** The short ids that have a next hop. */
    private IntStream routed() {
        return IntStream.range(0, DatapathMaps.PEERS).filter(id -> programmed.nextHop(id) > 0);
    }
}
