package weave.gossip.ipam;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import weave.core.peer.PeerName;

/**
 * All that address management knows: ring, space, claims, election, nicknames and conflicts. This
 * class keeps them in step with each other, and marks in the journal every change that is to
 * survive a restart.
 */
final class Estate {
    /** The most nicknames that are kept, more than any mesh has peers. */
    private static final int NICKNAMES_MAX = 8192;

    private final IpamMesh mesh;
    private final MemberView members;
    private final Space space = new Space();
    private final Claims claims = new Claims();
    private final LocalUses uses = new LocalUses(claims);
    private final UsageTable others = new UsageTable();
    private final ExcludedAddresses excluded = new ExcludedAddresses(this);
    private final Conflicts conflicts = new Conflicts();
    private final LostReservations lostReservations = new LostReservations();
    private final Map<PeerName, String> nicknames = new LinkedHashMap<>();
    private final RingIndex index = new RingIndex();
    private final Journal journal;
    private final PaxosNode voter;
    private final AllocationGate gate;

    /** Other threads read the range. */
    private volatile IpamConfig config;

    private Paxos paxos;
    private Ring ring;
    private Recovery recovery;
    private UsageRecord published;
    private UnaryOperator<String> names = UnaryOperator.identity();
    private boolean isElector;
    private boolean isPruningDue;
    private long rankChanges;
    private Restrictions restrictions;
    private long restrictionsVersion;

    Estate(IpamConfig config, IpamMesh mesh, IpamStore store, SavedIpam saved) {
        this.config = config;
        this.mesh = mesh;
        this.members = new MemberView(mesh);
        this.gate = new AllocationGate(mesh);
        replaceRing(saved.ring());
        this.voter = saved.voter();
        this.recovery = saved.recovery();
        this.isElector = config.init().mode() != IpamInit.Mode.OBSERVER;
        this.paxos = new Paxos(voter, isElector);
        this.journal = new Journal(store, saved, this::toSave);
        nicknames.put(config.name(), config.nickname());
        paxos.restore(saved.election());
        claims.replaceAll(saved.holdings());
        spaceFollowsRing();
    }

    /** Takes the host's interfaces into account; called before anything else. */
    void begin(HostInventory inventory) {
        uses.begin(inventory);
        spaceFollowsRing();
        boolean hasUnknownAddresses =
                inventory.addresses().values().stream()
                        .flatMap(List::stream)
                        .anyMatch(cidr -> universe().contains(cidr.number()));
        // A state file that was deleted or rolled back before a reboot leaves no other trace.
        boolean hasOtherMembers = members.live().anyMatch(it -> !it.name().equals(self()));
        if (ring.isEmpty() && (inventory.isStateLost() || hasUnknownAddresses || hasOtherMembers)) {
            recovery(new Recovery(true, List.of(), recovery.isJoining(), List.of()));
        }
        if (inventory.isStateLost()) {
            lostReservations.suspect(config.universe());
        }
    }

    PeerName self() {
        return config.name();
    }

    IpamConfig config() {
        return config;
    }

    IpamMesh mesh() {
        return mesh;
    }

    MemberView members() {
        return members;
    }

    AddressRange universe() {
        return config.universe().range();
    }

    Ring ring() {
        return ring;
    }

    /** The peers that own a part of the ring; a live view. */
    Set<PeerName> owners() {
        return index.owners();
    }

    /** Our ranges in the ring. */
    List<AddressRange> owned() {
        return ring.rangesAt(index.ownIndexes());
    }

    Space space() {
        return space;
    }

    /** All addresses in use here. They are changed only through this class. */
    Claims claims() {
        return claims;
    }

    /** The addresses in use here. Unfiled ones are added and removed only through this class. */
    LocalUses uses() {
        return uses;
    }

    UsageTable others() {
        return others;
    }

    ExcludedAddresses excluded() {
        return excluded;
    }

    LostReservations lostReservations() {
        return lostReservations;
    }

    /** Our record as it was last published; {@code null} before that. */
    UsageRecord published() {
        return published;
    }

    void published(UsageRecord record) {
        rankChanges += published == null || published.rank() != record.rank() ? 1 : 0;
        published = record;
    }

    /** Which addresses may be allocated now. */
    Restrictions restrictions() {
        long version =
                rankChanges
                        + gate.version()
                        + journal.version()
                        + uses.version()
                        + others.version()
                        + conflicts.version();
        if (restrictions == null || version != restrictionsVersion) {
            restrictions = new Restrictions(this, published);
            restrictionsVersion = version;
        }
        return restrictions;
    }

    Recovery recovery() {
        return recovery;
    }

    void recovery(Recovery changed) {
        if (!changed.equals(recovery)) {
            recovery = changed;
            journal.changed();
        }
    }

    Paxos paxos() {
        return paxos;
    }

    Journal journal() {
        return journal;
    }

