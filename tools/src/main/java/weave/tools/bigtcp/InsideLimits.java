package weave.tools.bigtcp;

import static weave.kernel.uplink.OffloadLimits.LEGACY;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import weave.kernel.link.Addresses;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Routes;
import weave.kernel.uplink.LinkOffloads;
import weave.kernel.uplink.OffloadLimits;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.workload.namespace.ContainerEnds;

/**
 * Sets the limits of the datapath's links and of containers' interfaces, once for each link and
 * value. Used by one thread.
 */
final class InsideLimits {
    /** The applied limits, by the index of the link or port. */
    private final Map<Integer, Integer> ofHost = new HashMap<>();

    private final Map<Integer, GsoSizes> ofContainers = new ConcurrentHashMap<>();

    /** For the VXLAN devices and the host's ends of veth pairs, which no socket sends by. */
    void applyToHost(LinkOffloads kernel, List<Link> links, int size) {
        ofHost.keySet().retainAll(indexes(links));
        for (Link link : links) {
            if (ofHost.getOrDefault(link.index(), 0) != size) {
                change(kernel, link, state -> OffloadLimits.of(Math.min(size, state.sizeMax())));
                ofHost.put(link.index(), size);
            }
        }
    }

    /** Returns whether the other end of every port was found. */
    boolean applyToContainers(List<Link> ports, GsoSizes sizes) {
        Set<Integer> due = indexes(ports);
        ofContainers.keySet().retainAll(due);
        due.removeIf(port -> sizes.equals(ofContainers.get(port)));
        if (!due.isEmpty()) {
            ContainerEnds.visit(
                    due,
                    end -> {
                        applyHere(end, sizes);
                        ofContainers.put(end.peerIndex(), sizes);
                    });
        }
        return due.stream().allMatch(port -> sizes.equals(ofContainers.get(port)));
    }

    /** A limit below the default is the container's own choice, and stays. */
    private static void applyHere(Link end, GsoSizes sizes) {
        try (LinkOffloads kernel = new LinkOffloads()) {
            if (change(kernel, end, state -> withSizes(state, sizes))) {
                refreshSockets(end);
            }
        }
    }

    private static OffloadLimits withSizes(LinkOffloads.State state, GsoSizes sizes) {
        OffloadLimits now = state.limits();
        return Math.min(now.gsoIpv4(), now.gsoIpv6()) < LEGACY
                ? now
                : now.withGso(
                        Math.min(sizes.ipv4(), state.sizeMax()),
                        Math.min(sizes.ipv6(), state.sizeMax()));
    }

    /** Returns whether the limits have changed. A link that is gone has not. */
    private static boolean change(
            LinkOffloads kernel, Link link, Function<LinkOffloads.State, OffloadLimits> wanted) {
        try {
            var next =
                    kernel.read(link)
                            .filter(state -> !wanted.apply(state).equals(state.limits()))
                            .map(wanted);
            next.ifPresent(limits -> kernel.set(link, limits));
            return next.isPresent();
        } catch (LinuxException refused) {
            if (refused.errno() != Errno.ENODEV) {
                throw refused;
            }
            return false;
        }
    }

    /**
     * A socket caches its interface's limit with its route. Adding a route invalidates that cache;
     * one to the interface's own address has no other effect.
     */
    private static void refreshSockets(Link end) {
        try (Addresses addresses = new Addresses();
                Routes routes = new Routes()) {
            for (LinkAddress own : addresses.of(end)) {
                int bits = own.address().getAddress().length * Byte.SIZE;
                if (!own.address().isLinkLocalAddress()
                        && routes.addOnLink(end, own.address(), bits)) {
                    routes.deleteOnLink(end, own.address(), bits);
                }
            }
        } catch (LinuxException _) {
            // The interface is down or gone, and so has no working socket.
        }
    }

    private static Set<Integer> indexes(List<Link> links) {
        return links.stream().map(Link::index).collect(Collectors.toCollection(HashSet::new));
    }
}
