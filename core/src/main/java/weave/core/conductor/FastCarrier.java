package weave.core.conductor;

import java.util.concurrent.CompletableFuture;
import weave.core.fastdp.FastPathFeatures;
import weave.core.overlay.OverlayTraffic;
import weave.core.udp.UdpAddress;

/**
 * Carries the fast datapath's frames. This is either a kernel that is told all it has to know, or
 * user space itself. May be used by any thread.
 */
public interface FastCarrier extends FastPathFeatures {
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
