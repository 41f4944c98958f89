package weave.kernel.uplink;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.udp.NextHops.NextHop;
import weave.core.udp.UdpAddress;
import weave.kernel.link.Addresses;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Links;
import weave.kernel.link.Neighbour;
import weave.kernel.link.Neighbours;
import weave.linux.LinuxException;

/**
 * Finds out by which next hops of one link destinations are reached, from what the kernel knows at
 * the moment. It leaves out the destinations whose next hop the kernel does not know yet, that it
 * reaches by another link or by a route for each flow, or whose packets it encapsulates or
 * encrypts: the kernel has to send to those. Works in the network namespace of the thread that
 * makes it. Used by one thread.
 */
public final class NextHopSearch implements AutoCloseable {
    private final int linkIndex;
    private final InetAddress onlySource;
    private final Links links = new Links();
    private final UplinkResolver resolver = new UplinkResolver();
    private final FlowRoutes flowRoutes = FlowRoutes.toSeveralPorts();
    private final Neighbours neighbours = new Neighbours();
    private final Addresses addresses = new Addresses();

    /**
     * @param linkIndex the index of an Ethernet link
     * @param onlySource the only one of our addresses that may be sent from; {@code null} for any
     */
    public NextHopSearch(int linkIndex, InetAddress onlySource) {
        this.linkIndex = linkIndex;
        this.onlySource = onlySource;
    }

    /**
     * Returns the next hops of those destinations of which everything is known. Returns none while
     * the link is down or gone.
     */
    public List<NextHop> find(Collection<InetAddress> destinations) {
        Optional<Link> found = usableLink();
        if (found.isEmpty()) {
            return List.of();
        }
        Link link = found.get();
        Map<InetAddress, Long> macs = new HashMap<>();
        for (Neighbour neighbour : neighbours.of(link)) {
            if (neighbour.mac() != 0) {
                macs.put(neighbour.address(), neighbour.mac());
            }
        }
        List<NextHop> hops = new ArrayList<>();
        for (InetAddress destination : destinations) {
            pathTo(destination, link)
                    .filter(_ -> !hasSeveralRoutes(destination))
                    .flatMap(path -> hop(path, destination, macs))
                    .ifPresent(hops::add);
        }
        return hops;
    }

    /**
     * Has the kernel check that the next hops of destinations can still be reached, as it does when
     * it sends to them itself. It does not see what we send past it, and would forget them.
     *
     * @throws LinuxException if it refuses some of them, for example because its table is full; the
     *     others are checked nevertheless
     */
    public void use(Collection<InetAddress> destinations) {
        Optional<Link> link = usableLink();
        if (link.isEmpty()) {
            return;
        }
        Set<InetAddress> nextHops = new LinkedHashSet<>();
        for (InetAddress destination : destinations) {
            pathTo(destination, link.get())
                    .ifPresent(path -> nextHops.add(path.nextHop(destination)));
        }
        LinuxException refused = null;
        for (InetAddress next : nextHops) {
            try {
                neighbours.use(link.get(), next);
            } catch (LinuxException e) {
                refused = e;
            }
        }
        if (refused != null) {
            throw refused;
        }
    }

    /** Lists our own addresses on the link, except IPv6 link-local ones, which no overlay uses. */
    public List<InetAddress> ownAddresses() {
        return links.byIndex(linkIndex).stream()
                .flatMap(link -> addresses.of(link).stream())
                .map(LinkAddress::address)
                .filter(ip -> ip instanceof Inet4Address || !ip.isLinkLocalAddress())
                .toList();
    }

    /** Invalidates the cached {@link FlowRoutes}. */
    void flowRoutesChanged() {
        flowRoutes.invalidate();
    }

    private Optional<Link> usableLink() {
        return links.byIndex(linkIndex)
                .filter(link -> link.isUp() && link.hasCarrier() && link.mac() != 0);
    }

    private Optional<UplinkPath> pathTo(InetAddress destination, Link link) {
        try {
            return resolver.path(destination, Optional.empty(), DeviceGraph.of(List.of(link)))
                    .filter(UplinkPath::isPlain);
        } catch (LinuxException forbidden) {
            // A route forbids this destination. The kernel tells that to whoever sends by the
            // kernel.
            return Optional.empty();
        }
    }

    private boolean hasSeveralRoutes(InetAddress destination) {
        boolean isMultipath = resolver.isMultipath(destination);
        return flowRoutes.cause(destination, Optional.empty(), isMultipath, resolver).isPresent();
    }

    private Optional<NextHop> hop(
            UplinkPath path, InetAddress destination, Map<InetAddress, Long> macs) {
        Long mac = macs.get(path.nextHop(destination));
        InetAddress source = path.source().orElse(null);
        if (mac == null || source == null) {
            return Optional.empty();
        }
        if (onlySource != null && !onlySource.equals(source)) {
            return Optional.empty();
        }
        return Optional.of(
                new NextHop(
                        UdpAddress.of(destination, 0),
                        UdpAddress.of(source, 0),
                        path.link().mac(),
                        mac,
                        path.mtu(),
                        path.link().mtu()));
    }

    @Override
    public void close() {
        links.close();
        resolver.close();
        neighbours.close();
        addresses.close();
    }
}
