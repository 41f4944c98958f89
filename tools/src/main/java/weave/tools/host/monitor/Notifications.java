package weave.tools.host.monitor;

import static weave.linux.route.RouteConstants.RTNLGRP_NEXTHOP;

import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import weave.kernel.netlink.NetlinkListener;
import weave.kernel.netlink.NetlinkWait;
import weave.linux.LinuxException;
import weave.linux.netlink.NetfilterConstants;
import weave.linux.netlink.NetlinkConstants;
import weave.linux.netlink.RtnetlinkConstants;
import weave.linux.xfrm.XfrmConstants;

/**
 * The kernel's notifications, reduced to the topics that have changed. Lost ones count as a change.
 * Thread-safe.
 */
final class Notifications implements AutoCloseable {
    enum Topic {
        LINKS,
        ADDRESSES,

        /** Received only by a reader: a routing daemon may change them all the time. */
        ROUTES,
        /**
         * Routes, rules and next hops of both families, received at most every {@link
         * #ROUTING_PAUSE}.
         */
        ROUTING,

        /** Qdiscs and their filters. */
        TRAFFIC_CONTROL,
        NFTABLES,
        IPSEC
    }

    private static final Duration ROUTING_PAUSE = Duration.ofMillis(250);

    private final Map<Topic, NetlinkListener> sockets = new EnumMap<>(Topic.class);
    private final Set<Topic> dirty = EnumSet.allOf(Topic.class);
    private final Consumer<Topic> listener;
    private final NetlinkWait wait;
    private final NetlinkWait waitWithoutRouting;

    /** Used by the thread in {@link #await}. */
    private long routingDueNanos = System.nanoTime();

    /**
     * @param listener runs on the thread that has received a notification; must not block
     * @throws LinuxException if the kernel refuses
     */
    Notifications(Consumer<Topic> listener) {
        this.listener = listener;
        listen(Topic.LINKS, NetlinkConstants.NETLINK_ROUTE, RtnetlinkConstants.RTNLGRP_LINK);
        listen(
                Topic.ADDRESSES,
                NetlinkConstants.NETLINK_ROUTE,
                RtnetlinkConstants.RTNLGRP_IPV4_IFADDR,
                RtnetlinkConstants.RTNLGRP_IPV6_IFADDR);
        listen(
                Topic.TRAFFIC_CONTROL,
                NetlinkConstants.NETLINK_ROUTE,
                RtnetlinkConstants.RTNLGRP_TC);
        listenIfSupported(
                Topic.NFTABLES,
                NetlinkConstants.NETLINK_NETFILTER,
                NetfilterConstants.NFNLGRP_NFTABLES);
        listenIfSupported(
                Topic.IPSEC, NetlinkConstants.NETLINK_XFRM, XfrmConstants.XFRMNLGRP_POLICY);
        waitWithoutRouting = new NetlinkWait(List.copyOf(sockets.values()));
        listen(
                Topic.ROUTING,
                NetlinkConstants.NETLINK_ROUTE,
                RtnetlinkConstants.RTNLGRP_IPV4_ROUTE,
                RtnetlinkConstants.RTNLGRP_IPV4_RULE,
                RtnetlinkConstants.RTNLGRP_IPV6_ROUTE,
                RtnetlinkConstants.RTNLGRP_IPV6_RULE,
                RTNLGRP_NEXTHOP);
        wait = new NetlinkWait(List.copyOf(sockets.values()));
        listenIfSupported(
                Topic.ROUTES,
                NetlinkConstants.NETLINK_ROUTE,
                RtnetlinkConstants.RTNLGRP_IPV4_ROUTE);
    }

    private void listen(Topic topic, int protocol, int... groups) {
        NetlinkListener socket = new NetlinkListener(protocol);
        try {
            for (int group : groups) {
                socket.join(group);
            }
        } catch (LinuxException refused) {
            socket.close();
            throw refused;
        }
        sockets.put(topic, socket);
    }

    private void listenIfSupported(Topic topic, int protocol, int group) {
        try {
            listen(topic, protocol, group);
        } catch (LinuxException _) {
            // A topic without a socket always counts as changed.
        }
    }

    /** Waits for notifications and receives them; false after {@link #stop}. For one thread. */
    boolean await() {
        long pauseMillis = TimeUnit.NANOSECONDS.toMillis(routingDueNanos - System.nanoTime());
        boolean isPaused = pauseMillis > 0;
        boolean isOpen =
                isPaused
                        ? waitWithoutRouting.await((int) pauseMillis)
                        : wait.await(NetlinkWait.FOR_EVER);
        EnumSet.complementOf(EnumSet.of(Topic.ROUTES, Topic.ROUTING)).forEach(this::receive);
        if (!isPaused && receive(Topic.ROUTING)) {
            routingDueNanos = System.nanoTime() + ROUTING_PAUSE.toNanos();
        }
        return isOpen;
    }

    private synchronized boolean receive(Topic topic) {
        boolean hasChanged = sockets.containsKey(topic) && sockets.get(topic).discard();
        if (hasChanged) {
            markDirty(topic);
        }
        return hasChanged;
    }

    synchronized void markDirty(Topic topic) {
        dirty.add(topic);
        listener.accept(topic);
    }

    /** Whether a topic has changed since the last call. */
    synchronized boolean takeDirty(Topic topic) {
        receive(topic);
        return dirty.remove(topic) || !sockets.containsKey(topic);
    }

    void stop() {
        wait.end();
        waitWithoutRouting.end();
    }

    /** Call it when no thread is in {@link #await}. */
    @Override
    public synchronized void close() {
        wait.close();
        waitWithoutRouting.close();
        sockets.values().forEach(NetlinkListener::close);
        sockets.clear();
    }
}
