package weave.core.engine;

import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.FastHeartbeat;
import weave.core.fastdp.VxlanLayout;
import weave.core.frame.Ethernet;
import weave.core.sleeve.SpecialFrame;
import weave.core.udp.SourceAddress;
import weave.linux.call.CallState;

/**
 * Handles a frame that came in VXLAN, whoever has taken the outer headers off: heartbeats go to the
 * conductor, all others to {@link Arrivals}.
 */
final class TunnelFrames {
    /**
     * How long a heartbeat may wait until the conductor hears of it. As often it sends some of its
     * own.
     */
    private static final long HEED_NANOS = TimeUnit.MILLISECONDS.toNanos(160);

    private final EventRing events;
    private final Doorbell conductor;
    private final CallState state;
    private final DataplaneCounters counters;

    private ForwardingSnapshot snapshot;

    TunnelFrames(AgentParts parts) {
        events = parts.events();
        conductor = parts.conductorDoorbell();
        state = parts.ingressState();
        counters = parts.counters();
    }

    /** Begins a duty cycle. */
    void begin(ForwardingSnapshot current) {
        snapshot = current;
    }

    /**
     * Takes a frame that is at least as long as an Ethernet header.
     *
     * @param arrivals for the memory in which the frame lies
     * @param buffer the same memory
     * @param tunnelId the VXLAN network identifier, untrusted
     * @param from the address of the host that sent it
     */
    void accept(
            Arrivals arrivals,
            DirectBuffer buffer,
            int tunnelId,
            SourceAddress from,
            int offset,
            int length) {
        assert length >= Ethernet.HEADER_LENGTH : length;
        long source = snapshot.principal(VxlanLayout.sourceShortId(tunnelId));
        long destination = snapshot.principal(VxlanLayout.destinationShortId(tunnelId));
        if (source == ForwardingSnapshot.NONE || destination == ForwardingSnapshot.NONE) {
            counters.increment(DataplaneCounter.RECEIVE_UNKNOWN_PEER);
        } else if (SpecialFrame.isSpecial(buffer, offset, length)) {
            onSpecial(destination, buffer, from, offset, length);
        } else {
            arrivals.accept(source, destination, offset, length, false);
        }
    }

    private void onSpecial(
            long destination, DirectBuffer buffer, SourceAddress from, int offset, int length) {
        if (destination != snapshot.self() || !FastHeartbeat.isWhole(buffer, offset, length)) {
            counters.increment(DataplaneCounter.RECEIVE_BAD_SPECIAL);
            return;
        }
        long uid = FastHeartbeat.connectionUid(buffer, offset);
        if (!events.offer(EventRing.FAST_HEARTBEAT, 0, length, uid, from)) {
            counters.increment(DataplaneCounter.EVENT_OVERFLOW);
        }
        if (FastHeartbeat.isRequest(length) || length == FastHeartbeat.LENGTH_REPORT_REQUEST) {
            conductor.ring(state);
        } else {
            conductor.ringBefore(state, System.nanoTime() + HEED_NANOS);
        }
    }
}
