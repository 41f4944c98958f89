package weave.core.engine;

import org.agrona.MutableDirectBuffer;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.Upcall;
import weave.core.fastdp.UpcallPort;
import weave.core.frame.Ethernet;
import weave.core.frame.FrameBatch;
import weave.core.udp.SourceAddress;
import weave.linux.Errno;
import weave.linux.call.CallState;

/**
 * Takes the frames that a kernel datapath leaves to user space. Part of ingress; {@link
 * FastTransmitter} sends such frames.
 */
final class UpcallReader {
    private final UpcallPort port;
    private final FrameBatch batch;
    private final MutableDirectBuffer buffer;
    private final Arrivals arrivals;
    private final TunnelFrames frames;
    private final CallState state;
    private final EventRing events;
    private final Doorbell conductor;
    private final DataplaneCounters counters;
    private final SourceAddress sender = new SourceAddress();
    private boolean lostTold;

    UpcallReader(AgentParts parts, UpcallPort port) {
        this.port = port;
        batch = new FrameBatch(parts.tuning().captureBatch());
        buffer = port.memory().buffer();
        arrivals = new Arrivals(parts, port.memory(), true);
        frames = new TunnelFrames(parts);
        state = parts.ingressState();
        events = parts.events();
        conductor = parts.conductorDoorbell();
        counters = parts.counters();
    }

    /** Takes the frames of one duty cycle; returns how many came. */
    int doWork(ForwardingSnapshot current, long nowNanos) {
        batch.clear();
        int received = port.receive(state, batch);
        if (received <= 0) {
            if (received == -Errno.EBADFD && !lostTold) {
                tellLost();
            }
            return 0;
        }
        frames.begin(current);
        arrivals.begin(current, nowNanos);
        for (int i = 0; i < received; i++) {
            accept(batch.offset(i), batch.length(i));
        }
        arrivals.flush();
        return received;
    }

    /** Reports that somebody has deleted the device. */
    private void tellLost() {
        lostTold = events.offer(EventRing.UPCALLS_LOST, 0, Errno.EBADFD, 0, 0);
        conductor.ring(state);
    }

    private void accept(int upcall, int length) {
        if (!Upcall.isWhole(buffer, upcall, length)
                || length < Upcall.headerLength(buffer, upcall) + Ethernet.HEADER_LENGTH
                || !Upcall.restoreTag(buffer, upcall, length)) {
            counters.increment(DataplaneCounter.UPCALL_MALFORMED);
            return;
        }
        counters.increment(DataplaneCounter.UPCALLS_RECEIVED);
        Upcall.sender(buffer, upcall, sender);
        int header = Upcall.headerLength(buffer, upcall);
        int tunnelId = Upcall.tunnelId(buffer, upcall);
        frames.accept(arrivals, buffer, tunnelId, sender, upcall + header, length - header);
    }

    void close() {
        arrivals.close();
    }
}
