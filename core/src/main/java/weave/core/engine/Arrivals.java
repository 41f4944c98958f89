package weave.core.engine;

import java.util.function.IntSupplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import weave.core.control.ForwardingSnapshot;
import weave.core.forward.ArpTables;
import weave.core.forward.Forwarder;
import weave.core.forward.Ipv6Neighbours;
import weave.core.forward.MacTables;
import weave.core.forward.RecentNews;
import weave.core.forward.Verdict;
import weave.core.frame.Arp;
import weave.core.frame.Ethernet;
import weave.core.frame.FrameMemory;
import weave.core.frame.NeighbourDiscovery;
import weave.core.sleeve.Oversize;
import weave.linux.call.CallState;

/**
 * Handles a frame that has arrived, by whichever overlay: learns from it, decides, and delivers it
 * or passes it on. The second half of ingress; there is one for each memory that frames arrive in.
 */
final class Arrivals {
    /** For so long the same news of a MAC address is not reported again. */
    private static final long TOLD_NANOS = 100_000_000;

    private final RecentNews told = new RecentNews(TOLD_NANOS);
    private final MutableDirectBuffer buffer;
    private final Deliverer deliverer;
    private final MacTables macs;
    private final ArpTables arps;
    private final HandOver handOver;
    private final LaneSelector lanes;
    private final EventRing events;
    private final Doorbell conductor;
    private final CallState state;
    private final DataplaneCounters counters;
    private final IntSupplier localMtu;
    private final boolean fromKernel;

    private ForwardingSnapshot snapshot;
    private long nowNanos;

    // Whether the frame at hand has a TCP checksum that was left to us.
    private boolean partial;

    // Whether the last frame went whole to the local port, and nowhere else.
    private boolean isExtensible;

    /**
     * @param memory where the frames lie
     * @param fromKernel whether they are here because a kernel datapath had no entry for them
     */
    Arrivals(AgentParts parts, FrameMemory memory, boolean fromKernel) {
        this.fromKernel = fromKernel;
        buffer = memory.buffer();
        macs = parts.macs();
        arps = parts.arps();
        handOver = parts.fromIngress();
        lanes = new LaneSelector(parts);
        events = parts.events();
        conductor = parts.conductorDoorbell();
        state = parts.ingressState();
        counters = parts.counters();
        localMtu = parts.localMtu();
        deliverer = new Deliverer(parts.port(), memory, parts.tuning().offloads(), state, counters);
    }

    /** Begins a duty cycle. */
    void begin(ForwardingSnapshot current, long nanos) {
        snapshot = current;
        nowNanos = nanos;
        lanes.begin(snapshot);
        deliverer.begin(localMtu.getAsInt());
    }

    /**
     * Takes a frame that is at least as long as an Ethernet header and not special.
     *
     * @param isPartial whether its TCP checksum was left to us
     */
    void accept(long source, long destination, int offset, int length, boolean isPartial) {
        counters.increment(DataplaneCounter.FRAMES_RECEIVED);
        partial = isPartial;
        isExtensible = false;
        boolean isLocal = macs.isLocal(Ethernet.destination(buffer, offset));
        long verdict = Forwarder.decideReceived(snapshot, source, destination, isLocal);
        if (partial && mustComplete(verdict, length) && !deliverer.complete(offset, length)) {
            counters.increment(DataplaneCounter.RECEIVE_BAD_FRAME);
            return;
        }
        execute(verdict, source, offset, length);
    }

    /**
     * Joins the next segment to the frame that was accepted last, without another decision. The
     * caller has checked that it has the same peers, and counts it. Equal MAC addresses are a
     * condition for joining, so the decision would be the same and there is nothing to learn.
     *
     * @return false if the frame needs {@link #accept}
     */
    boolean extend(int offset, int length) {
        return isExtensible && deliverer.extend(offset, length, partial);
    }

    /**
     * Whether a TCP checksum that was left to us has to be completed here. It may stay partial only
     * if the frame goes straight into the local port.
     */
    private boolean mustComplete(long verdict, int length) {
        if (Verdict.kind(verdict) == Verdict.DELIVER && !deliverer.isTooBig(length)) {
            return false;
        }
        partial = false;
        return true;
    }

