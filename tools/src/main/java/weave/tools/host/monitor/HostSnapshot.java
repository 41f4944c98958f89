package weave.tools.host.monitor;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.kernel.link.Addresses;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Links;
import weave.kernel.link.Route;
import weave.kernel.link.Routes;

/**
 * The host's links and addresses at one moment; immutable. The monitor returns the same object
 * until the kernel announces a change, so readers may cache what they derive from it.
 */
public final class HostSnapshot {
    private final List<Link> links;
    private final List<LinkAddress> addresses;
    private final Map<String, Link> byName = new HashMap<>();
    private final Map<Integer, Link> byIndex = new HashMap<>();
    private final Map<Integer, List<LinkAddress>> byLink;
    private final Set<InetAddress> expiring;

    HostSnapshot(List<Link> links, List<LinkAddress> addresses) {
        this(links, addresses, Set.of());
    }

    HostSnapshot(List<Link> links, List<LinkAddress> addresses, Set<InetAddress> expiring) {
        this.expiring = Set.copyOf(expiring);
        this.links = List.copyOf(links);
        this.addresses = List.copyOf(addresses);
        for (Link link : links) {
            byName.put(link.name(), link);
            byIndex.put(link.index(), link);
        }
        byLink =
                addresses.stream()
                        .collect(
                                Collectors.groupingBy(
                                        LinkAddress::linkIndex, Collectors.toUnmodifiableList()));
    }

    static List<Link> dumpLinks() {
        try (Links kernel = new Links()) {
            return kernel.all();
        }
    }

    static List<LinkAddress> dumpAddresses() {
        try (Addresses kernel = new Addresses()) {
            return kernel.all();
        }
    }

    static List<Route> dumpDefaultRoutes() {
        try (Routes kernel = new Routes()) {
            return kernel.all().stream().filter(route -> route.prefixLength() == 0).toList();
        }
    }

    public List<Link> links() {
        return links;
    }

    public Optional<Link> link(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    public Optional<Link> link(int index) {
        return Optional.ofNullable(byIndex.get(index));
    }

    /** A bridge device, followed by its ports; empty if there is no such link. */
    public List<Link> bridgeAndPorts(String bridge) {
        return link(bridge).stream()
                .flatMap(device ->
                        Stream.concat(
                                Stream.of(device),
                                links.stream().filter(one -> one.masterIndex() == device.index())))
                .toList();
    }

    public List<LinkAddress> addresses() {
        return addresses;
    }

    /** Whether an address is a temporary or deprecated IPv6 one. */
    public boolean isExpiring(InetAddress address) {
        return expiring.contains(address);
    }

    public List<LinkAddress> addressesOf(Link link) {
        return byLink.getOrDefault(link.index(), List.of());
    }

    /** The addresses of a link that are not link-local; none if there is no such link. */
    public List<InetAddress> routableAddresses(String name) {
        return link(name).map(this::addressesOf).orElse(List.of()).stream()
                .map(LinkAddress::address)
                .filter(address -> !address.isLinkLocalAddress())
                .toList();
    }
}
