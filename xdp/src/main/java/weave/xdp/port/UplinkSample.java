package weave.xdp.port;

import java.util.List;
import weave.xdp.socket.RingIndices;
import weave.xdp.socket.XdpCounts;

/**
 * The counters from which losses of an {@link XdpUplink} show. Samples are comparable until its
 * sockets are replaced.
 *
 * @param redirected packets that the XDP program gave to a socket
 * @param truncated packets of the overlay that reached the program cut short
 * @param received packets that ingress took from the sockets, good or bad
 */
public record UplinkSample(long redirected, long truncated, long received, List<Socket> sockets) {
    /**
     * One socket.
     *
     * @param isActive whether its NIC carries traffic at present
     * @param ringSize the number of slots in each ring
     * @param drops the kernel's counters
     */
    public record Socket(
            String nic,
            int queue,
            boolean isActive,
            int ringSize,
            RingIndices rings,
            XdpCounts drops) {}
}
