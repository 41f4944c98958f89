package weave.tools.workload.namespace;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Addresses;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.linux.LinuxException;
import weave.tools.host.OwnLinks;

/**
 * Finds out who is attached to a bridge by looking: into every namespace that has a name or a
 * process, for interfaces whose other end is a port of the bridge. So those are found, too, that
 * were attached before this daemon ran, or by another program.
 */
public final class AttachedContainers {
    private static final Logger LOG = System.getLogger("weaved.host");
    private static final Path PROCESSES = Path.of("/proc");
    private static final String VETH = "veth";

    private final String bridge;

    public AttachedContainers(String bridge) {
        this.bridge = bridge;
    }

    /**
     * A container's interface.
     *
     * @param inode of its namespace
     * @param containers the ids of all whose processes are in it
     * @param name what the interface is called there
     * @param port the index of its other end, on the bridge
     * @param mac 48 bits
     * @param traffic of the interface
     */
    public record Attached(
            String ident,
            long inode,
            List<String> containers,
            String name,
            int port,
            long mac,
            List<Cidr> addresses,
            Traffic traffic) {
        public Attached with(List<Cidr> others) {
            return new Attached(ident, inode, containers, name, port, mac, others, traffic);
        }

        /**
         * Adds the addresses that it was given, of each family in which the interface has none. A
         * container that runs a virtual machine moves them to that guest, behind a bridge.
         */
        public Attached withMoved(Collection<Cidr> given) {
            Stream<Cidr> moved =
                    given.stream()
                            .filter(one ->
                                    addresses.stream()
                                            .noneMatch(own -> own.isIpv4() == one.isIpv4()));
            return with(
                    Stream.concat(addresses.stream(), moved)
                            .distinct()
                            .sorted(Comparator.comparing(one -> !one.isIpv4()))
                            .toList());
        }
    }

    /**
     * Where a namespace can be entered.
     *
     * @param controlGroup what the kernel tells of that of a process; {@code null} for a name
     */
    public record Entrance(Path path, Path controlGroup) {
        /** The process; 0 for a name. */
        public int pid() {
            return controlGroup == null ? 0 : Integer.parseInt(path.getName(1).toString());
        }
    }

    /** All of them. */
    public List<Attached> list() {
        return list(_ -> true);
    }

    /** Those that were attached one by one, and whose end is noticed by their ports. */
    public List<Attached> listOwn() {
        return list(port ->
                !port.name().startsWith(OwnLinks.CNI_PORT_PREFIX)
                        && !port.name().startsWith(OwnLinks.DOCKER_PORT_PREFIX));
    }

    /** Those that Docker has plugged in, which tells when they end. */
    public List<Attached> listOfDocker() {
        return list(port -> port.name().startsWith(OwnLinks.DOCKER_PORT_PREFIX));
    }

    private List<Attached> list(Predicate<Link> wanted) {
        try (Links links = new Links()) {
            int index = links.byName(bridge).map(Link::index).orElse(-1);
            return behind(ports(links, link -> link.masterIndex() == index && wanted.test(link)));
        }
    }

    /** Those who were on a bridge that is no more, be it this one or another's. */
    public static List<Attached> loose() {
        try (Links links = new Links()) {
            return behind(ports(links, HostEnds::isLoose));
        }
    }

    /** The ids of the containers whose processes are in a namespace. */
    public static List<String> inNamespace(long inode) {
        try (Namespace host = Namespace.current()) {
            return containers(entrances(host).getOrDefault(inode, List.of()));
        }
    }

    private static List<String> containers(List<Entrance> ways) {
        return Identity.containers(
                        ways.stream().map(Entrance::controlGroup).filter(Objects::nonNull).toList())
                .toList();
    }

    /** Who is at the other ends of ports. */
    public static List<Attached> behind(Set<Integer> ports) {
        List<Attached> found = new ArrayList<>();
        try (Namespace host = Namespace.current()) {
            Map<Long, List<Entrance>> entrances = ports.isEmpty() ? Map.of() : entrances(host);
            entrances.forEach((inode, ways) -> found.addAll(in(ways, inode, host, ports)));
        }
        return found;
    }

