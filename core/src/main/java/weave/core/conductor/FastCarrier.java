package weave.core.conductor;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import weave.core.fastdp.DirectChannel;
import weave.core.fastdp.DirectStatus;
import weave.core.fastdp.FrameCounts;
import weave.core.fastdp.ProbeListener;
import weave.core.overlay.OverlayTraffic;
import weave.core.udp.UdpAddress;

/**
 * Carries the fast datapath's frames. This is either a kernel that is told all it has to know, or
 * user space itself. May be used by any thread.
 */
public interface FastCarrier {
    /** The name of the carrier, as operators know it. */
    String name();

    /**
     * Whether all frames go through user space. Sleeve's do so, too, and it needs fewer packets for
     * them.
     */
    boolean isUserSpace();

    /** Whether it supports an IPv6 underlay. */
    default boolean carriesIpv6() {
        return false;
    }

    /** Whether VXLAN can be received at a port that a neighbour has chosen. */
    boolean receivesAt(int udpPort);

    /**
     * Tells where a neighbour receives VXLAN.
     *
     * @param local our address on this connection, {@link UdpAddress#NONE} to let the kernel choose
     */
    void neighbour(long peer, UdpAddress address, UdpAddress local, boolean encrypted);

    /** Tells whether frames whose next hop is this neighbour are to go by VXLAN. */
    void carry(long peer, boolean carries);

    /** See {@link weave.core.fastdp.KernelDatapath#carryPastIpStack}. */
    default void carryPastIpStack(long peer) {
        carry(peer, true);
    }

    /**
     * Moves frames off a path that has worked; see {@link
     * weave.core.fastdp.KernelDatapath#standBy}.
     */
    default void standBy(long peer) {
        carry(peer, false);
    }

    /** Whether it sends and responds to probes. */
    default boolean hasProbes() {
        return false;
    }

    /** Probes a neighbour on the path of container frames, until {@link #forget}. */
    default void probe(long peer, ProbeListener listener) {}

    /** Stops probing a neighbour that does not respond to probes, and lets it use the bypass. */
    default void stopProbing(long peer) {}

    /** Keeps a probed neighbour off the bypass for this reason; an empty reason ends that. */
    default void holdPlainPath(long peer, String reason) {}

    /** Whether direct routing is enabled. */
    default boolean hasDirectRouting() {
        return false;
    }

    /** Negotiates direct routing with a neighbour, until the channel is closed. */
    default void routeDirectly(long peer, DirectChannel channel) {}

    /** The state of direct routing to a neighbour. */
    default DirectStatus directStatus(long peer) {
        return DirectStatus.OFF;
    }

    /** Whether it has {@link #counts}. */
    default boolean hasCounts() {
        return false;
    }

    /**
     * The current counts of the frames that the agents do not count; empty while they are unknown.
     * Does not block.
     */
    default Optional<FrameCounts> counts(long peer) {
        return Optional.empty();
    }

    /** Tells that the connection to a neighbour is gone. */
    void forget(long peer);

    /** See {@link weave.core.fastdp.KernelDatapath#drop}. */
    default void drop(long peer) {}

    /**
     * Tells whether a neighbour whose connection ends may be starting anew, as is assumed at first.
     * One that may not is cut off at once.
     */
    default void expect(long peer, boolean isBack) {}

    /**
     * Whether frames have gone to or come from a neighbour in the last seconds. The answer may be a
     * second old, so that nobody waits for it.
     */
    boolean isUsed(long peer);

    /** What has been carried to and from a neighbour without passing our agents. */
    OverlayTraffic traffic(long peer);

    /** See {@link weave.core.fastdp.KernelDatapath#verifySenders}. */
    default CompletableFuture<Void> verifySenders() {
        return CompletableFuture.completedFuture(null);
    }
}
