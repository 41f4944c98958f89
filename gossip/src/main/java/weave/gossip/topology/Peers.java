package weave.gossip.topology;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.agrona.collections.Long2ObjectHashMap;
import weave.core.peer.PeerName;

/**
 * All that we know of who is in the mesh: one {@link Peer} per name, ourselves among them. Each
 * peer alone has authority over its record and raises its version with every change; everyone else
 * keeps the newest copy heard of (docs/protocol/topology.md).
 *
 * <p>A peer at the other end of one of our connections is held by {@link #acquire} until {@link
 * #release}, so that a collection does not take it away while the connection is being made.
 *
 * <p>A revoked peer is <i>excluded</i>, and so are the peers that only revoked ones lead to. They
 * count as removed. Their records stay for routes and topology gossip ({@link RevokedPeers}).
 */
public final class Peers {
    /**
     * The most peers in the database, far more than any mesh has. A larger mesh is an attack or a
     * fault, and is not followed.
     */
    public static final int COUNT_MAX = 4096;

    private static final long VERSION_MAX = -1; // unsigned

    private final NavigableMap<PeerName, Peer> byName = new TreeMap<>();

    /** The same peers, for lookups in constant time. */
    private final Long2ObjectHashMap<Peer> index = new Long2ObjectHashMap<>();

    private final ShortIds shortIds = new ShortIds();
    private final RandomGenerator random;
    private final Peer self;

    /** The graph of links as it was last asked for; {@code null} if peers have come or gone. */
    private LinkGraph links;

    /** The peers whose records have changed since then. */
    private final Set<Peer> updated = new HashSet<>();

    /** Whether our own record has a new version although our connections have not changed. */
    private boolean ourselvesChanged;

    /** {@code null} after a change. */
    private PeersDigest digest;

    private long revision;
    private Runnable otherIncarnation = () -> {};
    private final Restarts restarts = new Restarts();
    private final RevokedPeers revoked = new RevokedPeers(this);

    /** Makes a database that knows only us, without connections, at version 0. */
    public Peers(Introduction self, RandomGenerator random) {
        this(self.record(), random);
    }

    /** Makes a database that knows only us, at some version. */
    Peers(PeerRecord self, RandomGenerator random) {
        this.random = random;
        this.self = new Peer(self.name());
        this.self.addReference();
        insert(this.self, self);
    }

    public Peer self() {
        return self;
    }

    /**
     * Sets the listener for records of our name with another UID, which come from an earlier run or
     * from a clone. It is called during a merge and must not use the database.
     */
    public void onOtherIncarnation(Runnable listener) {
        otherIncarnation = listener;
    }

    /**
     * Adds a listener for peers that show a new UID, also after an absence. It is called during a
     * merge and must not use the database.
     */
    public void onRestart(Consumer<PeerName> listener) {
        restarts.listen(listener);
    }

    /** Replaces the revoked names; returns whether other recorded peers are excluded now. */
    public boolean revoke(Set<PeerName> names) {
        return revoked.replace(names);
    }

    public boolean isExcluded(PeerName name) {
        return revoked.isExcluded(name);
    }

    public Optional<Peer> find(PeerName name) {
        return isExcluded(name) ? Optional.empty() : findRecorded(name);
    }

    /** Finds excluded peers too. */
    public Optional<Peer> findRecorded(PeerName name) {
        return Optional.ofNullable(index.get(name.value()));
    }

    /** Every known peer, ascending by name. Valid until the next change. */
    public Collection<Peer> all() {
        Set<PeerName> excluded = exclusion().all();
        return excluded.isEmpty()
                ? recorded()
                : recorded().stream().filter(peer -> !excluded.contains(peer.name())).toList();
    }

    /** The same with the excluded peers; a live view. */
    public Collection<Peer> recorded() {
        return Collections.unmodifiableCollection(byName.values());
    }

    /** The number of known peers, ourselves included. */
    public int count() {
        return byName.size() - exclusion().all().size();
    }

