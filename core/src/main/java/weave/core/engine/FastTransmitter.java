package weave.core.engine;

import org.agrona.DirectBuffer;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.FastHeartbeat;
import weave.core.fastdp.VxlanLayout;
import weave.core.frame.SegmentCutter;
import weave.core.frame.TrafficClass;
import weave.core.tuning.Dscp;
import weave.core.udp.DatagramTarget;
import weave.core.udp.SendPath;

/**
 * Packs frames in VXLAN for neighbours that the fast datapath reaches, each frame as a datagram of
 * its own. These are the frames that the kernel has left to user space, or all if no kernel carries
 * any. Part of {@link Transmitter}.
 */
final class FastTransmitter {
    private final Connections<FastPath> paths;
    private final DatagramTarget sender;
    private final Dscp dscp;

    private Connections.Table<FastPath> table;
    private ForwardingSnapshot snapshot;

    FastTransmitter(Connections<FastPath> paths, DatagramTarget sender, Dscp dscp) {
        this.paths = paths;
        this.sender = sender;
        this.dscp = dscp;
        table = paths.currentAcquire();
    }

    /** Begins a duty cycle. */
    void begin(ForwardingSnapshot current) {
        snapshot = current;
        table = paths.currentAcquire();
    }

    /**
     * The path by which a frame goes to {@code hop}; {@code null} if it must go another way,
     * because another overlay has been chosen or a peer has no short id.
     */
    FastPath pathFor(long source, long destination, long hop) {
        FastPath path = table.byNeighbour(hop);
        if (path == null
                || !path.carries()
                || snapshot.shortId(source) == ForwardingSnapshot.NO_SHORT_ID
                || snapshot.shortId(destination) == ForwardingSnapshot.NO_SHORT_ID) {
            return null;
        }
        return path;
    }

    /** Packs a whole frame; the caller has made sure that there is room. */
    void append(
            FastPath path,
            long source,
            long destination,
            DirectBuffer buffer,
            int offset,
            int length) {
        int at = claim(source, destination, length);
        sender.buffer().putBytes(at + VxlanLayout.HEADER_LENGTH, buffer, offset, length);
        submit(path, at, length);
        if (source == snapshot.self()) {
            path.frameSent();
        }
    }

    /** Packs the segments of a super-frame that came from our bridge. */
    void append(FastPath path, long destination, SegmentCutter cutter) {
        for (int i = 0; i < cutter.count(); i++) {
            int length = cutter.segmentLength(i);
            int at = claim(snapshot.self(), destination, length);
            cutter.write(i, sender.buffer(), at + VxlanLayout.HEADER_LENGTH);
            submit(path, at, length);
            path.frameSent();
        }
    }

    /** Sends a heartbeat to the neighbour, unless the path is gone by now. */
    void heartbeat(int id, int length, long connectionUid) {
        FastPath path = table.byId(id);
        if (path != null) {
            heartbeat(path, length, connectionUid);
        }
    }

    /** Sends a heartbeat to the neighbour, unless the path has no address yet. */
    void heartbeat(FastPath path, int length, long connectionUid) {
        if (path.remoteAddress().isNone()
                || snapshot.shortId(path.remotePeer()) == ForwardingSnapshot.NO_SHORT_ID) {
            return;
        }
        int at = claim(snapshot.self(), path.remotePeer(), length);
        int frame = at + VxlanLayout.HEADER_LENGTH;
        FastHeartbeat.write(sender.buffer(), frame, length, connectionUid);
        submit(path, at, length);
    }

    private int claim(long source, long destination, int length) {
        int at = sender.claim(VxlanLayout.HEADER_LENGTH + length);
        int tunnelId =
                VxlanLayout.tunnelId(snapshot.shortId(source), snapshot.shortId(destination));
        VxlanLayout.write(sender.buffer(), at, tunnelId);
        return at;
    }

    private void submit(FastPath path, int at, int frameLength) {
        int length = VxlanLayout.HEADER_LENGTH + frameLength;
        path.counters().datagramSent(length);
        SendPath way = path.isEncrypted() ? SendPath.MARKED : SendPath.DONT_FRAGMENT;
        int inner = TrafficClass.of(sender.buffer(), at + VxlanLayout.HEADER_LENGTH, frameLength);
        int outer = dscp.outerClass(inner, path.isEncrypted(), path.carriesEcn());
        sender.submit(
                way,
                null,
                at,
                length,
                0,
                0,
                path.remoteAddress(),
                path.localAddress(),
                path.id(),
                outer);
    }
}
