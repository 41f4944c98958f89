package weave.kernel.vxlan.maps;

import java.lang.foreign.Arena;
import java.net.InetAddress;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.FrameCounts;
import weave.core.overlay.OverlayTraffic;

/**
 * The maps that tell the programs which peers there are and by which neighbours they are reached.
 * Only entries that change are written. Used by one thread, except {@link #trafficOf} and {@link
 * #countsOf}.
 */
public final class PeerEntries implements AutoCloseable {
    private static final int NOBODY = 0;
    private static final long NO_ROUTE = ForwardingSnapshot.NONE;

    private final Arena arena = Arena.ofShared();
    private final Map<Long, NeighbourEntry> neighbours = new ConcurrentHashMap<>();
    private final MapCounters counters;
    private final NeighbourMap indexes;
    private final LostEntries lost;
    private final PeerMap programmed;
    private final NeighbourAddresses addresses;
    private final PeerRemoval removal;
    private final ShortIdOwners owners = new ShortIdOwners();

    /**
     * The short ids of peers to which there has been no route since the last {@link #age} ({@code
     * fading}) or the one before ({@code faded}). Frames to them still go the old way.
     */
    private BitSet fading = new BitSet();

    private BitSet faded = new BitSet();

    /** The short ids of unattended peers, whose entries do not expire. */
    private final BitSet held = new BitSet();

    /** Dropped neighbours. Frames whose route leads to one go to user space. */
    private final Set<Long> dropped = new HashSet<>();

    private volatile ForwardingSnapshot snapshot;

    public PeerEntries(DatapathMaps maps, ForwardingSnapshot first) {
        counters = new MapCounters(maps);
        snapshot = first;
        indexes = new NeighbourMap(maps, arena);
        lost = new LostEntries(maps, arena);
        programmed = new PeerMap(maps, arena);
        addresses = new NeighbourAddresses(maps, arena);
        removal = new PeerRemoval(this, neighbours, programmed, addresses);
        programmed.kernelOnly().stream().map(programmed::nextHop).forEach(this::adopt);
        lost.all().values().forEach(entry -> adopt(entry.hop()));
    }

    /** A predecessor's neighbours stay in force until we know better. */
    private void adopt(int index) {
        indexes.retain(index);
        addresses.adopt(index);
    }

    /**
     * Returns the short id by which frames name a peer; {@link ForwardingSnapshot#NO_SHORT_ID} if
     * it has none.
     */
    public int shortIdOf(long peer) {
        int shortId = snapshot.shortId(peer);
        boolean isMeant =
                shortId != ForwardingSnapshot.NO_SHORT_ID && snapshot.principal(shortId) == peer;
        return isMeant ? shortId : ForwardingSnapshot.NO_SHORT_ID;
    }

    /**
     * Returns the peer that frames name by a short id; {@link ForwardingSnapshot#NONE} for nobody.
     */
    public long principalOf(int shortId) {
        return snapshot.principal(shortId);
    }

    /**
     * Adds or changes a neighbour. Frames to it go by the VXLAN device until there is a {@link
     * #way}.
     *
     * @param localIp our address for frames to it, the wildcard to let the kernel choose
     * @param device the index of the VXLAN device
     * @param mark the packet mark for frames to it; 0 for none
     */
    public void neighbour(long peer, InetAddress ip, InetAddress localIp, int device, int mark) {
        NeighbourEntry neighbour =
                neighbours.computeIfAbsent(peer, _ -> new NeighbourEntry(freeIndex(ip)));
        if (!ip.equals(neighbour.ip)) {
            neighbour.way = DirectWay.NONE;
        }
        neighbour.ip = ip;
        neighbour.localIp = localIp;
        neighbour.device = device;
        neighbour.mark = mark;
        neighbour.forgotten = false;
        neighbour.awaited = false;
        dropped.remove(peer);
        addresses.put(neighbour.index, ip, localIp, mark != 0);
        write(neighbour);
        for (LostEntries.Entry entry : lost.all().values()) {
            if (entry.hop() != neighbour.index && addresses.at(entry.hop()).equals(ip)) {
                lost.replaceHop(entry.hop(), neighbour.index, peer);
            }
        }
        program();
    }

