package weave.core.fastdp;

import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import weave.core.control.ForwardingSnapshot;
import weave.core.overlay.OverlayTraffic;

/**
 * A kernel that carries frames. It is told who the neighbours are, to which of them it may send,
 * what the routes are and where MAC addresses live. By that it forwards what it can. A frame for
 * which it has no entry comes to user space: from the containers through the local port, from the
 * neighbours through {@link #upcalls}.
 *
 * <p>Frames that user space sends in VXLAN, heartbeats among them, leave through sockets of its
 * own.
 *
 * <p>All methods but {@link #name}, {@link #upcalls}, {@link #traffic}, {@link #status} and {@link
 * #retire} are called on one thread, the fast datapath's own; they may wait for the kernel, and
 * throw nothing: what the kernel refuses is logged, and told by {@link #status}. {@link #close}
 * comes last, when that thread has ended.
 */
public interface KernelDatapath extends FastPathFeatures, AutoCloseable {
    /**
     * How many seconds the kernel goes on with what it was told for a neighbour that is gone, or by
     * a predecessor of this process.
     */
    int GRACE_SECONDS = 30;

    /** For {@link #limit}: the path and the neighbour take all that this host's MTU allows. */
    int NO_LIMIT = 0;

    /** The name of the datapath, as operators know it: {@code "vxlan"}, {@code "odp"}. */
    String name();

    /**
     * Whether it supports an IPv6 underlay; if not, such connections use sleeve. May be called on
     * any thread.
     */
    default boolean carriesIpv6() {
        return false;
    }

    /**
     * Begins to follow what happens in the kernel. {@link #GRACE_SECONDS} later, what a predecessor
     * has left and nobody has told anew ends.
     *
     * @param thread the fast datapath's own. What ends after some time does so on this thread, in
     *     order
     */
    void start(ScheduledExecutorService thread);

    /** Where frames for user space come from. */
    UpcallPort upcalls();

    /**
     * Receives VXLAN from a neighbour from now on, and may send to it once it {@link #carry
     * carries}. Called again when the neighbour's address has changed.
     *
     * @param peer the neighbour's name
     * @param ip its address; IPv6 only if this {@link #carriesIpv6}
     * @param localIp our address on this connection, from which its frames leave; the wildcard to
     *     let the kernel choose
     * @param udpPort where it receives VXLAN; where we receive its, too
     * @param encrypted whether an {@link EspKernel} encrypts what goes to it
     */
    void neighbour(long peer, InetAddress ip, InetAddress localIp, int udpPort, boolean encrypted);

    /**
     * Says whether frames whose next hop is this neighbour go to it from the kernel, or to user
     * space.
     */
    void carry(long peer, boolean carries);

    /**
     * Like {@code carry(peer, true)}, while the host's IP stack refuses full frames to this
     * neighbour. Frames that would pass the stack go to user space instead.
     */
    default void carryPastIpStack(long peer) {
        standBy(peer);
    }

    /**
     * Like {@code carry(peer, false)}, for a path that has worked. The kernel may still use it once
     * either daemon has ended, and sleeve with it.
     */
    default void standBy(long peer) {
        carry(peer, false);
    }

    /**
     * Forgets a neighbour whose connection is gone. Until another route turns up, or {@link
     * #GRACE_SECONDS} have passed, what it carried goes on: the neighbour may only be starting
     * anew. That time counts from the last sign that the neighbour is unattended; afterwards it may
     * stay a {@link LostPeer}.
     */
    void forget(long peer);

    /**
     * Stops at once carrying to a neighbour that {@link #forget} was called for, to a predecessor's
     * neighbour, or to a lost peer, for good. One that is connected by this datapath goes on.
     */
    void drop(long peer);

    /** Ends a predecessor's entries now, if it has left no names by which to {@link #drop} them. */
    default void dropUnnamed() {}

    /** The addresses to which any entry leads: of neighbours, lost peers or a predecessor. */
    Set<InetAddress> addresses();

    /**
     * Removes the entries of all peers, and accepts VXLAN only from later neighbours, as if it had
     * been opened with encryption. No neighbour may be connected. Unlike the other methods, it
     * throws a {@link RuntimeException} if the kernel refuses.
     */
    void verifySenders();

    /**
     * Sets the listener that receives all lost peers, every few seconds at least while there are
     * any, and once when the last one is gone. A datapath that cannot probe reports none.
     */
    default void onLostPeers(Consumer<List<LostPeer>> listener) {}

    /** Forwards to a peer again if it is {@link LostPeer.State#RETURNED}. */
    default void resume(long peer) {}

    /** Tells neighbours, once this process has ended, that no successor is expected. */
    default void retire() {}

    /** Takes new routes and short ids. Only what depends on changes is programmed again. */
    void routes(ForwardingSnapshot snapshot);

    /** Takes the news that user space saw {@code mac} send from {@code peer}. */
    void learned(long mac, long peer);

    /** What the kernel alone has carried to and from a neighbour. May be called on any thread. */
    OverlayTraffic traffic(long peer);

    /** The state of the datapath. May be called on any thread. */
    KernelDatapathStatus status();

    /** Stops; what is in the kernel stays there and goes on, for the next start to adopt. */
    @Override
    void close();
}
