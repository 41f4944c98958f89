package weave.tools.workload.namespace;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.kernel.link.Route;
import weave.kernel.link.Routes;
import weave.linux.LinuxException;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.namespace.AttachedContainers.Attached;
import weave.tools.workload.namespace.AttachedContainers.Entrance;

/**
 * Finds the default routes and resolvers that containers reach without the overlay. It remembers
 * their namespaces, so that only a {@link #search} lists the host's processes. Not thread-safe.
 */
public final class EgressPaths {
    private static final Path NAMESPACE_FILES = Path.of("/etc/netns");
    private static final int LOOPBACK_INDEX = 1;

    private final HostState host;
    private final String bridge;
    private final Map<Integer, Place> places = new HashMap<>();

    private record Place(long inode, List<Entrance> entrances) {}

    /**
     * @param bypasses such as {@code its IPv4 default route is on eth0}
     * @param mayChange whether the container can get or lose one without a new interface
     */
    public record Result(List<String> bypasses, boolean mayChange) {}

    public EgressPaths(HostState host, String bridge) {
        this.host = host;
        this.bridge = bridge;
    }

    /** Finds the namespaces behind these ports, and forgets all others. */
    public void search(Set<Integer> ports) {
        places.clear();
        if (ports.isEmpty()) {
            return;
        }
        try (Namespace own = Namespace.current()) {
            AttachedContainers.entrances(own)
                    .forEach((inode, entrances) -> {
                        for (Attached found : AttachedContainers.in(entrances, inode, own, ports)) {
                            places.put(found.port(), new Place(inode, entrances));
                        }
                    });
        }
    }

    /** Empty if the last search has not found the port's container, or that has ended since. */
    public Optional<Result> inspect(int port) {
        Place place = places.get(port);
        if (place == null) {
            return Optional.empty();
        }
        HostSnapshot now = host.snapshot();
        Set<Integer> ports =
                now.bridgeAndPorts(bridge).stream().map(Link::index).collect(Collectors.toSet());
        try (Namespace own = Namespace.current();
                Namespace inside = AttachedContainers.open(place.entrances, place.inode)) {
            if (inside == null) {
                return Optional.empty();
            }
            ContainerResolvers resolvers = resolvers(place.entrances);
            return Optional.of(inside.call(() -> inspectHere(own, ports, resolvers)));
        }
    }

    /** A process that shares the host's mounts has only entered the network namespace. */
    private static ContainerResolvers resolvers(List<Entrance> entrances) {
        List<Long> ofHost = List.of(mounts("1"), mounts("self"));
        Stream<Path> ofProcesses =
                entrances.stream()
                        .filter(one -> one.pid() > 0)
                        .map(one -> Integer.toString(one.pid()))
                        .filter(pid -> !ofHost.contains(mounts(pid)))
                        .map(pid -> Path.of("/proc", pid, "root/etc"));
        Stream<Path> ofNames =
                entrances.stream()
                        .filter(one -> one.pid() == 0)
                        .map(one -> NAMESPACE_FILES.resolve(one.path().getFileName()));
        return Stream.concat(ofProcesses, ofNames)
                .flatMap(directory -> ContainerResolvers.readFrom(directory).stream())
                .findFirst()
                .orElse(ContainerResolvers.NONE);
    }

    private static long mounts(String process) {
        return Identity.inodeOf(Path.of("/proc", process, "ns/mnt"));
    }

    private static Result inspectHere(
            Namespace host, Set<Integer> ports, ContainerResolvers resolvers) {
        try (Links links = new Links();
                Routes routes = new Routes()) {
            List<Link> overlay = AttachedContainers.endsHere(links, host, ports);
            Map<Integer, String> others =
                    links.all().stream()
                            .filter(link -> link.isUp() && leadsOut(link))
                            .filter(link ->
                                    overlay.stream().noneMatch(o -> o.index() == link.index()))
                            .collect(Collectors.toMap(Link::index, Link::name));
            Optional<Route> ipv4 = firstDefault(routes.all());
            Optional<Route> ipv6 = firstDefault(routes.allOfIpv6());
            List<String> bypasses = new ArrayList<>();
            ipv4.map(route -> others.get(route.linkIndex()))
                    .ifPresent(link -> bypasses.add("its IPv4 default route is on " + link));
            ipv6.map(route -> others.get(route.linkIndex()))
                    .ifPresent(link -> bypasses.add("its IPv6 default route is on " + link));
            for (InetAddress resolver : resolvers.own()) {
                routeTo(routes, resolver)
                        .map(route -> others.get(route.linkIndex()))
                        .ifPresent(link -> bypasses.add(via(resolver, link)));
            }
            // Docker forwards no queries of a container that has only internal networks.
            if (ipv4.isPresent() || ipv6.isPresent()) {
                resolvers.viaHost().forEach(one -> bypasses.add(via(one, "Docker, from the host")));
            }
            return new Result(bypasses, !others.isEmpty() || !bypasses.isEmpty());
        }
    }

    /** A tunnel or a bridge within the container still sends through one of its other links. */
    private static boolean leadsOut(Link link) {
        return link.peerNamespaceId() >= 0
                || (link.kind().isEmpty() && link.index() != LOOPBACK_INDEX);
    }

    /** The kernel lists the routes to one destination by ascending metric. */
    private static Optional<Route> firstDefault(List<Route> all) {
        return all.stream().filter(route -> route.prefixLength() == 0).findFirst();
    }

    private static Optional<Route> routeTo(Routes routes, InetAddress address) {
        try {
            return routes.to(address);
        } catch (LinuxException _) {
            // A blackhole or prohibit route.
            return Optional.empty();
        }
    }

    private static String via(InetAddress resolver, String way) {
        return "its resolver " + Cidr.text(resolver) + " is reached through " + way;
    }
}