    /**
     * Sets how frames to a neighbour leave without the VXLAN device. It is not used while they have
     * a mark.
     */
    public void way(long peer, DirectWay way) {
        NeighbourEntry neighbour = neighbours.get(peer);
        if (neighbour != null && !neighbour.way.equals(way)) {
            neighbour.way = way;
            write(neighbour);
        }
    }

    /** Sets {@link NeighbourEntry#limit}; returns whether the neighbour has got its first. */
    public boolean limit(long peer, int mtu) {
        NeighbourEntry neighbour = neighbours.get(peer);
        if (neighbour == null || neighbour.limit == mtu) {
            return false;
        }
        boolean isFirst = neighbour.limit == 0;
        neighbour.limit = mtu;
        write(neighbour);
        return isFirst;
    }

    /** Whether frames to and from a neighbour avoid the bypass. */
    public boolean isPlain(long peer) {
        return neighbours.containsKey(peer) && programmed.isPlain(neighbours.get(peer).index);
    }

    public void usePlainPath(long peer, boolean isPlain) {
        programmed.setPlain(neighbours.get(peer).index, isPlain);
        write(neighbours.get(peer));
        program();
    }

    /** Writes the entry by which the next trial probe leaves. */
    public void prepareTrial(long peer, boolean isPlain) {
        indexes.prepareTrial(neighbours.get(peer), isPlain);
    }

    public Optional<NeighbourEntry> entryOf(long peer) {
        return Optional.ofNullable(neighbours.get(peer));
    }

    /** A neighbour's short id, if it can be probed. */
    public int probeIdOf(long peer) {
        NeighbourEntry neighbour = neighbours.get(peer);
        boolean isReached =
                neighbour != null
                        && neighbour.carries != 0
                        && shortIdOf(snapshot.self()) != ForwardingSnapshot.NO_SHORT_ID;
        return isReached ? shortIdOf(peer) : ForwardingSnapshot.NO_SHORT_ID;
    }

    public void carry(long peer, boolean carries) {
        setCarries(peer, carries ? DatapathMaps.CARRYING : 0);
    }

    public void standBy(long peer) {
        setCarries(peer, DatapathMaps.STANDING_BY);
    }

    public void setCarries(long peer, int carries) {
        NeighbourEntry neighbour = neighbours.get(peer);
        if (neighbour != null && neighbour.carries != carries) {
            neighbour.carries = carries;
            write(neighbour);
        }
    }

    /** Has neighbours use another VXLAN device, as theirs has been made anew. */
    public void moveDevice(int from, int to) {
        for (NeighbourEntry neighbour : neighbours.values()) {
            if (neighbour.device == from) {
                neighbour.device = to;
                write(neighbour);
            }
        }
    }

    /**
     * Notes that the connection to a neighbour is gone. Frames still go to it until {@link #drop}.
     *
     * @return how often this neighbour has been forgotten
     */
    public int forget(long peer) {
        NeighbourEntry neighbour = neighbours.get(peer);
        if (neighbour == null) {
            return 0;
        }
        neighbour.forgotten = true;
        neighbour.awaited = true;
        program();
        return ++neighbour.timesForgotten;
    }

    /**
     * Has frames to a forgotten neighbour go by others, if there is a way. Until then they go
     * straight to it, as before: a daemon that ends leaves all its neighbours, and each of them
     * hears only later that the others do not reach it either.
     *
     * @param times the result of {@link #forget}
     */
    public void detour(long peer, int times) {
        NeighbourEntry neighbour = neighbours.get(peer);
        if (neighbour != null && neighbour.timesForgotten == times) {
            neighbour.awaited = false;
            program();
        }
    }

    /**
     * Stops sending to a forgotten neighbour, unless it has come back in the meantime. A lost peer
     * is only suspended.
     *
     * @param times the result of {@link #forget}
     * @return false if the neighbour is unattended, so that this is to be tried again later
     */
    public boolean drop(long peer, int times) {
        NeighbourEntry neighbour = neighbours.get(peer);
        if (neighbour == null || neighbour.timesForgotten != times) {
            return true;
        }
        if (neighbour.forgotten && held.stream().anyMatch(id -> owners.of(id) == peer)) {
            return false;
        }
        if (neighbour.forgotten && lost.anyMatch(entry -> entry.name() == peer)) {
            suspend(peer, neighbour.index);
        } else {
            drop(peer);
        }
        return true;
    }

