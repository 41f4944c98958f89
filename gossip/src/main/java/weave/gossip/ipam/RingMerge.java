package weave.gossip.ipam;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import weave.core.peer.PeerName;

/**
 * Merges another peer's ring into ours: of each token, the entry with the higher version counts. An
 * entry that would take addresses from us that are in use here is left out and reported as a
 * dispute; the rest is merged all the same (docs/protocol/ipam.md has the table).
 */
final class RingMerge {
    /**
     * The highest version that is believed. A higher one is no count of changes any more, and there
     * must be room to go on.
     */
    private static final long VERSION_MAX = 0xFFFF_0000L;

    private final Ring ours;
    private final Ring theirs;
    private final Predicate<AddressRange> inUse;
    private final List<RingEntry> merged;
    private final List<Dispute> disputes = new ArrayList<>();

    /** The owner of the entry merged last if it was one of ours; nobody if it was one of theirs. */
    private PeerName previous = PeerName.NONE;

    private boolean updated;

    /** Why a ring cannot be merged at all. */
    enum Refusal {
        NONE,
        INCONSISTENT,
        OTHER_SEEDS,
        OTHER_RANGE
    }

    /**
     * The result of a merge.
     *
     * @param ring our ring with the better entries of theirs
     * @param updated whether there were any
     */
    record Result(Ring ring, boolean updated, List<Dispute> disputes, Refusal refusal) {
        Result {
            disputes = List.copyOf(disputes);
        }
    }

    private RingMerge(Ring ours, Ring theirs, Predicate<AddressRange> inUse) {
        this.ours = ours;
        this.theirs = theirs;
        this.inUse = inUse;
        this.merged = new ArrayList<>(theirs.entries().size());
    }

    /**
     * Merges another ring into ours. An entry behind our last one is a dispute only if it would
     * take an address in use. Weave Net always disputes it, which strands a peer whose state file
     * was rolled back.
     *
     * @param theirs untrusted
     * @param inUse whether any of these addresses, which are ours so far, is in use
     */
    static Result merge(Ring ours, Ring theirs, Predicate<AddressRange> inUse) {
        Refusal refusal = refusal(ours, theirs);
        if (refusal != Refusal.NONE) {
            return new Result(ours, false, List.of(), refusal);
        }
        return new RingMerge(ours, theirs, inUse).walk();
    }

    /** Whether two rings were divided separately, so that each gives away the other's ranges. */
    static boolean isUnrelated(Ring ours, Ring theirs) {
        return !theirs.universe().equals(ours.universe()) || haveOtherSeeds(ours, theirs);
    }

    private static boolean haveOtherSeeds(Ring ours, Ring theirs) {
        return !ours.seeds().isEmpty()
                && !theirs.seeds().isEmpty()
                && !ours.seeds().equals(theirs.seeds());
    }

    private static Refusal refusal(Ring ours, Ring theirs) {
        if (!theirs.universe().equals(ours.universe())) {
            return Refusal.OTHER_RANGE;
        }
        if (!isSane(theirs)) {
            return Refusal.INCONSISTENT;
        }
        return haveOtherSeeds(ours, theirs) ? Refusal.OTHER_SEEDS : Refusal.NONE;
    }

    private static boolean isSane(Ring ring) {
        boolean sane =
                ring.entries().stream()
                        .allMatch(entry ->
                                entry.version() <= VERSION_MAX
                                        && !entry.peer().equals(PeerName.NONE));
        return sane && ring.isConsistent();
    }

    private Result walk() {
        int mine = 0;
        int other = 0;
        while (mine < ours.entries().size() && other < theirs.entries().size()) {
            RingEntry m = ours.entries().get(mine);
            RingEntry t = theirs.entries().get(other);
            if (m.token() < t.token()) {
                keep(m);
                mine++;
            } else if (m.token() > t.token()) {
                insert(t, m.token());
                other++;
            } else {
                both(m, t, ours.nextToken(mine));
                mine++;
                other++;
            }
        }
        ours.entries().subList(mine, ours.entries().size()).forEach(this::keep);
        for (RingEntry t : theirs.entries().subList(other, theirs.entries().size())) {
            append(t);
        }
        return result();
    }

    private void both(RingEntry m, RingEntry t, long nextToken) {
        boolean isMine = m.peer().equals(ours.self());
        if (m.version() > t.version() || m.version() == t.version() && m.peer().equals(t.peer())) {
            keep(m);
        } else if (m.version() == t.version()) {
            if (isMine && isAnyInUse(m.token(), nextToken)) {
                dispute(t, m.token(), nextToken);
                keep(m);
            } else if (m.free() >= t.free()) {
                keep(m);
            } else {
                take(t);
            }
        } else if (isMine && t.peer().equals(m.peer())) {
            // They know a later version of our own entry, from before we forgot it. {@code
            // previous} stays as it was, as in Weave Net.
            merged.add(m.withVersion(t.version() + 1));
        } else if (isMine && isAnyInUse(m.token(), nextToken)) {
            dispute(t, m.token(), nextToken);
            keep(m);
        } else {
            take(t);
        }
    }

    /** Takes an entry for a token that only they have, before our next token {@code end}. */
    private void insert(RingEntry t, long end) {
        if (wouldTakeFromUs(t) && isAnyInUse(t.token(), end)) {
            dispute(t, t.token(), end);
        } else {
            take(t);
        }
    }

    /** Takes an entry for a token that only they have, behind all of ours. */
    private void append(RingEntry t) {
        if (wouldTakeFromUs(t)) {
            long end = ours.entries().getFirst().token();
            if (isAnyInUse(t.token(), end)) {
                dispute(t, t.token(), end);
                return;
            }
        }
        take(t);
    }

    private boolean wouldTakeFromUs(RingEntry t) {
        return previous.equals(ours.self()) && !t.peer().equals(ours.self());
    }

    private boolean isAnyInUse(long from, long to) {
        return ours.between(from, to).stream().anyMatch(inUse);
    }

    private void dispute(RingEntry t, long from, long to) {
        ours.between(from, to).forEach(range -> disputes.add(new Dispute(t.peer(), range)));
    }

    private void keep(RingEntry m) {
        merged.add(m);
        previous = m.peer();
    }

    private void take(RingEntry t) {
        merged.add(t);
        previous = PeerName.NONE;
        updated = true;
    }

    private Result result() {
        Ring uncapped = ours.with(merged);
        List<RingEntry> capped = new ArrayList<>(merged);
        for (int i = 0; i < capped.size(); i++) {
            RingEntry entry = capped.get(i);
            if (entry.peer().equals(ours.self()) && entry.free() > uncapped.sizeAt(i)) {
                capped.set(i, entry.withFree(uncapped.sizeAt(i)));
            }
        }
        List<PeerName> seeds = ours.seeds().isEmpty() ? theirs.seeds() : ours.seeds();
        Ring ring = new Ring(ours.universe(), ours.self(), capped, seeds);
        if (!ring.isConsistent()) {
            return new Result(ours, false, disputes, Refusal.INCONSISTENT);
        }
        return new Result(ring, updated, disputes, Refusal.NONE);
    }
}