    public ShortIds shortIds() {
        return shortIds;
    }

    /**
     * Holds the peer at the other end of a connection, creating its record at version 0 when it is
     * unknown. The record of a known peer stays as it is: gossip will bring its news.
     *
     * @param introduced neither ourselves nor nobody
     */
    public Acquired acquire(Introduction introduced) {
        Peer known = index.get(introduced.name().value());
        if (known != null) {
            known.addReference();
            return new Acquired(known, false, Effects.NONE);
        }
        Peer created = new Peer(introduced.name());
        created.addReference();
        insert(created, introduced.record());
        moveShortIdIfDemoted();
        return new Acquired(created, true, takeEffects());
    }

    /** Holds a peer only if it is known already. */
    public Optional<Peer> acquireKnown(PeerName name) {
        Optional<Peer> known = findRecorded(name);
        known.ifPresent(Peer::addReference);
        return known;
    }

    /** Undoes one {@link #acquire}; the record stays until the next collection. */
    public void release(Peer peer) {
        peer.dropReference();
    }

    /** Notes a new connection of ours, to a peer that is held. Raises our version. */
    public void connectionAdded(ConnectionRecord connection) {
        assert index.containsKey(connection.remote().value())
                : "not acquired: " + connection.remote();
        self.put(connection);
        changed(self);
    }

    /** Notes that our connection to {@code remote} carries frames now. Raises our version. */
    public void connectionEstablished(PeerName remote) {
        setEstablished(remote, true);
    }

    /** Notes that frames no longer pass our connection to {@code remote}. Raises our version. */
    public void connectionInterrupted(PeerName remote) {
        setEstablished(remote, false);
    }

    private void setEstablished(PeerName remote, boolean isEstablished) {
        ConnectionRecord connection = self.connection(remote).orElseThrow();
        self.put(
                new ConnectionRecord(
                        remote, connection.address(), connection.outbound(), isEstablished));
        changed(self);
    }

    /** Notes that our connection to {@code remote} is gone. Raises our version. */
    public void connectionRemoved(PeerName remote) {
        self.remove(remote);
        changed(self);
    }

    /**
     * Merges the records that another peer tells. On an exception the database is as it was before.
     *
     * @param update untrusted
     * @throws TopologyException if it would let the database grow beyond {@link #COUNT_MAX}
     */
    public UpdateResult applyUpdate(List<PeerRecord> update) throws TopologyException {
        List<PeerRecord> named =
                update.stream().filter(record -> !record.name().equals(PeerName.NONE)).toList();
        Set<PeerName> received = new HashSet<>();
        named.forEach(record -> received.add(record.name()));
        Set<PeerName> mentioned = unknownRemotes(named, received);
        long unknown = received.stream().filter(name -> !index.containsKey(name.value())).count();
        if (byName.size() + unknown + mentioned.size() > COUNT_MAX) {
            throw new TopologyException("more than " + COUNT_MAX + " peers");
        }
        Map<PeerName, Long> before = new HashMap<>();
        for (PeerRecord record : named) {
            long ours = versionOf(record.name());
            if (merge(record)) {
                before.putIfAbsent(record.name(), ours);
            }
        }
        mentioned.forEach(name -> put(new Peer(name)));
        moveShortIdIfDemoted();
        return new UpdateResult(received, before, mentioned, takeEffects());
    }

