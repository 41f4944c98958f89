package weave.core.control;

import java.util.BitSet;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Where frames go, as of one moment: the routes over established and symmetric connections.
 * Immutable once built; read by the agents without locks. Peer names are 48-bit numbers.
 */
public final class ForwardingSnapshot {
    /** Says that there is no such peer or no route. No peer has this name. */
    public static final long NONE = 0;

    /** Says that a peer has no short id. */
    public static final int NO_SHORT_ID = -1;

    private static final long UNKNOWN = -1;
    private static final long EXCLUDED = -2;
    private static final long[] NOBODY = {};

    private final long version;
    private final long self;
    private final Long2LongHashMap nextHops;
    private final Long2ObjectHashMap<long[]> broadcasts;
    private final Long2LongHashMap shortIds;
    private final Long2LongHashMap principals;
    private final BitSet revokedShortIds;

    private ForwardingSnapshot(Builder builder) {
        version = builder.version;
        self = builder.self;
        nextHops = builder.nextHops;
        broadcasts = builder.broadcasts;
        shortIds = builder.shortIds;
        principals = builder.principals;
        revokedShortIds = builder.revokedShortIds;
    }

    /** The snapshot of a router that knows no other peer. */
    public static ForwardingSnapshot alone(long self) {
        return new Builder(0, self).build();
    }

    /** A number that rises with every snapshot. */
    public long version() {
        return version;
    }

    /** Our own name. */
    public long self() {
        return self;
    }

    /** Whether {@code peer} is in the topology at all, reachable or not; ourselves included. */
    public boolean knows(long peer) {
        return peer == self || nextHops.containsKey(peer);
    }

    /** Whether {@code peer} is known and not {@link Builder#exclude excluded}. */
    public boolean admits(long peer) {
        return peer == self || nextHops.get(peer) >= NONE;
    }

    /** The neighbour that frames for {@code peer} go to; {@link #NONE} without a route. */
    public long nextHop(long peer) {
        long hop = nextHops.get(peer);
        return hop < NONE ? NONE : hop;
    }

    /**
     * The neighbours to which a frame flooded by {@code source} is passed on from here. Borrowed:
     * not to be modified.
     */
    public long[] broadcast(long source) {
        long[] neighbours = broadcasts.get(source);
        return neighbours == null ? NOBODY : neighbours;
    }

    /** The short id of a peer, 0 to 4095, or {@link #NO_SHORT_ID}. */
    public int shortId(long peer) {
        return (int) shortIds.get(peer);
    }

    /** The peer meant by a short id, or {@link #NONE}. */
    public long principal(int shortId) {
        long peer = principals.get(shortId);
        return peer == UNKNOWN ? NONE : peer;
    }

    /**
     * The short ids of revoked peers, whose entries a kernel datapath ends without a grace period.
     * Borrowed: not to be modified.
     */
    public BitSet revokedShortIds() {
        return revokedShortIds;
    }

    /** Builds one snapshot; used once. */
    public static final class Builder {
        private final long version;
        private final long self;
        private final Long2LongHashMap nextHops = new Long2LongHashMap(UNKNOWN);
        private final Long2ObjectHashMap<long[]> broadcasts = new Long2ObjectHashMap<>();
        private final Long2LongHashMap shortIds = new Long2LongHashMap(UNKNOWN);
        private final Long2LongHashMap principals = new Long2LongHashMap(UNKNOWN);
        private final BitSet revokedShortIds = new BitSet();

        public Builder(long version, long self) {
            this.version = version;
            this.self = self;
        }

        /** Adds a peer of the topology other than ourselves, with its next hop or {@link #NONE}. */
        public Builder route(long peer, long nextHop) {
            nextHops.put(peer, nextHop);
            return this;
        }

        /**
         * Sets the neighbours to which a frame flooded by {@code source} is passed on; takes the
         * array over.
         */
        public Builder broadcast(long source, long[] neighbours) {
            broadcasts.put(source, neighbours);
            return this;
        }

        /**
         * Adds a peer with a short id; we have one, too.
         *
         * @param principal whether the id means this peer; another one may hold the same id
         */
        public Builder shortId(long peer, int shortId, boolean principal) {
            shortIds.put(peer, shortId);
            if (principal) {
                principals.put(shortId, peer);
            }
            return this;
        }

        /**
         * Adds a peer whose frames are dropped, in both directions. Its MAC addresses stay known,
         * because frames to unknown ones are flooded, and a relay would pass them on to it.
         */
        public Builder exclude(long peer) {
            nextHops.put(peer, EXCLUDED);
            return this;
        }

        /** Adds the short id of a revoked peer. It has no principal. */
        public Builder revokeShortId(int shortId) {
            revokedShortIds.set(shortId);
            return this;
        }

        public ForwardingSnapshot build() {
            return new ForwardingSnapshot(this);
        }
    }
}