    Conflicts conflicts() {
        return conflicts;
    }

    /** The nicknames by peer; a live view. */
    Map<PeerName, String> nicknames() {
        return nicknames;
    }

    AllocationGate gate() {
        return gate;
    }

    /** A peer as pages and logs show it, {@code name(nickname)}. */
    String display(PeerName peer) {
        return nicknames.containsKey(peer)
                ? peer + "(" + nicknames.get(peer) + ")"
                : others.of(peer).map(UsageRecord::display).orElse(peer + "()");
    }

    /** Sets the function that turns an ident into the name by which people know its container. */
    void names(UnaryOperator<String> value) {
        names = value;
    }

    /** A holder of an address as messages show it. */
    String describe(String holder) {
        return holder.equals(HostInventory.HOST) ? "the bridge" : names.apply(holder);
    }

    /** The other peers that own a part of the ring or have published a record. */
    Set<PeerName> knownPeers() {
        Set<PeerName> known = ring.owners();
        others.all().forEach(record -> known.add(record.origin()));
        known.remove(self());
        return known;
    }

    /** Whether this member has no ring, and may create one only if no other member has any. */
    boolean needsAllMembers() {
        return ring.isEmpty()
                && members.isMember()
                && (members.hasJoined() || recovery.mustHearAll());
    }

    /** Whether this member waits for the network's ring, or to hear that there is none. */
    boolean awaitsMembers() {
        return needsAllMembers() && !gate.hasHeardMembers();
    }

    /** Takes another ring; our space follows it. */
    void ring(Ring changed) {
        if (!changed.equals(ring)) {
            List<AddressRange> before = owned();
            boolean isRemembered =
                    ring.isEmpty()
                            && changed.entries().stream()
                                    .anyMatch(
                                            one -> one.peer().equals(self()) && one.version() > 0);
            Set<PeerName> departed = replaceRing(changed);
            if (isRemembered || !departed.isEmpty()) {
                quarantineInherited(before, departed);
            }
            departed.stream().filter(peer -> !mesh.isReachable(peer)).forEach(others::remove);
            journal.changed();
            spaceFollowsRing();
        }
    }

    /** The previous holders of our new addresses may still be in an unattended peer's policies. */
    private void quarantineInherited(List<AddressRange> ownedBefore, Set<PeerName> departed) {
        AddressSet inherited = AddressSet.of(owned());
        ownedBefore.forEach(inherited::remove);
        mesh.inheritanceQuarantine().freed(inherited.ranges());
        departed.stream()
                .flatMap(peer -> others.of(peer).stream())
                .forEach(record -> mesh.quarantine().freed(record.addresses()));
    }

    /** Returns the peers that no longer own anything. */
    private Set<PeerName> replaceRing(Ring changed) {
        ring = changed;
        return index.follow(changed);
    }

    /** Writes into the ring how many of our addresses are free. */
    void reportFree() {
        Ring reported = ring.reportFree(index.ownIndexes(), space::freeCount);
        if (!reported.equals(ring)) {
            replaceRing(reported);
            journal.changed();
        }
    }

    /** Starts anew with another range. The claims stay. */
    void changeRange(IpamConfig changed) {
        boolean hadPeers = !knownPeers().isEmpty();
        config = changed;
        replaceRing(Ring.empty(universe(), self()));
        recovery = new Recovery(hadPeers, List.of());
        gate.mayVote(!hadPeers);
        gate.hasHeardMembers(false);
        conflicts.clear();
        forgetElection();
        spaceFollowsRing();
        journal.changed();
    }

    /** Addresses of the universe that are claimed or in use here, whoever owns them in the ring. */
    List<AddressRange> addressesInUse() {
        AddressSet used = new AddressSet();
        taken().filter(universe()::contains).forEach(address -> used.add(AddressRange.of(address)));
        excluded.local().stream()
                .filter(address -> !ring.owner(address).equals(self()))
                .filter(address -> !uses.active().containsKey(address))
                .forEach(address -> used.remove(AddressRange.of(address)));
        return used.ranges();
    }

    /** Whether any address of a range is in use here or not ours. Dormant claims do not count. */
    boolean isAnyInUse(AddressRange range) {
        return space.isAnyInUse(range)
                && (!AddressSet.of(owned()).containsAll(range)
                        || !uses.active().subMap(range.start(), range.end()).isEmpty());
    }

    /** Gives the lowest free address to an ident, quarantined ones last; empty if there is none. */
    OptionalLong allocate(String ident, Cidr subnet, boolean isContainer) {
        withholdFrom(self());
        OptionalLong address =
                gate.isClosed() ? OptionalLong.empty() : space.allocate(subnet.hosts());
        if (address.isPresent()) {
            claims.add(ident, new Cidr(address.getAsLong(), subnet.prefixLength()), isContainer);
            journal.changed();
        }
        return address;
    }

