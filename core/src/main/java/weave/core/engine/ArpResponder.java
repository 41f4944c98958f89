package weave.core.engine;

import org.agrona.MutableDirectBuffer;
import weave.core.control.ForwardingSnapshot;
import weave.core.forward.ArpTables;
import weave.core.forward.Ipv6Neighbours;
import weave.core.forward.MacTables;
import weave.core.forward.RecentQuestions;
import weave.core.frame.Arp;
import weave.core.frame.Ethernet;
import weave.core.frame.FrameMemory;
import weave.core.frame.GatherBatch;
import weave.core.frame.NeighbourDiscovery;
import weave.core.frame.VnetHeader;
import weave.core.port.FramePort;
import weave.linux.call.CallState;

/**
 * Answers ARP requests and IPv6 neighbour solicitations of our containers when the answer is known
 * for certain, so that they need not be flooded. Part of egress.
 *
 * <p>An answer is certain if the MAC with the address said so itself within {@link
 * Limits#ARP_AGE_NANOS_MAX}, has sent something within {@link Limits#ARP_ALIVE_NANOS_MAX}, and its
 * peer can be reached. A container that asks again soon gets no answer: if the first one was wrong
 * after all, the second question reaches everybody. Announcements and probes of addresses are
 * always flooded.
 */
final class ArpResponder {
    private static final int REPLY_OFFSET = 64;
    private static final int SLOT_LENGTH = 256;

    private final FrameMemory memory = new FrameMemory(1, SLOT_LENGTH);
    private final GatherBatch single = new GatherBatch(1);
    private final RecentQuestions questions = new RecentQuestions(Limits.ARP_AGE_NANOS_MAX);
    private final boolean answers;
    private final FramePort port;
    private final ArpTables arps;
    private final MacTables macs;
    private final CallState state;
    private final DataplaneCounters counters;

    ArpResponder(AgentParts parts) {
        answers = parts.tuning().answersArp();
        port = parts.port();
        arps = parts.arps();
        macs = parts.macs();
        state = parts.egressState();
        counters = parts.counters();
    }

    /** Learns from any frame that came from our bridge. */
    void learn(MutableDirectBuffer buffer, int offset, int length, long nowNanos) {
        if (Arp.isArp(buffer, offset, length)) {
            learnArp(buffer, offset, nowNanos);
        } else if (NeighbourDiscovery.isMessage(buffer, offset, length)) {
            arps.learnLocal(
                    Ipv6Neighbours.claimedKey(buffer, offset),
                    Ethernet.source(buffer, offset),
                    nowNanos);
        }
    }

    private void learnArp(MutableDirectBuffer buffer, int offset, long nowNanos) {
        long ip = Arp.senderIp(buffer, offset);
        long mac = Arp.senderMac(buffer, offset);
        if (ip != 0 && mac == Ethernet.source(buffer, offset)) {
            arps.learnLocal(ip, mac, nowNanos);
        }
    }

    /**
     * Decides whether a frame that would be flooded need not be.
     *
     * @return true if the frame was answered, or will be answered on our bridge
     */
    boolean settles(
            ForwardingSnapshot snapshot,
            MutableDirectBuffer buffer,
            int offset,
            int length,
            long nowNanos) {
        if (Arp.isArp(buffer, offset, length)) {
            return settlesArp(snapshot, buffer, offset, nowNanos);
        }
        return NeighbourDiscovery.isMessage(buffer, offset, length)
                && NeighbourDiscovery.isSolicitation(buffer, offset)
                && Ethernet.isGroup(Ethernet.destination(buffer, offset))
                && settlesSolicitation(snapshot, buffer, offset, nowNanos);
    }

    private boolean settlesSolicitation(
            ForwardingSnapshot snapshot, MutableDirectBuffer buffer, int offset, long nowNanos) {
        long sender = Ipv6Neighbours.claimedKey(buffer, offset);
        long target = Ipv6Neighbours.key(buffer, offset + NeighbourDiscovery.TARGET_OFFSET);
        long owner = answers && sender != target ? arps.macOf(target, nowNanos) : ArpTables.UNKNOWN;
        long mac = Ipv6Neighbours.mac(owner);
        boolean isKnown =
                owner == ArpTables.LOCAL
                        || (Ipv6Neighbours.isAdvertised(owner) && isAlive(snapshot, mac, nowNanos));
        if (questions.isRepeated(sender, target, nowNanos) || !isKnown) {
            counters.increment(DataplaneCounter.SOLICITATIONS_FLOODED);
            return false;
        }
        if (owner == ArpTables.LOCAL) {
            counters.increment(DataplaneCounter.SOLICITATIONS_KEPT);
            return true;
        }
        boolean isRouter = Ipv6Neighbours.isRouter(owner);
        reply(
                NeighbourDiscovery.writeReply(
                        buffer, offset, mac, isRouter, memory.buffer(), REPLY_OFFSET),
                DataplaneCounter.SOLICITATIONS_ANSWERED);
        return true;
    }

    private boolean settlesArp(
            ForwardingSnapshot snapshot, MutableDirectBuffer buffer, int offset, long nowNanos) {
        if (!isQuestion(buffer, offset)) {
            return false;
        }
        long target = Arp.targetIp(buffer, offset);
        long mac = answers ? arps.macOf(target, nowNanos) : ArpTables.UNKNOWN;
        boolean isKnown =
                mac == ArpTables.LOCAL
                        || mac != ArpTables.UNKNOWN && isAlive(snapshot, mac, nowNanos);
        if (questions.isRepeated(Arp.senderIp(buffer, offset), target, nowNanos) || !isKnown) {
            counters.increment(DataplaneCounter.ARP_REQUESTS_FLOODED);
            return false;
        }
        if (mac == ArpTables.LOCAL) {
            counters.increment(DataplaneCounter.ARP_REQUESTS_KEPT);
            return true;
        }
        reply(
                Arp.writeReply(buffer, offset, mac, memory.buffer(), REPLY_OFFSET),
                DataplaneCounter.ARP_REQUESTS_ANSWERED);
        return true;
    }

    /**
     * Whether a frame asks for the address of another host, on behalf of a host that has an
     * address.
     */
    private static boolean isQuestion(MutableDirectBuffer buffer, int offset) {
        long sender = Arp.senderIp(buffer, offset);
        return Arp.operation(buffer, offset) == Arp.REQUEST
                && Ethernet.destination(buffer, offset) == Ethernet.BROADCAST
                && Arp.senderMac(buffer, offset) == Ethernet.source(buffer, offset)
                && sender != 0
                && sender != Arp.targetIp(buffer, offset);
    }

    private boolean isAlive(ForwardingSnapshot snapshot, long mac, long nowNanos) {
        long home = macs.homeOf(mac, nowNanos, Limits.ARP_ALIVE_NANOS_MAX);
        return home != ForwardingSnapshot.NONE
                && !macs.isLocal(mac)
                && snapshot.nextHop(home) != ForwardingSnapshot.NONE;
    }

    private void reply(int length, DataplaneCounter answered) {
        VnetHeader.clear(memory.buffer(), REPLY_OFFSET);
        single.clear();
        single.append(REPLY_OFFSET, length);
        counters.increment(
                port.transmit(state, memory, single) == 1
                        ? answered
                        : DataplaneCounter.ARP_ANSWERS_REFUSED);
    }

    void close() {
        memory.close();
    }
}
