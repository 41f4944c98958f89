package weave.core.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;
import org.agrona.MutableDirectBuffer;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.VxlanLayout;
import weave.core.frame.Ethernet;
import weave.core.frame.FrameMemory;
import weave.core.frame.LeftChecksum;
import weave.core.frame.TrafficClass;
import weave.core.frame.UncutFrame;
import weave.core.sleeve.SpecialFrame;
import weave.core.udp.SourceAddress;

/**
 * Takes frames out of VXLAN where no kernel does. Part of ingress; {@link FastTransmitter} sends
 * such frames.
 *
 * <p>A host on the same machine leaves checksums and the cutting of super-frames to a network card,
 * but there is none on the way. So that is done here, as there is no way to tell the containers.
 *
 * <p>Nothing in VXLAN says who has sent it, and no packet filter stands before an uplink. So frames
 * are taken only from addresses to which a fast path in clear leads; where there is a password, no
 * frame is taken in clear from a neighbour whose connection is encrypted. Heartbeats may come from
 * anywhere, since they name a connection by a number that only its ends know. That is how a
 * neighbour's new address is found out.
 */
final class VxlanReader {
    private static final int RECENT_BITS = 6;

    /** Room before a frame for a {@link weave.core.frame.VnetHeader}. */
    private static final int HEADROOM = 16;

    /** 2^32 divided by the golden ratio: addresses that follow on each other spread evenly. */
    private static final int MULTIPLIER = 0x9E37_79B1;

    private final TunnelFrames frames;

    /** The connections of the fast datapath, for each queue its own. */
    private final List<Connections<FastPath>> paths;

    private final List<Connections.Table<FastPath>> tables = new ArrayList<>();
    private final DataplaneCounters counters;
    private final IntSupplier localMtu;

    private final UncutFrame uncut = new UncutFrame();
    private final FrameMemory cut = new FrameMemory(1, Limits.CUT_LENGTH_MAX);
    private final Arrivals arrivalsOfCut;

    /** The paths to hosts that have sent lately, by a hash of the host's address. */
    private final FastPath[] recent = new FastPath[1 << RECENT_BITS];

    private ForwardingSnapshot snapshot;

    VxlanReader(AgentParts parts) {
        frames = new TunnelFrames(parts);
        paths = parts.fastPathsOfAll();
        counters = parts.counters();
        localMtu = parts.localMtu();
        arrivalsOfCut = new Arrivals(parts, cut, false);
        for (Connections<FastPath> each : paths) {
            tables.add(each.currentAcquire());
        }
    }

    /** Begins a duty cycle. */
    void begin(ForwardingSnapshot current, long nowNanos) {
        snapshot = current;
        frames.begin(current);
        arrivalsOfCut.begin(current, nowNanos);
        for (int queue = 0; queue < tables.size(); queue++) {
            Connections.Table<FastPath> next = paths.get(queue).currentAcquire();
            if (next != tables.get(queue)) {
                tables.set(queue, next);
                Arrays.fill(recent, null);
            }
        }
    }

    /**
     * The neighbour to which frames from this address belong; {@link ForwardingSnapshot#NONE} if
     * they would not be taken.
     */
    long neighbourAt(SourceAddress source) {
        FastPath path = pathFrom(source);
        return path == null ? ForwardingSnapshot.NONE : path.remotePeer();
    }

    /**
     * Takes a datagram that came to VXLAN's port.
     *
     * @param arrivals for the memory in which the datagram lies
     * @param buffer the same memory
     */
    void accept(
            Arrivals arrivals,
            MutableDirectBuffer buffer,
            SourceAddress source,
            int outerClass,
            int offset,
            int length) {
        int frame = offset + VxlanLayout.HEADER_LENGTH;
        int frameLength = length - VxlanLayout.HEADER_LENGTH;
        if (frameLength < Ethernet.HEADER_LENGTH || !VxlanLayout.hasTunnelId(buffer, offset)) {
            counters.increment(DataplaneCounter.VXLAN_MALFORMED);
            return;
        }
        FastPath path = pathFrom(source);
        if (path != null) {
            path.counters().datagramReceived(length);
        } else if (!SpecialFrame.isSpecial(buffer, frame, frameLength)) {
            counters.increment(DataplaneCounter.RECEIVE_NO_CONNECTION);
            return;
        }
        counters.increment(DataplaneCounter.VXLAN_RECEIVED);
        if (!TrafficClass.decapsulateVxlan(outerClass, buffer, frame, frameLength)) {
            counters.increment(DataplaneCounter.RECEIVE_CE_NOT_ECT);
            return;
        }
        int tunnelId = VxlanLayout.tunnelId(buffer, offset);
        boolean left = LeftChecksum.complete(buffer, frame, frameLength);
        boolean isUncut = left && uncut.wrap(buffer, frame, frameLength, localMtu.getAsInt());
        if (!SpecialFrame.isSpecial(buffer, frame, frameLength)) {
            count(path, tunnelId, isUncut ? uncut.count() : 1, frameLength);
        }
        if (isUncut) {
            // Frames that came before must be delivered before.
            arrivals.flush();
            acceptCut(tunnelId, source);
        } else {
            frames.accept(arrivals, buffer, tunnelId, source, frame, frameLength);
        }
    }

    /** Counts a frame for its source, if that is a neighbour at the sender's address. */
    private void count(FastPath sender, int tunnelId, int segments, int length) {
        long source = snapshot.principal(VxlanLayout.sourceShortId(tunnelId));
        FastPath path = sender.remotePeer() == source ? sender : null;
        // Several neighbours may share the address of a NAT.
        for (int queue = 0; path == null && queue < tables.size(); queue++) {
            path = tables.get(queue).byNeighbour(source);
        }
        if (path != null && path.remoteAddress().hasIpOf(sender.remoteAddress())) {
            path.frameReceived(segments, length);
        }
    }

    /** Takes each segment as if it had come alone. */
    private void acceptCut(int tunnelId, SourceAddress source) {
        int at = 0;
        for (int i = 0; i < uncut.count(); i++) {
            int length = uncut.length(i);
            if (at + HEADROOM + length > Limits.CUT_LENGTH_MAX) {
                arrivalsOfCut.flush();
                at = 0;
            }
            at += HEADROOM;
            uncut.write(i, cut.buffer(), at);
            frames.accept(arrivalsOfCut, cut.buffer(), tunnelId, source, at, length);
            at += length;
        }
        arrivalsOfCut.flush();
    }

    /** The path in clear that leads to an address; {@code null} if none does. */
    private FastPath pathFrom(SourceAddress source) {
        int place =
                Long.hashCode(source.high() ^ source.low()) * MULTIPLIER
                        >>> Integer.SIZE - RECENT_BITS;
        FastPath known = recent[place];
        if (known != null && leadsTo(known, source)) {
            return known;
        }
        for (int queue = 0; queue < tables.size(); queue++) {
            Connections.Table<FastPath> table = tables.get(queue);
            for (int i = 0; i < table.count(); i++) {
                FastPath path = table.at(i);
                if (leadsTo(path, source) && !path.isEncrypted()) {
                    recent[place] = path;
                    return path;
                }
            }
        }
        return null;
    }

    void close() {
        arrivalsOfCut.close();
        cut.close();
    }

    private static boolean leadsTo(FastPath path, SourceAddress source) {
        return source.hasIpOf(path.remoteAddress());
    }
}
