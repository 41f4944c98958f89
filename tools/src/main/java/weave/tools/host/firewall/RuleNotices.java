package weave.tools.host.firewall;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import weave.kernel.netlink.NetlinkListener;
import weave.kernel.netlink.NetlinkWait;
import weave.linux.LinuxException;
import weave.linux.netlink.NetfilterConstants;
import weave.linux.netlink.NetlinkConstants;
import weave.linux.xfrm.XfrmConstants;

/**
 * Hears from the kernel that rules of nftables or policies of IPsec have changed in the network
 * namespace that the opening thread is in. Of other filters the kernel tells nobody. One thread
 * listens.
 */
final class RuleNotices {
    private final List<NetlinkListener> listeners = new ArrayList<>();
    private final NetlinkWait waiting;

    /** A kernel may lack either; then nothing of that kind changes. */
    RuleNotices() {
        listen(NetlinkConstants.NETLINK_NETFILTER, NetfilterConstants.NFNLGRP_NFTABLES);
        listen(NetlinkConstants.NETLINK_XFRM, XfrmConstants.XFRMNLGRP_POLICY);
        waiting = new NetlinkWait(listeners);
    }

    private void listen(int protocol, int group) {
        try {
            NetlinkListener listener = new NetlinkListener(protocol);
            listeners.add(listener);
            listener.join(group);
        } catch (LinuxException absent) {
            // What such a kernel learns later, with a module, is seen at the next thorough look.
        }
    }

    /**
     * Sleeps until something changes, or the time is over.
     *
     * @return false after {@link #closeAfter}
     */
    boolean await(Duration atMost) {
        return waiting.await(Math.toIntExact(atMost.toMillis()));
    }

    /** Whether anything has changed since the last call. Never blocks. */
    boolean haveCome() {
        boolean come = false;
        for (NetlinkListener listener : listeners) {
            come |= listener.discard();
        }
        return come;
    }

    /** Stops the listening thread, waits until it has ended, and closes the sockets. */
    void closeAfter(Thread listening) {
        waiting.end();
        listening.interrupt();
        try {
            listening.join();
            waiting.close();
            listeners.forEach(NetlinkListener::close);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