    /** Keeps the addresses that a peer must not get out of the next allocation or grant. */
    void withholdFrom(PeerName recipient) {
        space.withhold(
                restrictions().withheldFrom(recipient),
                mesh.inheritanceQuarantine().addresses(),
                mesh.quarantine().addresses());
    }

    /** Notes down that an ident has an address; in our space it must have been free. */
    void own(String ident, Cidr cidr, boolean isContainer) {
        space.claim(cidr.number());
        claims.add(ident, cidr, isContainer);
        journal.changed();
    }

    /** Files an address that is on an interface under an ident, whoever else has it. */
    void adopt(String ident, Cidr cidr, boolean isContainer) {
        boolean isNew = claims.of(ident, AddressRange.of(cidr.number())).isEmpty();
        if (isNew) {
            own(ident, cidr, isContainer);
        }
        if (isNew || uses.wake(ident, cidr.number())) {
            uses.filed(ident, cidr.number());
        } else {
            uses.removeUnfiled(ident, cidr.number());
        }
    }

    /** Notes that an address is configured although no claim for it is granted. */
    void addUnfiled(String holder, Cidr cidr) {
        uses.addUnfiled(holder, cidr);
        space.claim(cidr.number());
    }

    /** Takes all addresses of an ident back. */
    List<Cidr> releaseAll(String ident) {
        List<Cidr> released = claims.removeAll(ident);
        released.forEach(cidr -> uses.wake(ident, cidr.number()));
        if (!released.isEmpty()) {
            journal.changed();
        }
        if (uses.removeUnfiled(ident) || !released.isEmpty()) {
            spaceFollowsRing();
        }
        return released;
    }

    /** Takes one address of an ident back; returns whether the ident had a claim to it. */
    boolean release(String ident, long address) {
        boolean had = claims.remove(ident, address).isPresent();
        if (had) {
            uses.wake(ident, address);
            journal.changed();
        }
        if (uses.removeUnfiled(ident, address) || had) {
            spaceFollowsRing();
        }
        return had;
    }

    /** Notes that a container has ended: its claims stay, but its addresses are not in use. */
    void suspend(String ident) {
        uses.suspend(ident);
        if (uses.removeUnfiled(ident)) {
            spaceFollowsRing();
        }
    }

    /** Files an address that is in use under another ident; at no moment is it free. */
    void handOver(String from, String to, long address) {
        if (claims.handOver(from, to, address)) {
            if (uses.wake(from, address)) {
                uses.filed(to, address);
            }
            journal.changed();
        }
    }

    /** Makes another peer the owner of all our addresses. */
    void leave(PeerName heir) {
        replaceRing(ring.transfer(self(), heir));
        space.clear();
        journal.changed();
    }

    /** Forgets what was said in the vote, because it is over or starts anew. */
    void forgetElection() {
        int quorum = paxos.quorum();
        if (!paxos.known().isEmpty() || quorum != 0) {
            paxos = new Paxos(voter, isElector);
            journal.changed();
        }
    }

    /** Makes an observer vote. */
    void becomeElector() {
        isElector = true;
        paxos = new Paxos(voter, true);
    }

    void learnNicknames(Map<PeerName, String> theirs) {
        theirs.forEach((peer, nickname) -> {
            if (nicknames.containsKey(peer) || nicknames.size() < NICKNAMES_MAX) {
                nicknames.put(peer, nickname);
            }
        });
    }

    /** Requests work from the next {@link #pruneNicknames}. */
    void nicknamesMayBeStale() {
        isPruningDue = true;
    }

    /** Forgets nicknames of peers that are neither in the ring nor in the mesh. */
    void pruneNicknames() {
        if (!isPruningDue) {
            return;
        }
        isPruningDue = false;
        Set<PeerName> owners = owners();
        nicknames
                .keySet()
                .removeIf(peer ->
                        !peer.equals(self()) && !owners.contains(peer) && !mesh.isReachable(peer));
    }

    /** Takes for free what belongs to us in the ring and nobody here has. */
    private void spaceFollowsRing() {
        AddressSet freed = AddressSet.of(space.used());
        space.clear();
        space.add(gate.hasLeft() ? List.of() : owned());
        taken().forEach(space::claim);
        space.used().forEach(freed::remove);
        if (freed.size() > 0) {
            mesh.quarantine().freed(freed.ranges());
        }
    }

    /** The addresses that are claimed or in use here. */
    private LongStream taken() {
        return Stream.concat(
                        claims.all().values().stream().map(Claims.Holding::cidrs),
                        uses.unfiled().values().stream())
                .flatMap(List::stream)
                .mapToLong(Cidr::number);
    }

    private SavedIpam toSave() {
        return new SavedIpam(
                ring,
                claims.all(),
                voter,
                paxos.known(),
                recovery,
                Optional.of(config.defaultSubnet()));
    }
}
