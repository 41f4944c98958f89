package weave.tools.mtu;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import weave.core.fastdp.VxlanLayout;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.vxlan.device.VxlanNames;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.host.OdpNames;
import weave.tools.host.WeaveBridge;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.workload.namespace.ContainerEnds;

/** Applies a changed MTU to the daemon's links and to running containers. Used by one thread. */
final class LinkMtus {
    private final String bridge;
    private final List<String> ownNames;
    private final Predicate<Link> hasOwnMtu;

    /**
     * @param hasOwnMtu whether a port's runtime has requested its MTU
     */
    LinkMtus(NodeConfig config, Predicate<Link> hasOwnMtu) {
        this.bridge = config.bridge();
        this.hasOwnMtu = hasOwnMtu;
        OdpNames odp = OdpNames.of(bridge);
        int udpPort = config.port() + VxlanLayout.PORT_OFFSET;
        // The bridge comes last: until it is set, it follows its smallest port.
        ownNames =
                List.of(
                        WeaveBridge.tapName(bridge),
                        VxlanNames.standIn(udpPort),
                        odp.bridgeEnd(),
                        odp.datapathEnd(),
                        bridge);
    }

    /**
     * Changes the daemon's links, and the containers that have one of the former MTUs.
     *
     * @return whether the namespace of each such container was found
     */
    boolean apply(HostSnapshot host, Set<Integer> former, int mtu) {
        Set<Integer> due =
                host.bridgeAndPorts(bridge).stream()
                        .filter(port -> port.leadsToNamespace() && former.contains(port.mtu()))
                        .filter(hasOwnMtu.negate())
                        .map(Link::index)
                        .collect(Collectors.toSet());
        Set<Integer> found = new HashSet<>();
        List<Integer> followed = new ArrayList<>();
        if (!due.isEmpty()) {
            ContainerEnds.visit(
                    due,
                    end -> {
                        found.add(end.peerIndex());
                        if ((end.mtu() == mtu || former.contains(end.mtu())) && follow(end, mtu)) {
                            followed.add(end.peerIndex());
                        }
                    });
        }
        try (Links links = new Links()) {
            followed.forEach(port -> links.byIndex(port).ifPresent(it -> set(links, it, mtu)));
            ownNames.forEach(name -> links.byName(name).ifPresent(it -> set(links, it, mtu)));
        }
        return found.containsAll(due);
    }

    /** In the container's namespace. A guest behind a bridge or a TAP there would not follow. */
    private static boolean follow(Link end, int mtu) {
        try (Links links = new Links()) {
            boolean servesGuest =
                    end.masterIndex() != 0 || links.all().stream().anyMatch(LinkMtus::isTap);
            if (!servesGuest) {
                set(links, end, mtu);
            }
            return !servesGuest;
        }
    }

    /** A VPN's TUN device has the same kind, but no MAC address. */
    private static boolean isTap(Link link) {
        return link.kind().equals("macvtap") || (link.kind().equals("tun") && link.mac() != 0);
    }

    private static void set(Links links, Link link, int mtu) {
        try {
            if (link.mtu() != mtu) {
                links.setMtu(link, mtu);
            }
        } catch (LinuxException refused) {
            if (refused.errno() != Errno.ENODEV) {
                throw refused;
            }
        }
    }
}
