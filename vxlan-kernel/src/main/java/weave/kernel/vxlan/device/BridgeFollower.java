package weave.kernel.vxlan.device;

import static weave.linux.netlink.NetlinkConstants.NETLINK_ROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_DELADDR;
import static weave.linux.netlink.RtnetlinkConstants.RTM_DELLINK;
import static weave.linux.netlink.RtnetlinkConstants.RTM_DELQDISC;
import static weave.linux.netlink.RtnetlinkConstants.RTM_DELROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_DELRULE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_DELTFILTER;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWADDR;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWLINK;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWQDISC;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWRULE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWTFILTER;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_IPV4_IFADDR;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_IPV4_ROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_IPV4_RULE;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_LINK;
import static weave.linux.netlink.RtnetlinkConstants.RTNLGRP_TC;
import static weave.linux.route.RouteConstants.RTM_DELNEXTHOP;
import static weave.linux.route.RouteConstants.RTM_NEWNEXTHOP;
import static weave.linux.route.RouteConstants.RTNLGRP_NEXTHOP;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import weave.kernel.link.FdbChange;
import weave.kernel.netlink.MalformedMessageException;
import weave.kernel.netlink.NetlinkListener;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.NetlinkWait;
import weave.kernel.uplink.FlowRoutes;
import weave.linux.LinuxException;
import weave.linux.netlink.TcConstants;
import weave.linux.netlink.Tcmsg;

/**
 * Listens to the kernel for MAC addresses that bridges learn and forget, and for changes of links,
 * routes and traffic control. It has its own thread, in the network namespace of the thread that
 * makes it.
 */
public final class BridgeFollower implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.fastdp");
    private static final int STOP_MILLIS = 2_000;

    /** Is told what the follower hears, on the follower's thread. */
    interface Listener {
        /** Some link was added, changed or removed. */
        void linksChanged();

        /** Packets to some address may take another way than before. */
        void routesChanged();

        /**
         * Somebody has changed traffic control on a link.
         *
         * @param linkIndex the index of the link, or {@link TcConstants#TCM_IFINDEX_MAGIC_BLOCK}
         */
        void controlChanged(int linkIndex);

        /** A bridge has learned or forgotten a MAC address. */
        void entryChanged(FdbChange change);

        /** The kernel has dropped events, so everything must be looked at again. */
        void lostSomething();
    }

    private final NetlinkListener events = new NetlinkListener(NETLINK_ROUTE);
    private final NetlinkWait waiting = new NetlinkWait(events);
    private final Listener listener;
    private final Runnable onFlowRoutes;
    private final Thread thread;

    public BridgeFollower(Listener listener) {
        this(listener, () -> {});
    }

    /**
     * @param onFlowRoutes runs before the listener is notified, if {@link FlowRoutes} may have
     *     changed
     */
    public BridgeFollower(Listener listener, Runnable onFlowRoutes) {
        this.listener = listener;
        this.onFlowRoutes = onFlowRoutes;
        events.join(RTNLGRP_LINK);
        events.join(RTNLGRP_TC);
        events.join(RTNLGRP_IPV4_IFADDR);
        events.join(RTNLGRP_IPV4_ROUTE);
        events.join(RTNLGRP_IPV4_RULE);
        events.join(RTNLGRP_NEXTHOP);
        events.join(FdbChange.GROUP);
        thread = Thread.ofPlatform().daemon().name("weave-bridge-follower").unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        try {
            while (waiting.await(NetlinkWait.FOR_EVER)) {
                take();
            }
        } catch (LinuxException e) {
            LOG.log(Level.ERROR, "cannot monitor the bridge any more: " + e.getMessage());
        }
    }

    private void take() {
        long lostBefore = events.lost();
        try {
            List<NetlinkMessage> messages = events.receive();
            while (!messages.isEmpty()) {
                messages.forEach(this::tell);
                messages = events.receive();
            }
        } catch (MalformedMessageException e) {
            reportLoss();
        }
        if (events.lost() != lostBefore) {
            reportLoss();
        }
    }

    private void reportLoss() {
        onFlowRoutes.run();
        listener.lostSomething();
    }

    private void tell(NetlinkMessage message) {
        if (FlowRoutes.mayChangeBy(message)) {
            onFlowRoutes.run();
        }
        switch (message.type()) {
            case RTM_NEWLINK, RTM_DELLINK -> listener.linksChanged();
            case RTM_NEWROUTE,
                    RTM_DELROUTE,
                    RTM_NEWADDR,
                    RTM_DELADDR,
                    RTM_NEWRULE,
                    RTM_DELRULE,
                    RTM_NEWNEXTHOP,
                    RTM_DELNEXTHOP ->
                    listener.routesChanged();
            case RTM_NEWQDISC, RTM_DELQDISC, RTM_NEWTFILTER, RTM_DELTFILTER ->
                    listener.controlChanged(
                            Tcmsg.tcm_ifindex(message.memory(), message.body(Tcmsg.SIZE)));
            default -> FdbChange.of(message).ifPresent(listener::entryChanged);
        }
    }

    @Override
    public void close() {
        waiting.end();
        try {
            if (thread.isAlive()) {
                thread.join(STOP_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        events.close();
        waiting.close();
    }
}
