package weave.tools.host;

import java.time.Duration;
import weave.kernel.netlink.NetlinkListener;
import weave.kernel.netlink.NetlinkWait;
import weave.linux.netlink.NetlinkConstants;
import weave.linux.netlink.RtnetlinkConstants;

/**
 * Waits until the kernel tells that links have changed: so whoever looks after them sleeps as long
 * as nothing happens. Links are those of the network namespace that the opening thread is in.
 */
public final class LinkNotices implements AutoCloseable {
    private static final Duration SETTLED = Duration.ofMillis(100);

    private final NetlinkListener events = new NetlinkListener(NetlinkConstants.NETLINK_ROUTE);
    private final NetlinkWait waiting = new NetlinkWait(events);

    public LinkNotices() {
        events.join(RtnetlinkConstants.RTNLGRP_LINK);
    }

    /** Counts changes of the links' addresses too. Call it before the first {@link #await}. */
    public void includeAddresses() {
        events.join(RtnetlinkConstants.RTNLGRP_IPV4_IFADDR);
        events.join(RtnetlinkConstants.RTNLGRP_IPV6_IFADDR);
    }

    /**
     * Returns at the next change, or when the time is over. One thread waits.
     *
     * @return false after {@link #end}
     */
    public boolean await(Duration atMost) {
        boolean goesOn = waiting.await((int) atMost.toMillis()) && isSettled();
        events.discard();
        return goesOn;
    }

    /** Each new container is several changes, and many may start at once. */
    private static boolean isSettled() {
        try {
            Thread.sleep(SETTLED);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Any thread may call this. */
    public void end() {
        waiting.end();
    }

    /** When nobody waits any more. */
    @Override
    public void close() {
        events.close();
        waiting.close();
    }
}
