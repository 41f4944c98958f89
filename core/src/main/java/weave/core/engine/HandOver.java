package weave.core.engine;

import org.agrona.DirectBuffer;
import weave.core.control.ForwardingSnapshot;
import weave.core.udp.PeerQueues;
import weave.core.udp.SourceAddress;
import weave.linux.call.CallState;

/**
 * One agent's way to the agents of other queues. A lane has one encoder and one nonce counter, so
 * only one egress sends on it: that of the queue which the lane's name selects. Any other agent
 * with a frame for it hands that over. Next hops here may be such names.
 *
 * <p>A lane also has one decoder and one window of nonces. So where the kernel does not steer
 * datagrams to the right ingress, each ingress has a second {@code HandOver}, to the other
 * ingresses.
 */
final class HandOver {
    private final int queue;
    private final int queues;
    private final HandOverRing[] rings;
    private final Doorbell[] doorbells;
    private final CallState state;

    /** The queues that were given something in this duty cycle, one bit for each. */
    private int touched;

    /**
     * @param queue the agent's own
     * @param rings for each queue the one that leads there; {@code null} where it would lead back
     *     to the agent itself
     * @param doorbells for each queue that of the agent to which the ring leads
     * @param state the agent's
     */
    HandOver(int queue, HandOverRing[] rings, Doorbell[] doorbells, CallState state) {
        this.queue = queue;
        this.queues = rings.length;
        this.rings = rings;
        this.doorbells = doorbells;
        this.state = state;
    }

    int queue() {
        return queue;
    }

    /** Whether the connection to {@code hop} belongs to this agent's queue. */
    boolean isOwn(long hop) {
        return queues == 1 || ownerOf(hop) == queue;
    }

    /** The queues to which the connections to these neighbours belong, one bit for each. */
    int ownersOf(long[] hops) {
        int owners = 0;
        for (long hop : hops) {
            owners |= 1 << ownerOf(hop);
        }
        return owners;
    }

    /**
     * The queue to which the connection to {@code hop} belongs. A frame without a next hop stays in
     * this queue, where it is counted.
     */
    int ownerOf(long hop) {
        return hop == ForwardingSnapshot.NONE ? queue : PeerQueues.queueOf(hop, queues);
    }

    /**
     * Hands over a frame of the local port, with its vnet header, for a peer behind another queue's
     * neighbour.
     *
     * @return false if there was no room for it
     */
    boolean captured(
            long self, long destination, long hop, DirectBuffer from, int offset, int length) {
        int owner = ownerOf(hop);
        HandOverRing ring = rings[owner];
        int kind = HandOverRing.CAPTURED;
        return notify(
                owner, ring.offerCaptured(kind, self, destination, hop, from, offset, length));
    }

    /**
     * Hands over a frame of the local port, with its vnet header, for this router's broadcast set.
     * It goes to all queues but this one.
     *
     * @param owners the result of {@link #ownersOf}
     * @return false if there was no room for it somewhere
     */
    boolean capturedFlood(int owners, long self, DirectBuffer from, int offset, int length) {
        boolean all = true;
        for (int left = owners & ~(1 << queue); left != 0; left &= left - 1) {
            int owner = Integer.numberOfTrailingZeros(left);
            HandOverRing ring = rings[owner];
            int kind = HandOverRing.CAPTURED_FLOOD;
            all &= notify(owner, ring.offerCaptured(kind, self, 0, 0, from, offset, length));
        }
        return all;
    }

    /**
     * Hands over a complete frame from {@code source} for {@code destination}.
     *
     * @return false if there was no room for it
     */
    boolean relay(
            long source, long destination, long hop, DirectBuffer from, int offset, int length) {
        int owner = ownerOf(hop);
        HandOverRing ring = rings[owner];
        int kind = HandOverRing.RELAY;
        return notify(owner, ring.offer(kind, source, destination, hop, from, offset, length));
    }

    /**
     * Hands over a complete frame for the broadcast set of {@code source}.
     *
     * @param owners the result of {@link #ownersOf}
     * @return false if there was no room for it somewhere
     */
    boolean flood(int owners, long source, DirectBuffer from, int offset, int length) {
        boolean all = true;
        for (int left = owners; left != 0; left &= left - 1) {
            int owner = Integer.numberOfTrailingZeros(left);
            HandOverRing ring = rings[owner];
            int kind = HandOverRing.FLOOD;
            all &= notify(owner, ring.offer(kind, source, 0, 0, from, offset, length));
        }
        return all;
    }

    /**
     * Hands over a datagram to the ingress of the queue to which its sender belongs.
     *
     * @param source where the datagram came from
     * @param port our port that it came to
     * @return false if there was no room for it
     */
    boolean datagram(
            int owner,
            SourceAddress source,
            int port,
            int trafficClass,
            DirectBuffer from,
            int offset,
            int length) {
        HandOverRing ring = rings[owner];
        int kind = HandOverRing.DATAGRAM;
        long details = HandedOverDatagrams.details(source.port(), port, trafficClass);
        return notify(
                owner,
                ring.offer(kind, source.high(), source.low(), details, from, offset, length));
    }

    /** Wakes the taker at the first frame of a duty cycle, so that it can begin at once. */
    private boolean notify(int owner, boolean taken) {
        if (taken && (touched & 1 << owner) == 0) {
            touched |= 1 << owner;
            doorbells[owner].ring(state);
        }
        return taken;
    }

    /**
     * Ends a duty cycle: wakes the takers again, as they may have gone to sleep after the first
     * frame.
     */
    void flush() {
        for (; touched != 0; touched &= touched - 1) {
            doorbells[Integer.numberOfTrailingZeros(touched)].ring(state);
        }
    }
}
