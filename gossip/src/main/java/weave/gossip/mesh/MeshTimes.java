package weave.gossip.mesh;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import weave.core.peer.PeerName;
import weave.gossip.topology.Mixing;

/**
 * Every interval of the mesh protocol, in nanoseconds.
 *
 * @param timeScale divides them, as in {@link MeshConfig}
 */
record MeshTimes(int timeScale) {
    /** How long sending and receiving the header may take. */
    long headerDeadline() {
        return scaled(SECONDS.toNanos(10));
    }

    long heartbeatInterval() {
        return scaled(SECONDS.toNanos(30));
    }

    /** How long to wait for a message: two heartbeats. */
    long readTimeout() {
        return 2 * heartbeatInterval();
    }

    long gossipInterval() {
        return scaled(SECONDS.toNanos(30));
    }

    /** How long changes of our own record are gathered into one update. */
    long topologyDelay() {
        return scaled(SECONDS.toNanos(1));
    }

    /** How long new certificates and tokens are gathered into one announcement. */
    long recordsDelay() {
        return scaled(MILLISECONDS.toNanos(200));
    }

    /** How long to wait for a whole record that was asked for. */
    long askAgain() {
        return scaled(SECONDS.toNanos(1));
    }

    /**
     * How long relayed gossip and requests are batched during a burst: 20 to 50 ms. It depends on
     * the peer, so that a mesh does not send all its batches at the same moment.
     */
    long batchInterval(PeerName self) {
        long spread = Math.floorMod(Mixing.mix(0, self.value()), MILLISECONDS.toNanos(30));
        return scaled(MILLISECONDS.toNanos(20) + spread);
    }

    long collectionDelay() {
        return scaled(SECONDS.toNanos(1));
    }

    long routesDelay() {
        return scaled(MILLISECONDS.toNanos(100));
    }

    /** How long news of other peers is gathered before targets are looked at again. */
    long targetsDelay() {
        return scaled(MILLISECONDS.toNanos(50));
    }

    long retryFirst() {
        return scaled(SECONDS.toNanos(2));
    }

    long retryMax() {
        return scaled(MINUTES.toNanos(6));
    }

    /**
     * The retry interval for a direct peer whose connection ended {@code absentNanos} ago: short
     * for ten minutes, and then in proportion.
     */
    long retryLost(long absentNanos) {
        return Math.clamp(absentNanos / 400, scaled(MILLISECONDS.toNanos(1_500)), retryMax());
    }

    /** For how long after a connection's end dials have {@link #promptDialTimeout}. */
    long promptDialPeriod() {
        return scaled(MINUTES.toNanos(10));
    }

    /** Ends a dial before the kernel's intervals between SYNs grow long. */
    long promptDialTimeout() {
        return SECONDS.toNanos(2);
    }

    /** With a longer interval between TCP's retransmissions, a new connection is quicker. */
    long stalledRetransmission() {
        return SECONDS.toNanos(4);
    }

    /** A connection that lasted this long is dialled again at once. */
    long retryReset() {
        return scaled(MINUTES.toNanos(1));
    }

    /** An address that was looked up this long ago is good for a try. */
    long lookUpFresh() {
        return scaled(SECONDS.toNanos(1));
    }

    /** How long to wait before a name is looked up again that was nowhere. */
    long lookUpAgain() {
        return scaled(SECONDS.toNanos(10));
    }

    /** How often the names of peers are looked up that cannot be reached. */
    long lookUpInterval() {
        return scaled(SECONDS.toNanos(30));
    }

    /** In the long run, one connection is accepted in this time. */
    long acceptInterval() {
        return scaled(MILLISECONDS.toNanos(50));
    }

    /** How long an earlier incarnation may be silent before it counts as gone. */
    long challengeTimeout() {
        return scaled(SECONDS.toNanos(5));
    }

    /** A TCP acknowledgement of this age shows that the socket at the other end exists. */
    long acknowledgement() {
        return scaled(SECONDS.toNanos(1));
    }

    /** A silent neighbour whose TCP acknowledgement is no older is stalled, and not cut off. */
    long stalledNeighbour() {
        return MILLISECONDS.toNanos(1_500);
    }

    /** How long a connection that may be dead has for a TCP acknowledgement. */
    long suspectConnection() {
        return SECONDS.toNanos(2);
    }

    /** The same after a change of this host's addresses or routes, besides two round trips. */
    long changedPath() {
        return SECONDS.toNanos(1);
    }

    /** The wait after an attempt to replace a connection, counted from 0. */
    long redial(int attempt) {
        return Math.min(MILLISECONDS.toNanos(500) << (attempt / 2), MINUTES.toNanos(6));
    }

    /** How long readiness waits for the first contact, which would expose a clone. */
    long firstContact() {
        return SECONDS.toNanos(1);
    }

    /** The least time between two challenges by gossip. */
    long contestInterval() {
        return scaled(SECONDS.toNanos(1));
    }

    /** The limit of the retry interval after a duplicate name. */
    long cloneRetryMax() {
        return scaled(SECONDS.toNanos(8));
    }

    /** How long another host is reported as a clone after it was last seen. */
    long cloneMemory() {
        return scaled(MINUTES.toNanos(1));
    }

    /**
     * How long a peer that has handed over stays known without a connection. Its successor has 40 s
     * to start, and the predecessor resumes after that.
     */
    long successorStartTimeout() {
        return scaled(MINUTES.toNanos(1));
    }

    /**
     * How long after a successor has begun to connect its connections are expedited, and its
     * neighbours still hold its record.
     */
    long rejoinPeriod() {
        return scaled(SECONDS.toNanos(10));
    }

    /** How long after a successor has connected updates and routes wait only briefly. */
    long expeditedPeriod() {
        return scaled(SECONDS.toNanos(2));
    }

    /** Replaces {@link #topologyDelay} and {@link #routesDelay} in that period. */
    long expeditedDelay() {
        return scaled(MILLISECONDS.toNanos(2));
    }

    /** The interval of the first challenges and overlay heartbeats on a successor's connection. */
    long expeditedRetry() {
        return scaled(MILLISECONDS.toNanos(10));
    }

    private long scaled(long nanos) {
        return Math.max(1, nanos / timeScale);
    }
}
