package weave.tools.host.managers;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import weave.kernel.link.Addresses;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Links;
import weave.kernel.vxlan.device.Devices;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.host.InterfaceSettings;
import weave.tools.host.WeaveBridge;
import weave.tools.host.monitor.HostSnapshot;

/**
 * Undoes what a network manager has set on the daemon's links: another MTU, another master, and
 * addresses with their routes. The bridge keeps its addresses, because an operator may want them.
 */
public final class ClaimRepair {
    private static final Logger LOG = System.getLogger("weaved.host");

    private final String bridge;
    private final IntSupplier mtu;
    private final Predicate<Link> keepsMtu;

    /**
     * @param keepsMtu whether a link is meant to differ from the containers' MTU
     */
    public ClaimRepair(String bridge, IntSupplier mtu, Predicate<Link> keepsMtu) {
        this.bridge = bridge;
        this.mtu = mtu;
        this.keepsMtu = keepsMtu;
    }

    /**
     * @param isReleased whether the manager has given a link up. Only then is it taken from the
     *     manager's bridge, because networkd would put it back at once
     * @throws LinuxException if the kernel refuses, after the other links were repaired
     */
    public void repair(HostSnapshot host, List<Link> affected, Predicate<Link> isReleased) {
        LinuxException failure = null;
        try (Links links = new Links();
                Addresses addresses = new Addresses()) {
            for (Link link : affected) {
                try {
                    if (!link.name().equals(bridge)) {
                        removeAddresses(addresses, link, host.addressesOf(link));
                        if (isReleased.test(link) && hasForeignMaster(host, link)) {
                            links.clearMaster(link);
                        }
                    }
                    restoreMtu(links, link);
                } catch (LinuxException refused) {
                    boolean isGone =
                            refused.errno() == Errno.ENODEV
                                    || refused.errno() == Errno.EADDRNOTAVAIL;
                    failure = isGone ? failure : refused;
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** A manager cannot add a port to an Open vSwitch datapath by itself. */
    private boolean hasForeignMaster(HostSnapshot host, Link link) {
        return host.link(link.masterIndex())
                .filter(master ->
                        !master.name().equals(bridge) && !master.kind().equals("openvswitch"))
                .isPresent();
    }

    /** The kernel removes a link's routes with its last IPv4 address, and with IPv6. */
    private static void removeAddresses(Addresses kernel, Link link, List<LinkAddress> present) {
        if (!isTunnel(link) && InterfaceSettings.hasIpv6(link.name())) {
            InterfaceSettings.ofPort(link.name());
        }
        for (LinkAddress one : present) {
            if (one.address() instanceof Inet4Address) {
                kernel.delete(link, one.address(), one.prefixLength());
                LOG.log(Level.WARNING, "removed the address " + one + " from " + link.name());
            }
        }
    }

    private void restoreMtu(Links links, Link link) {
        int wanted = isTunnel(link) ? Math.max(link.mtu(), Devices.VXLAN_MTU) : mtu.getAsInt();
        // Frames are redirected to the upcall TAP whatever its MTU.
        boolean isExempt =
                link.name().equals(WeaveBridge.upcallTapName(bridge))
                        || (!isTunnel(link) && keepsMtu.test(link));
        if (link.mtu() != wanted && !isExempt) {
            links.setMtu(link, wanted);
            LOG.log(
                    Level.INFO,
                    "changed the MTU of " + link.name() + " from " + link.mtu() + " to " + wanted);
        }
    }

    private static boolean isTunnel(Link link) {
        return link.kind().equals("vxlan");
    }
}