    /**
     * Merges a neighbour's news of newer versions, one by one. News of peers that we do not know
     * and that nobody mentions are ignored.
     *
     * @param news untrusted
     * @throws TopologyException if it would let the database grow beyond {@link #COUNT_MAX};
     *     nothing has changed then
     */
    public UpdateResult applyNews(List<PeerNews> news) throws TopologyException {
        refuseTooManyStrangers(news);
        Set<PeerName> received = new HashSet<>();
        Map<PeerName, Long> before = new HashMap<>();
        Set<PeerName> wanted = new HashSet<>();
        for (PeerNews item : news) {
            Peer known = index.get(item.name().value());
            received.add(item.name());
            if (known == self) {
                outlive(item.uid(), item.version());
            } else if (known != null && order(item.version(), item.uid(), known) > 0) {
                long ours = known.version();
                if (known.adopt(item)) {
                    changed(known);
                    before.putIfAbsent(item.name(), ours);
                    PeerNews.Delta delta = item.delta().orElseThrow();
                    moveShortId(known, delta.shortId(), delta.hasShortId());
                    addStrangers(item, wanted);
                } else {
                    wanted.add(item.name());
                }
            }
        }
        moveShortIdIfDemoted();
        return new UpdateResult(received, before, wanted, takeEffects());
    }

    /** Whether an update may change anything. Most are copies of one that is merged already. */
    public boolean isRelevant(PeerName name, long uid, long version) {
        Peer known = index.get(name.value());
        return known == null || known == self || order(version, uid, known) > 0;
    }

    /** A short summary of which records we have. */
    public PeersDigest digest() {
        if (digest == null) {
            digest = PeersDigest.of(byName.values());
        }
        return digest;
    }

    /** A number that grows whenever a record is added, changed or removed. */
    public long revision() {
        return revision;
    }

    Exclusion exclusion() {
        return revoked.exclusion();
    }

    /** The graph of links at this moment. */
    LinkGraph links() {
        if (links == null) {
            links = LinkGraph.of(byName.values());
        } else if (!updated.isEmpty()) {
            links = links.followedBy(updated);
        }
        updated.clear();
        return links;
    }

    /**
     * Removes what cannot be reached from us over anyone's connections and is not held. The result
     * lists an excluded peer once, when it is first found to be so.
     */
    public CollectionResult garbageCollect() {
        PeerName[] sorted = links().names();
        BitSet reached = links().reachableFrom(self.name());
        List<PeerRecord> removed = new ArrayList<>();
        for (int i = reached.nextClearBit(0); i < sorted.length; i = reached.nextClearBit(i + 1)) {
            Peer peer = index.get(sorted[i].value());
            if (!peer.isReferenced()) {
                byName.remove(peer.name());
                index.remove(peer.name().value());
                links = null;
                changed(peer);
                shortIds.remove(peer);
                removed.add(peer.record());
            }
        }
        if (!removed.isEmpty()) {
            moveShortIdIfDemoted();
        }
        return new CollectionResult(revoked.takeRemoved(removed), takeEffects());
    }

    /** All records that we know. */
    public List<PeerRecord> records() {
        return byName.values().stream().map(Peer::record).toList();
    }

    /** The current content of the records of {@code names}; names without a record are left out. */
    public List<PeerRecord> records(Collection<PeerName> names) {
        List<PeerRecord> records = new ArrayList<>(names.size());
        for (PeerName name : names) {
            Peer peer = index.get(name.value());
            if (peer != null) {
                records.add(peer.record());
            }
        }
        return records;
    }

    /** The peers that an update mentions as somebody's neighbours but nobody has told about. */
    private Set<PeerName> unknownRemotes(List<PeerRecord> update, Set<PeerName> received) {
        Set<PeerName> unknown = new HashSet<>();
        for (PeerRecord record : update) {
            for (ConnectionRecord connection : record.connections()) {
                PeerName remote = connection.remote();
                if (!index.containsKey(remote.value()) && !received.contains(remote)) {
                    unknown.add(remote);
                }
            }
        }
        unknown.remove(PeerName.NONE);
        return unknown;
    }

    /** Merges one record; returns whether it told something new. */
    private boolean merge(PeerRecord record) {
        Peer known = index.get(record.name().value());
        if (known == self) {
            outlive(record.uid(), record.version());
            return false;
        }
        if (known == null) {
            insert(new Peer(record.name()), record);
            return true;
        }
        if (!isNews(record, known)) {
            return false;
        }
        known.adopt(record);
        changed(known);
        moveShortId(known, record.shortId(), record.hasShortId());
        return true;
    }

