package weave.kernel.vxlan;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.TimeUnit;
import weave.core.peer.PeerName;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.MacEntries;
import weave.kernel.vxlan.maps.PeerEntries;
import weave.linux.Errno;
import weave.linux.LinuxException;

/**
 * Sees to it that there is always room for MAC addresses in the kernel, and tells who takes most of
 * it. Used by one thread, except {@link #troubles}.
 */
final class MacRoom {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    /** With fewer addresses than this, the crowd is over. */
    private static final int CROWDED = DatapathMaps.MACS_MAX / 4 * 3;

    /**
     * A MAC address's entry is removed after this time, so that user space sees a frame of this
     * address again.
     */
    private static final int MAC_SECONDS_MAX = 300;

    private final MacEntries macs;
    private final PeerEntries peers;
    private final Links links;

    /** Who has lost addresses, in words; "" if nobody has lately. */
    private volatile String busiest = "";

    MacRoom(MacEntries macs, PeerEntries peers, Links links) {
        this.macs = macs;
        this.peers = peers;
        this.links = links;
    }

    /** Adds an address. If there is no room, whoever has the most loses the oldest ones first. */
    void put(Runnable put) {
        try {
            put.run();
        } catch (LinuxException refused) {
            if (refused.errno() != Errno.E2BIG) {
                throw refused;
            }
            tell(macs.makeRoom());
            put.run();
        }
    }

    void putRemote(long mac, int shortId) {
        put(() -> macs.putRemote(mac, shortId, nowSeconds()));
    }

    private static int nowSeconds() {
        return (int) TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
    }

    private void tell(MacEntries.Source source) {
        String who =
                source.isLocal()
                        ? "port " + links.byIndex(source.target()).map(Link::name).orElse("?")
                        : "peer " + PeerName.format(peers.principalOf(source.target()));
        if (!busiest.equals(who)) {
            busiest = who;
            LOG.log(Level.WARNING, "fast datapath: " + text(who));
        }
    }

    private static String text(String who) {
        return "too many MAC addresses, most of them behind "
                + who
                + ", whose oldest entries are evicted; others are not affected";
    }

    /** Removes old remote addresses, and forgets who had too many if that is over. */
    void sweep() {
        macs.removeRemoteOlder(nowSeconds() - MAC_SECONDS_MAX);
        if (macs.count() < CROWDED) {
            busiest = "";
        }
    }

    /** Says who has too many; empty if nobody has. May be called on any thread. */
    List<String> troubles() {
        String who = busiest;
        return who.isEmpty() ? List.of() : List.of(text(who));
    }

    /**
     * For a neighbour to which user space sends some frames. After a restart only the kernel knows
     * its MACs, and user space would flood. Their next frames now cause upcalls, from which both
     * learn.
     */
    void relearnBehind(long peer) {
        macs.removeRemote(shortId -> peers.snapshot().nextHop(peers.principalOf(shortId)) == peer);
    }
}