    /** Indexes of the host's ends of veth pairs. */
    private static Set<Integer> ports(Links links, Predicate<Link> wanted) {
        return links.all().stream()
                .filter(link -> link.kind().equals(VETH) && wanted.test(link))
                .map(Link::index)
                .collect(Collectors.toSet());
    }

    /**
     * Who is in a namespace.
     *
     * @param ways into it; processes that have ended since are passed over
     */
    static List<Attached> in(List<Entrance> ways, long inode, Namespace host, Set<Integer> ports) {
        try (Namespace namespace = open(ways, inode)) {
            if (namespace == null) {
                return List.of();
            }
            List<String> containers = containers(ways);
            return namespace.call(() -> look(containers, inode, host, ports));
        } catch (LinuxException gone) {
            // Namespaces come and go.
            LOG.log(Level.DEBUG, "not looked into: {0}", gone.getMessage());
            return List.of();
        }
    }

    /** By the first way that still leads there; {@code null} if none does. */
    static Namespace open(List<Entrance> ways, long inode) {
        for (Entrance way : ways) {
            try {
                Namespace namespace = Namespace.ofPath(way.path);
                if (namespace.inode() == inode) {
                    return namespace;
                }
                namespace.close();
            } catch (LinuxException gone) {
                LOG.log(Level.DEBUG, "not entered: {0}", gone.getMessage());
            }
        }
        return null;
    }

    private static List<Attached> look(
            List<String> containers, long inode, Namespace host, Set<Integer> ports) {
        String ident = containers.isEmpty() ? Identity.ofNamespace(inode) : containers.getFirst();
        try (Links links = new Links();
                Addresses addresses = new Addresses()) {
            Map<String, Traffic> traffic = Traffic.here();
            return endsHere(links, host, ports).stream()
                    .map(link ->
                            new Attached(
                                    ident,
                                    inode,
                                    containers,
                                    link.name(),
                                    link.peerIndex(),
                                    link.mac(),
                                    ContainerInterface.of(addresses, link),
                                    traffic.getOrDefault(link.name(), Traffic.NONE)))
                    .toList();
        }
    }

    /** The interfaces of the calling thread's namespace whose other ends are among these ports. */
    static List<Link> endsHere(Links links, Namespace host, Set<Integer> ports) {
        int hostId = links.idOf(host);
        return (hostId < 0 ? List.<Link>of() : links.all())
                .stream()
                        .filter(link ->
                                link.kind().equals(VETH) && link.peerNamespaceId() == hostId)
                        .filter(link -> ports.contains(link.peerIndex()))
                        .toList();
    }

    /** Every namespace but the host's, with all ways into it: any process may end at once. */
    public static Map<Long, List<Entrance>> entrances(Namespace host) {
        Map<Long, List<Entrance>> entrances = new LinkedHashMap<>();
        for (Path process : entries(PROCESSES, "[0-9]*")) {
            Path path = process.resolve("ns/net");
            add(entrances, new Entrance(path, process.resolve("cgroup")));
        }
        for (Path name : entries(Identity.NAMED, "*")) {
            add(entrances, new Entrance(name, null));
        }
        entrances.remove(0L);
        entrances.remove(host.inode());
        return entrances;
    }

    private static void add(Map<Long, List<Entrance>> entrances, Entrance way) {
        entrances.computeIfAbsent(Identity.inodeOf(way.path), _ -> new ArrayList<>()).add(way);
    }

    static List<Path> entries(Path folder, String glob) {
        List<Path> entries = new ArrayList<>();
        if (Files.isDirectory(folder)) {
            try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder, glob)) {
                stream.forEach(entries::add);
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "{0}: {1}", folder, e.getMessage());
            }
        }
        return entries;
    }
}