    /** Leaves the neighbour's index to the probes; {@link #dropAdopted} frees it after them. */
    private void suspend(long peer, int index) {
        dropped.add(peer);
        neighbours.remove(peer);
        indexes.retain(index);
        for (int shortId = 0; shortId < DatapathMaps.PEERS; shortId++) {
            if (programmed.nextHop(shortId) == index) {
                removeRoute(shortId);
            }
        }
        program();
    }

    /** Forwards to a suspended peer again. */
    public void resume(int shortId) {
        writePeer(shortId, true, lost.get(shortId).hop(), true);
        held.set(shortId);
        activate(lost.get(shortId).hop());
        programmed.flush();
    }

    void removeRoute(int shortId) {
        writePeer(shortId, snapshot.principal(shortId) != ForwardingSnapshot.NONE, NOBODY);
    }

    /** Stops sending to a forgotten neighbour before its time; not to one that is back. */
    public void drop(long peer) {
        NeighbourEntry neighbour = neighbours.get(peer);
        if (neighbour != null && !neighbour.forgotten) {
            return;
        }
        dropped.add(peer);
        lost.removeWithRelayed(peer);
        if (neighbour != null) {
            lost.removeIf(entry -> entry.hop() == neighbour.index);
            neighbours.remove(peer);
            programmed.setPlain(neighbour.index, false);
            neighbour.carries = 0;
            write(neighbour);
            addresses.remove(neighbour.index);
            indexes.free(neighbour.index);
        }
        program();
    }

    /** The short ids of the peers that the kernel forwards to and user space has no route to. */
    public BitSet kernelOnly() {
        return programmed.kernelOnly();
    }

    /** Keeps the entries of these kernel-only peers from expiring, and no others. */
    public void hold(Set<Integer> shortIds) {
        held.clear();
        shortIds.forEach(held::set);
        shortIds.forEach(shortId -> activate(programmed.nextHop(shortId)));
    }

    /** A probe has just passed, so a path that stands by carries, unless sleeve still can. */
    private void activate(int index) {
        Optional<NeighbourEntry> hop = neighbourAt(index);
        if (hop.map(one -> one.forgotten).orElse(true) && indexes.activate(index)) {
            hop.ifPresent(one -> one.carries = DatapathMaps.CARRYING);
        }
    }

    private Optional<NeighbourEntry> neighbourAt(int index) {
        return neighbours.values().stream().filter(one -> one.index == index).findAny();
    }

    public PeerRemoval removal() {
        return removal;
    }

    public LostEntries lost() {
        return lost;
    }

    public NeighbourMap indexes() {
        return indexes;
    }

    /** The index of a peer's next hop. */
    public int nextHop(int shortId) {
        return programmed.nextHop(shortId);
    }

    /** The peer that last had a short id; {@link ForwardingSnapshot#NONE} if none is known. */
    public long lastPrincipalOf(int shortId) {
        return owners.of(shortId);
    }

    /** The name of the neighbour with an index; empty for a predecessor's or a suspended one. */
    public Optional<Long> nameAt(int index) {
        return neighbours.keySet().stream()
                .filter(peer -> neighbours.get(peer).index == index)
                .findAny();
    }

    /** The address of the neighbour with an index; {@code null} if it is connected. */
    public InetAddress addressUnlessConnected(int index) {
        return neighbourAt(index).map(one -> one.forgotten).orElse(true)
                ? addresses.at(index)
                : null;
    }

    /** Removes the routes that a predecessor has written and that we have not renewed or held. */
    public void dropAdopted() {
        boolean[] ours = new boolean[DatapathMaps.NEIGHBOURS];
        neighbours.values().forEach(neighbour -> ours[neighbour.index] = true);
        for (int shortId = 0; shortId < DatapathMaps.PEERS; shortId++) {
            if (programmed.nextHop(shortId) > NOBODY
                    && !ours[programmed.nextHop(shortId)]
                    && !held.get(shortId)) {
                removeRoute(shortId);
            }
        }
        programmed.flush();
        removal.freeUnused();
    }

