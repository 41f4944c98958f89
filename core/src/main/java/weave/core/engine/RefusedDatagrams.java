package weave.core.engine;

import weave.core.udp.DatagramSender;
import weave.core.udp.SourceAddress;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;

/**
 * Handles datagrams that the kernel does not take: those that were too long for their path are
 * reported to the conductor, all others are counted. Heartbeats find out whether a path stays
 * broken, so that a passing error ends no connection.
 */
final class RefusedDatagrams implements DatagramSender.Refusals {
    private final CallState state;
    private final EventRing events;
    private final Doorbell conductor;
    private final DataplaneCounters counters;
    private final SourceAddress reported = new SourceAddress();

    RefusedDatagrams(
            CallState state, EventRing events, Doorbell conductor, DataplaneCounters counters) {
        this.state = state;
        this.events = events;
        this.conductor = conductor;
        this.counters = counters;
    }

    @Override
    public void tooBig(int connectionId, int length) {
        counters.increment(DataplaneCounter.SEND_TOO_BIG_FOR_PATH);
        // If the ring is full, the next datagram that is too big reports it.
        events.offer(EventRing.TOO_BIG, connectionId, length, 0, 0);
        conductor.ring(state);
    }

    @Override
    public void notCut(UdpAddress destination, int errno) {
        reported.set(destination.high(), destination.low(), destination.port());
        events.offer(EventRing.NOT_CUT, 0, errno, 0, reported);
        conductor.ring(state);
    }

    @Override
    public void refused(int connectionId, int errno) {
        boolean full = DatagramSender.isBufferFull(errno);
        counters.increment(
                full ? DataplaneCounter.SEND_BUFFER_FULL : DataplaneCounter.SEND_REFUSED);
    }
}