    private void moveShortId(Peer peer, int shortId, boolean hasShortId) {
        if (shortId != peer.shortId() || hasShortId != peer.hasShortId()) {
            shortIds.remove(peer);
            peer.shortId(shortId, hasShortId);
            shortIds.add(peer);
        }
    }

    /**
     * Raises our version above that of an old record of ours. After a restart we begin at version 0
     * again, but the mesh may still believe the old record, and ignore ours until its version is
     * higher. Above the highest version there is none, so that one is ignored.
     */
    private void outlive(long uid, long version) {
        boolean isOlderSelf = uid != self.uid();
        boolean isAhead = Long.compareUnsigned(version, self.version()) >= 0;
        if (isOlderSelf && uid != 0) {
            otherIncarnation.run();
        }
        if (isOlderSelf && isAhead && version != VERSION_MAX) {
            raiseVersionAbove(version);
            ourselvesChanged = true;
        }
    }

    private static boolean isNews(PeerRecord record, Peer known) {
        int order = order(record.version(), record.uid(), known);
        return order > 0 || order == 0 && record.hasShortId() && !known.hasShortId();
    }

    /** Compares a record with a known one; positive if its version and incarnation are newer. */
    private static int order(long version, long uid, Peer known) {
        int order = Long.compareUnsigned(version, known.version());
        return order == 0 ? Long.compareUnsigned(uid, known.uid()) : order;
    }

    private long versionOf(PeerName name) {
        Peer known = index.get(name.value());
        return known == null ? 0 : known.version();
    }

    private void refuseTooManyStrangers(List<PeerNews> news) throws TopologyException {
        long puts = news.stream().mapToLong(item -> item.putConnections().size()).sum();
        if (byName.size() + puts <= COUNT_MAX) {
            return;
        }
        Set<PeerName> strangers = new HashSet<>();
        for (PeerNews item : news) {
            for (ConnectionRecord connection : item.putConnections()) {
                if (!index.containsKey(connection.remote().value())) {
                    strangers.add(connection.remote());
                }
            }
        }
        if (byName.size() + strangers.size() > COUNT_MAX) {
            throw new TopologyException("more than " + COUNT_MAX + " peers");
        }
    }

    private void addStrangers(PeerNews news, Set<PeerName> added) {
        for (ConnectionRecord connection : news.putConnections()) {
            PeerName remote = connection.remote();
            if (!remote.equals(PeerName.NONE) && !index.containsKey(remote.value())) {
                put(new Peer(remote));
                added.add(remote);
            }
        }
    }

    private void insert(Peer peer, PeerRecord content) {
        peer.adopt(content);
        peer.shortId(content.shortId(), content.hasShortId());
        put(peer);
        shortIds.add(peer);
    }

    private void put(Peer peer) {
        byName.put(peer.name(), peer);
        index.put(peer.name().value(), peer);
        links = null;
        changed(peer);
    }

    private void raiseVersionAbove(long version) {
        self.version(version + 1);
        changed(self);
    }

    private void changed(Peer peer) {
        if (links != null) {
            updated.add(peer);
        }
        digest = null;
        revision++;
        restarts.observe(peer);
    }

    /** Takes another short id if a peer with a lower name has ours, because that peer keeps it. */
    private void moveShortIdIfDemoted() {
        if (!self.hasShortId() || shortIds.isPrincipal(self)) {
            return;
        }
        OptionalInt free = shortIds.chooseFree(random);
        if (free.isEmpty()) {
            return;
        }
        shortIds.remove(self);
        self.shortId(free.getAsInt(), true);
        shortIds.add(self);
        raiseVersionAbove(self.version());
        ourselvesChanged = true;
    }

    private Effects takeEffects() {
        Effects effects = new Effects(ourselvesChanged, shortIds.takeInvalidated());
        ourselvesChanged = false;
        return effects;
    }
}
