package weave.tools.kubernetes;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import weave.kernel.netlink.NetlinkListener;
import weave.kernel.netlink.NetlinkWait;
import weave.linux.LinuxException;
import weave.linux.netlink.NetlinkConstants;
import weave.linux.netlink.RtnetlinkConstants;

/** Calls a listener when the kernel reports that an IP address was added or removed. */
final class AddressNotifier implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");

    private final NetlinkListener events = new NetlinkListener(NetlinkConstants.NETLINK_ROUTE);
    private final NetlinkWait wait = new NetlinkWait(events);
    private boolean isClosed;

    /**
     * @param changed must not block
     * @throws LinuxException if the kernel refuses
     */
    AddressNotifier(Runnable changed) {
        events.join(RtnetlinkConstants.RTNLGRP_IPV4_IFADDR);
        events.join(RtnetlinkConstants.RTNLGRP_IPV6_IFADDR);
        Thread.ofPlatform().daemon().name("weaved-addresses").start(() -> run(changed));
    }

    private void run(Runnable changed) {
        try {
            while (wait.await(NetlinkWait.FOR_EVER)) {
                events.discard();
                changed.run();
            }
        } catch (LinuxException refused) {
            LOG.log(Level.WARNING, "no more notifications of addresses: " + refused.getMessage());
        } finally {
            release();
        }
    }

    private synchronized void release() {
        isClosed = true;
        wait.close();
        events.close();
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            wait.end();
        }
    }
}