    /** Writes new routes and short ids; returns the result of {@link ShortIdOwners#follow}. */
    public boolean[] routes(ForwardingSnapshot next) {
        snapshot = next;
        boolean[] reassigned = owners.follow(next);
        program();
        return reassigned;
    }

    /**
     * Stops sending to the peers that were already without a route at the last call. To be called
     * from time to time.
     */
    public void age() {
        dropped.removeIf(peer -> snapshot.nextHop(peer) != peer);
        BitSet over = faded;
        faded = fading;
        fading = (BitSet) over.clone();
        fading.and(held);
        over.andNot(held);
        over.stream().forEach(this::removeRoute);
        programmed.flush();
    }

    private void program() {
        for (int shortId = 0; shortId < DatapathMaps.PEERS; shortId++) {
            program(shortId);
        }
        programmed.flush();
    }

    private void program(int shortId) {
        if (snapshot.revokedShortIds().get(shortId)) {
            lost.remove(shortId);
            writePeer(shortId, false, NOBODY);
            return;
        }
        long peer = snapshot.principal(shortId);
        boolean known = peer != ForwardingSnapshot.NONE;
        long next = known && peer != snapshot.self() ? snapshot.nextHop(peer) : NO_ROUTE;
        NeighbourEntry hop = neighbours.get(next);
        boolean isLost = hop == null && next == NO_ROUTE && peer != snapshot.self();
        NeighbourEntry itself = neighbours.get(owners.of(shortId));
        boolean isAwaited = itself != null && itself.forgotten && (isLost || itself.awaited);
        if (isAwaited) {
            hop = itself;
        }
        boolean mayGoOn = hop == null && peer != snapshot.self() && !dropped.contains(next);
        if (mayGoOn && goesOn(programmed.nextHop(shortId), isLost)) {
            if (isLost && !faded.get(shortId)) {
                fading.set(shortId);
            }
            writePeer(shortId, true, programmed.nextHop(shortId), isLost);
            return;
        }
        fading.clear(shortId);
        faded.clear(shortId);
        if (hop != null) {
            lost.setNames(shortId, owners.of(shortId), isAwaited ? owners.of(shortId) : next);
        }
        writePeer(shortId, known || hop != null, hop == null ? NOBODY : hop.index, isAwaited);
    }

    /**
     * Tells whether frames for a peer without a connected next hop still go to the neighbour with
     * this index. They do if the neighbour was forgotten lately, if a predecessor wrote it, or if
     * there is no route to the peer at all: the peers behind a neighbour that has just come back
     * have none for a moment.
     */
    private boolean goesOn(int index, boolean isLost) {
        if (index <= NOBODY) {
            return false;
        }
        for (NeighbourEntry neighbour : neighbours.values()) {
            if (neighbour.index == index) {
                return neighbour.forgotten || isLost;
            }
        }
        return !indexes.isFree(index);
    }

    private void writePeer(int shortId, boolean known, int hop) {
        writePeer(shortId, known, hop, false);
    }

    private void writePeer(int shortId, boolean known, int hop, boolean isKernelOnly) {
        programmed.write(shortId, known, hop, isKernelOnly);
        held.set(shortId, isKernelOnly && held.get(shortId));
    }

    private void write(NeighbourEntry neighbour) {
        indexes.write(neighbour, programmed.isPlain(neighbour.index));
    }

    /**
     * Returns a free index. It inherits the plain kernel path from an earlier entry with this
     * address, so that a restart loses no frames.
     */
    private int freeIndex(InetAddress ip) {
        boolean isPlain = programmed.plainHops().anyMatch(index -> addresses.at(index).equals(ip));
        int index = indexes.allocate();
        programmed.setPlain(index, isPlain);
        return index;
    }

    public ForwardingSnapshot snapshot() {
        return snapshot;
    }

    public MapCounters counters() {
        return counters;
    }

    public OverlayTraffic trafficOf(int shortId) {
        return counters.traffic(shortId);
    }

    public Optional<FrameCounts> countsOf(long peer) {
        int shortId = shortIdOf(peer);
        return entryOf(peer)
                .filter(_ -> shortId != ForwardingSnapshot.NO_SHORT_ID)
                .map(neighbour -> counters.frames(neighbour.index, shortId));
    }

    @Override
    public void close() {
        counters.close();
        arena.close();
    }
}