    private void execute(long verdict, long sourcePeer, int offset, int length) {
        switch (Verdict.kind(verdict)) {
            case Verdict.RELAY -> relay(sourcePeer, Verdict.peer(verdict), buffer, offset, length);
            case Verdict.DELIVER -> {
                learn(sourcePeer, offset, length, fromKernel);
                deliver(sourcePeer, offset, length, false);
            }
            case Verdict.DELIVER_AND_FLOOD -> {
                learn(sourcePeer, offset, length, false);
                flood(sourcePeer, offset, length);
                deliver(sourcePeer, offset, length, true);
            }
            case Verdict.DROP_UNKNOWN_PEER ->
                    counters.increment(DataplaneCounter.RECEIVE_UNKNOWN_PEER);
            default -> counters.increment(DataplaneCounter.RECEIVE_LOOPED);
        }
    }

    /**
     * Learns where the source MAC lives, and by ARP or neighbour discovery its address. ARP that
     * names another MAC than the frame's own teaches nothing.
     *
     * @param tells whether to report the MAC even if it is known here, because the kernel datapath
     *     may not know it
     */
    private void learn(long sourcePeer, int offset, int length, boolean tells) {
        long mac = Ethernet.source(buffer, offset);
        if (tells || macs.remote().peerOf(mac) != sourcePeer) {
            tell(mac, sourcePeer);
        }
        macs.learnRemote(mac, sourcePeer, nowNanos);
        if (Arp.isArp(buffer, offset, length) && Arp.senderMac(buffer, offset) == mac) {
            long ip = Arp.senderIp(buffer, offset);
            if (ip != 0) {
                arps.learnRemote(ip, mac, nowNanos);
            }
        } else if (NeighbourDiscovery.isMessage(buffer, offset, length)) {
            long key = Ipv6Neighbours.claimedKey(buffer, offset);
            arps.learnRemote(
                    key, Ipv6Neighbours.value(buffer, offset, arps.macOf(key, nowNanos)), nowNanos);
        }
    }

    /**
     * Reports to the conductor where a MAC lives. If the ring is full, a later frame reports it.
     */
    private void tell(long mac, long peer) {
        if (told.isNews(mac, peer, nowNanos)) {
            events.offer(EventRing.LEARNED, 0, 0, mac, peer);
            conductor.ring(state);
        }
    }

    private void relay(
            long sourcePeer, long destinationPeer, DirectBuffer from, int offset, int length) {
        long hop = lanes.select(snapshot.nextHop(destinationPeer), from, offset, length);
        count(handOver.relay(sourcePeer, destinationPeer, hop, from, offset, length));
    }

    private void flood(long sourcePeer, int offset, int length) {
        int owners = handOver.ownersOf(snapshot.broadcast(sourcePeer));
        count(handOver.flood(owners, sourcePeer, buffer, offset, length));
    }

    private void count(boolean handedOver) {
        if (!handedOver) {
            counters.increment(DataplaneCounter.RELAY_OVERFLOW);
        }
    }

    private void deliver(long sourcePeer, int offset, int length, boolean flooded) {
        if (deliverer.fits(offset, length)) {
            if (deliverer.append(offset, length, partial)) {
                isExtensible = !flooded;
            } else {
                counters.increment(DataplaneCounter.RECEIVE_BAD_FRAME);
            }
        } else {
            deliverOversized(sourcePeer, offset, length, flooded);
        }
    }

    private void deliverOversized(long sourcePeer, int offset, int length, boolean flooded) {
        int action = Oversize.decide(buffer, offset, length, flooded);
        boolean isDelivered =
                (action & Oversize.FRAGMENT) != 0 && deliverer.appendInPieces(offset, length);
        int answerLength =
                (action & Oversize.ANSWER) == 0 ? 0 : deliverer.writeAnswer(offset, length);
        if (answerLength > 0) {
            answerTooBig(sourcePeer, answerLength);
        } else if (!isDelivered) {
            counters.increment(DataplaneCounter.INJECT_TOO_BIG);
        }
    }

    /**
     * Answers a frame that is too big in the name of the container that it was for. The answer goes
     * through egress and the mesh.
     */
    private void answerTooBig(long sourcePeer, int answerLength) {
        counters.increment(DataplaneCounter.INJECT_ANSWERED_TOO_BIG);
        relay(
                snapshot.self(),
                sourcePeer,
                deliverer.answerBuffer(),
                deliverer.answerOffset(),
                answerLength);
    }

    /** Hands all delivered frames to the local port. */
    void flush() {
        deliverer.flush();
    }

    void close() {
        deliverer.close();
    }
}
