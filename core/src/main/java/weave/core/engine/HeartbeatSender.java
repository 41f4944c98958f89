package weave.core.engine;

import weave.core.control.ForwardingTable;
import weave.core.fastdp.FastHeartbeat;
import weave.core.tuning.Dscp;
import weave.core.udp.DatagramSender;
import weave.core.udp.Endpoint;
import weave.linux.call.CallState;

/**
 * Sends the heartbeats of fast datapaths whose frames the kernel carries. It does so on the
 * conductor's thread, so that the threads of the dataplane can sleep on while nothing else happens.
 */
final class HeartbeatSender implements AutoCloseable {
    /** Room for two of the longest. */
    private static final int LENGTH = 2 * Limits.FRAME_SLOT_LENGTH;

    private static final int DATAGRAMS_MAX = 256;

    private final ForwardingTable routes;
    private final DatagramSender sender;
    private final FastTransmitter transmitter;

    HeartbeatSender(
            Endpoint endpoint,
            Dscp dscp,
            ForwardingTable routes,
            EventRing events,
            Doorbell conductor,
            DataplaneCounters counters) {
        this.routes = routes;
        CallState state = new CallState();
        sender =
                new DatagramSender(
                        endpoint,
                        state,
                        new RefusedDatagrams(state, events, conductor, counters),
                        LENGTH,
                        DATAGRAMS_MAX,
                        false);
        transmitter = new FastTransmitter(new Connections<>(), sender, dscp);
    }

    /** Sends one with the next {@link #flush}, or before. */
    void send(FastPath path, int length, long connectionUid) {
        if (!sender.hasRoom(Limits.FRAME_SLOT_LENGTH, 1)) {
            sender.flush();
        }
        transmitter.begin(routes.currentAcquire());
        transmitter.heartbeat(path, length, connectionUid);
        if (FastHeartbeat.isLong(length)) {
            // Joined to the next one as a GSO packet, it would pass a narrow virtual link.
            sender.flush();
        }
    }

    void flush() {
        sender.flush();
    }

    @Override
    public void close() {
        sender.close();
    }
}
