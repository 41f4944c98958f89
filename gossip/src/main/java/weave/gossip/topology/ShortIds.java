package weave.gossip.topology;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import weave.core.peer.PeerName;

/**
 * Knows which peer is meant by a short id. Peers choose their short ids by themselves, so several
 * may hold the same one. Its principal is the holder with the lowest name, and only that peer is
 * meant.
 */
public final class ShortIds {
    /** How many short ids there are: they have 12 bits. */
    public static final int COUNT = 1 << 12;

    private static final int RANDOM_TRIES = 10;
    private static final long ODD = 0x9E37_79B9_7F4A_7C15L;
    private static final int BITS = 12;
    private static final Comparator<Peer> BY_NAME = Comparator.comparing(Peer::name);

    /**
     * The holders of each short id, the principal first. Empty lists are kept, so that it is
     * noticed when an id is used again.
     */
    private final Map<Integer, List<Peer>> holders = new HashMap<>();

    /** Whether some short id has changed its principal since {@link #takeInvalidated()}. */
    private boolean invalidated;

    /** The short ids with more than one holder. */
    private final BitSet shared = new BitSet();

    private long revision;

    ShortIds() {}

    /** A number that grows whenever a peer takes or gives up a short id. */
    public long revision() {
        return revision;
    }

    /**
     * The short id with which a peer begins if it had none before. It follows from the name, so
     * that most peers begin with different ones.
     */
    public static int preferredBy(PeerName name) {
        return (int) (name.value() * ODD >>> Long.SIZE - BITS);
    }

    /** The peer meant by {@code shortId}. */
    public Optional<PeerName> principal(int shortId) {
        List<Peer> peers = holders.get(shortId);
        return peers == null || peers.isEmpty()
                ? Optional.empty()
                : Optional.of(peers.getFirst().name());
    }

    /** Whether a peer of the database has a short id and is the one meant by it. */
    boolean isPrincipal(Peer peer) {
        return isIndexed(peer)
                && (!shared.get(peer.shortId()) || holders.get(peer.shortId()).getFirst() == peer);
    }

    void add(Peer peer) {
        revision++;
        if (!isIndexed(peer)) {
            return;
        }
        List<Peer> peers = holders.get(peer.shortId());
        if (peers == null) {
            peers = new ArrayList<>(1);
            holders.put(peer.shortId(), peers);
            peers.add(peer);
            return;
        }
        peers.add(peer);
        peers.sort(BY_NAME);
        shared.set(peer.shortId(), peers.size() > 1);
        invalidated |= peers.getFirst() == peer;
    }

    void remove(Peer peer) {
        revision++;
        if (!isIndexed(peer)) {
            return;
        }
        List<Peer> peers = holders.get(peer.shortId());
        boolean wasPrincipal = peers.getFirst() == peer;
        peers.remove(peer);
        shared.set(peer.shortId(), peers.size() > 1);
        invalidated |= wasPrincipal && !peers.isEmpty();
    }

    /** A short id that nobody holds; empty when all are taken. */
    OptionalInt chooseFree(RandomGenerator random) {
        for (int attempt = 0; attempt < RANDOM_TRIES; attempt++) {
            int candidate = random.nextInt(COUNT);
            if (isFree(candidate)) {
                return OptionalInt.of(candidate);
            }
        }
        int[] free = new int[COUNT];
        int count = 0;
        for (int candidate = 0; candidate < COUNT; candidate++) {
            if (isFree(candidate)) {
                free[count++] = candidate;
            }
        }
        return count == 0 ? OptionalInt.empty() : OptionalInt.of(free[random.nextInt(count)]);
    }

    boolean takeInvalidated() {
        boolean was = invalidated;
        invalidated = false;
        return was;
    }

    private boolean isFree(int shortId) {
        List<Peer> peers = holders.get(shortId);
        return peers == null || peers.isEmpty();
    }

    /**
     * Whether a peer has a valid short id. Another peer may tell a number out of range by mistake,
     * which then means nobody.
     */
    private static boolean isIndexed(Peer peer) {
        return peer.hasShortId() && peer.shortId() >= 0 && peer.shortId() < COUNT;
    }
}
