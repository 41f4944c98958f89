package weave.kernel.uplink;

import static weave.linux.netlink.NetlinkConstants.NETLINK_ROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_DELNEIGH;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWLINK;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWNEIGH;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_IPV4_IFADDR;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_IPV4_ROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_IPV4_RULE;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_IPV6_IFADDR;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_IPV6_ROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_IPV6_RULE;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_LINK;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_NEIGH;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import weave.core.udp.NextHops;
import weave.core.udp.NextHops.NextHop;
import weave.kernel.netlink.MalformedMessageException;
import weave.kernel.netlink.NetlinkListener;
import weave.kernel.netlink.NetlinkMessage;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Pollfd;
import weave.linux.call.Polling;
import weave.linux.netlink.Ifinfomsg;
import weave.linux.netlink.Ndmsg;

/**
 * Keeps up with what the kernel knows of a link by which we send past the kernel: our addresses,
 * the routes and neighbours, and the link itself. It looks again whenever the kernel reports a
 * change, and once a second besides, because the kernel does not report that a router has found
 * packets too long for a path. It has its own thread, in the network namespace of the thread that
 * makes it.
 */
public final class UplinkFollower implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.uplink");
    private static final int POLL_MILLIS = 100;
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Changes come in bursts. It waits this long after each look, to take the next changes
     * together.
     */
    private static final long CROWD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * How often the kernel is to check the next hops: well below the half minute after which it
     * doubts a neighbour.
     */
    private static final long USE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int STOP_MILLIS = 2_000;

    /**
     * Is told what the follower finds out, on the follower's thread: first everything there is,
     * then every change.
     */
    public interface Listener {
        /** All next hops that are known now. They replace those that were told before. */
        void nextHopsChanged(NextHops hops);

        /** All addresses that we have on the link now. */
        void addressesChanged(Set<InetAddress> addresses);

        /** The kernel has reported a change of a link that is {@link #watch watched}. */
        default void watchedLinkChanged() {}
    }

    private final int linkIndex;
    private final Listener listener;
    private final NetlinkListener events = new NetlinkListener(NETLINK_ROUTE);
    private final NextHopSearch search;
    private final Thread thread;
    private volatile Set<InetAddress> destinations = Set.of();
    private volatile Set<Integer> watched = Set.of();
    private volatile boolean stopped;

    // Used on the follower's thread only.
    private Set<InetAddress> destinationsSeen = Set.of();
    private List<NextHop> hops = List.of();
    private Set<InetAddress> addresses = Set.of();
    private long lookedNanos;
    private long usedNanos;

    /** The last refusal that was logged, so that the same one is not logged again and again. */
    private String refusal = "";

    /**
     * Makes a follower that does nothing until {@link #start}.
     *
     * @param linkIndex the index of an Ethernet link
     * @param source the only one of our addresses that may be sent from; {@code null} for any
     */
    public UplinkFollower(int linkIndex, InetAddress source, Listener listener) {
        this.linkIndex = linkIndex;
        this.listener = listener;
        search = new NextHopSearch(linkIndex, source);
        events.join(RTNLGRP_LINK);
        events.join(RTNLGRP_NEIGH);
        events.join(RTNLGRP_IPV4_IFADDR);
        events.join(RTNLGRP_IPV4_ROUTE);
        events.join(RTNLGRP_IPV4_RULE);
        events.join(RTNLGRP_IPV6_IFADDR);
        events.join(RTNLGRP_IPV6_ROUTE);
        events.join(RTNLGRP_IPV6_RULE);
        thread = Thread.ofPlatform().daemon().name("weave-uplink-follower").unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    /**
     * Sets the destinations whose next hops are looked up from now on. May be called on any thread.
     */
    public void destinations(Set<InetAddress> wanted) {
        destinations = Set.copyOf(wanted);
    }

    /** Sets the indices of the links whose changes are reported. May be called on any thread. */
    public void watch(Set<Integer> links) {
        watched = Set.copyOf(links);
    }

    private void run() {
        CallState state = new CallState();
        lookedNanos = System.nanoTime() - LOOK_NANOS;
        usedNanos = System.nanoTime() - USE_NANOS;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment pollfd = arena.allocate(Pollfd.LAYOUT);
            while (!stopped) {
                follow();
                Pollfd.set(pollfd, 0, events.fd(), Pollfd.POLLIN);
                Polling.poll(state, pollfd.address(), 1, POLL_MILLIS);
            }
        } finally {
            listener.nextHopsChanged(NextHops.EMPTY);
        }
    }

    /**
     * Looks again if there is reason to. If the kernel refuses to answer, the next hops count as
     * unknown, so that packets go by the kernel.
     */
    private void follow() {
        try {
            boolean heard = hear();
            if (heard
                    || destinations != destinationsSeen
                    || System.nanoTime() - lookedNanos >= LOOK_NANOS) {
                look();
                LockSupport.parkNanos(CROWD_NANOS);
            }
        } catch (LinuxException | MalformedMessageException refused) {
            say("cannot monitor the uplink at the moment: " + refused.getMessage());
            hops = List.of();
            listener.nextHopsChanged(NextHops.EMPTY);
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    private void say(String refused) {
        if (!refused.equals(refusal)) {
            refusal = refused;
            LOG.log(Level.WARNING, refused);
        }
    }

    /** Reads what the kernel reports. Returns whether any of it may matter to us. */
    private boolean hear() {
        long lostBefore = events.lost();
        boolean matters = false;
        boolean isWatched = false;
        boolean isByFlow = false;
        try {
            List<NetlinkMessage> messages = events.receive();
            while (!messages.isEmpty()) {
                matters |= messages.stream().anyMatch(this::matters);
                isWatched |= messages.stream().anyMatch(this::isOfWatchedLink);
                isByFlow |= messages.stream().anyMatch(FlowRoutes::mayChangeBy);
                messages = events.receive();
            }
        } catch (MalformedMessageException unreadable) {
            matters = true;
            isByFlow = true;
        }
        if (isByFlow || events.lost() != lostBefore) {
            search.flowRoutesChanged();
        }
        if (isWatched) {
            listener.watchedLinkChanged();
        }
        return matters || events.lost() != lostBefore;
    }

    private boolean isOfWatchedLink(NetlinkMessage message) {
        return message.type() == RTM_NEWLINK
                && watched.contains(
                        Ifinfomsg.ifi_index(message.memory(), message.body(Ifinfomsg.SIZE)));
    }

    /**
     * Neighbours on other links do not matter: those of containers, for example, come and go all
     * the time.
     */
    private boolean matters(NetlinkMessage message) {
        return switch (message.type()) {
            case RTM_NEWNEIGH, RTM_DELNEIGH ->
                    Ndmsg.ndm_ifindex(message.memory(), message.body(Ndmsg.SIZE)) == linkIndex;
            default -> true;
        };
    }

    private void look() {
        Set<InetAddress> wanted = destinations;
        boolean isOther = wanted != destinationsSeen;
        destinationsSeen = wanted;
        lookedNanos = System.nanoTime();
        if (isOther || lookedNanos - usedNanos >= USE_NANOS) {
            usedNanos = lookedNanos;
            use(wanted);
        }
        Set<InetAddress> ours = Set.copyOf(search.ownAddresses());
        if (!ours.equals(addresses)) {
            addresses = ours;
            listener.addressesChanged(ours);
        }
        List<NextHop> found = search.find(wanted);
        if (!found.equals(hops)) {
            hops = found;
            NextHops.Builder builder = NextHops.builder();
            found.forEach(builder::add);
            listener.nextHopsChanged(builder.build());
        }
    }

    /**
     * Has the kernel check the next hops. Those that it refuses stay unknown, so that packets to
     * them go by the kernel.
     */
    private void use(Set<InetAddress> wanted) {
        try {
            search.use(wanted);
        } catch (LinuxException refused) {
            say("some next hops of the uplink stay unknown: cannot " + refused.getMessage());
        }
    }

    @Override
    public void close() {
        stopped = true;
        LockSupport.unpark(thread);
        try {
            if (thread.isAlive()) {
                thread.join(STOP_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        events.close();
        search.close();
    }
}
