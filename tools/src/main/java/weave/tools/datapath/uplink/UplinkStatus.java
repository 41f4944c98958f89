package weave.tools.datapath.uplink;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.xdp.port.Arrival;
import weave.xdp.port.Departure;
import weave.xdp.program.PacketOutcome;
import weave.xdp.socket.XdpCounts;

/**
 * The uplink as status pages and metrics show it.
 *
 * @param device the interface's name
 * @param state what it does at the moment
 * @param mode how frames come into our memory; empty if every mode lost traffic
 * @param nics the NICs below the interface; empty if it is one itself
 * @param loss why it loses traffic in a forced mode; empty if it does not
 * @param stepDowns how often a mode was given up as it lost traffic
 * @param drops the kernel's counters of the sockets
 * @param isZeroCopy whether the network card itself writes and reads it
 * @param refusals why not in another mode, if that was tried
 * @param queues of all NICs together
 * @param queuesWanted of the dataplane; it has no more than the interface
 * @param received datagrams, by the interface's queues
 * @param sent datagrams past the kernel, by the dataplane's queues, which send by the interface's
 *     queues of the same numbers
 * @param packets what became of all packets that the interface received
 * @param arrivals what became of those that came to us
 * @param departures by which way datagrams left
 * @param framesLent frames that the kernel has at the moment
 */
public record UplinkStatus(
        String device,
        String state,
        Optional<UplinkMode> mode,
        String nics,
        String loss,
        int stepDowns,
        XdpCounts drops,
        boolean isZeroCopy,
        Map<UplinkMode, String> refusals,
        int queues,
        int queuesWanted,
        List<Long> received,
        List<Long> sent,
        Map<PacketOutcome, Long> packets,
        Map<Arrival, Long> arrivals,
        Map<Departure, Long> departures,
        long framesLent) {
    /** The kernel's counters of an AF_XDP socket. */
    public enum KernelDrop {
        /** {@code rx_dropped}: too long, or no free buffer. */
        RX_DROPPED,
        RX_RING_FULL,
        FILL_RING_EMPTY,
        INVALID_DESCRIPTOR
    }

    /** The {@link #drops} by their names. */
    public Map<KernelDrop, Long> kernelDrops() {
        return new EnumMap<>(
                Map.of(
                        KernelDrop.RX_DROPPED,
                        drops.dropped(),
                        KernelDrop.RX_RING_FULL,
                        drops.ringFull(),
                        KernelDrop.FILL_RING_EMPTY,
                        drops.withoutMemory(),
                        KernelDrop.INVALID_DESCRIPTOR,
                        drops.invalid()));
    }
}
