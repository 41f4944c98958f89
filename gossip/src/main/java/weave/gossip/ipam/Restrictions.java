package weave.gossip.ipam;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.peer.PeerName;

/**
 * Works out which of the ranges that the ring gives to this peer are safe to allocate from, and
 * which addresses in them other peers use. A snapshot: {@link Estate} replaces it after a change.
 */
final class Restrictions {
    private final Estate estate;
    private final AddressSet owned = new AddressSet();
    private final AddressSet usable = new AddressSet();
    private final List<UsageRecord> overlapping;

    /** The parts of our ranges that are held back because of each peer. */
    private final Map<PeerName, AddressSet> contested = new LinkedHashMap<>();

    /**
     * @param published our record as the other peers have it; {@code null} before the first one
     */
    Restrictions(Estate estate, UsageRecord published) {
        this.estate = estate;
        estate.owned().forEach(owned::add);
        AddressSet focus = AddressSet.of(owned.ranges());
        estate.uses().addresses().forEach(focus::add);
        overlapping = estate.others().overlapping(focus);
        for (Conflict conflict : estate.conflicts().all()) {
            contestBy(conflict);
        }
        for (UsageRecord other : overlapping) {
            if (estate.others().allocates(other.origin())) {
                contestBy(other, published);
            }
        }
        owned.ranges().forEach(usable::add);
        contested.values().forEach(usable::removeAll);
        estate.recovery().unverified().forEach(usable::remove);
        YieldedRanges.inForce(estate).forEach(one -> one.ranges().forEach(usable::remove));
    }

    boolean owns(long address) {
        return owned.contains(address);
    }

    /** The ranges to allocate from. */
    AddressSet usable() {
        return usable;
    }

    Map<PeerName, AddressSet> contested() {
        return contested;
    }

    /** The records of peers whose ranges or addresses overlap ours. */
    List<UsageRecord> overlapping() {
        return overlapping;
    }

    /** Why an address may not be put to a new use here, whatever the ring says. */
    Optional<String> objection(Cidr cidr) {
        Optional<UsageRecord> user = estate.others().userOf(cidr.number());
        if (user.isPresent()) {
            String remedy =
                    estate.mesh().isReachable(user.get().origin())
                            ? ""
                            : ", which is unreachable: run weave rmpeer if it was removed"
                                    + " permanently";
            return Optional.of(
                    "address " + cidr + " is in use on " + user.get().display() + remedy);
        }
        return owns(cidr.number()) && !usable.contains(cidr.number())
                ? Optional.of("address " + cidr + " is held back: see weave check for the reason")
                : Optional.empty();
    }

    /** Whether the holder of a dormant claim may use its address again. */
    boolean mayWake(Cidr cidr) {
        return (owns(cidr.number()) || !estate.universe().contains(cidr.number()))
                && !estate.uses().active().containsKey(cidr.number())
                && estate.excluded().excluder(cidr.number()).isEmpty()
                && objection(cidr).isEmpty();
    }

    /**
     * The addresses of our ranges that a peer must not get.
     *
     * @param recipient this peer, or one that has asked for space: its own uses do not count
     */
    List<AddressRange> withheldFrom(PeerName recipient) {
        AddressSet withheld = AddressSet.of(owned.ranges());
        withheld.removeAll(usable);
        for (UsageRecord other : overlapping) {
            other.excluded().forEach(address -> withheld.add(AddressRange.of(address)));
            if (!other.origin().equals(recipient)) {
                other.addresses().forEach(withheld::add);
            }
        }
        return withheld.ranges();
    }

    /**
     * A ring that cannot be merged disputes everything that it gives to peers without a record:
     * those would not hold anything back for us.
     */
    private void contestBy(Conflict conflict) {
        conflict.disputes().forEach(dispute -> contest(conflict.teller(), dispute.range()));
        Ring theirs = estate.conflicts().ringOf(conflict.teller()).orElseThrow();
        if (!RingMerge.isUnrelated(estate.ring(), theirs)) {
            return;
        }
        for (int i = 0; i < theirs.entries().size(); i++) {
            RingEntry entry = theirs.entries().get(i);
            PeerName owner = entry.peer();
            if (!owner.equals(estate.self()) && estate.others().of(owner).isEmpty()) {
                theirs.between(entry.token(), theirs.nextToken(i))
                        .forEach(range -> contest(conflict.teller(), range));
            }
        }
    }

    /** The peer that published a range first keeps it; if both have, the higher rank does. */
    private void contestBy(UsageRecord other, UsageRecord published) {
        AddressSet theirs = AddressSet.of(other.ranges());
        if (published != null && !other.outranks(published.origin(), published.rank())) {
            published.ranges().forEach(theirs::remove);
        }
        theirs.ranges().forEach(range -> contest(other.origin(), range));
    }

    private void contest(PeerName peer, AddressRange range) {
        for (AddressRange ours : owned.ranges(range)) {
            contested.computeIfAbsent(peer, _ -> new AddressSet()).add(ours);
        }
    }
}
