package weave.tools.workload.namespace;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Addresses;
import weave.kernel.link.FirstSettings;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.kernel.link.Routes;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.host.InterfaceSettings;
import weave.tools.host.firewall.MulticastRules;
import weave.tools.workload.addressing.AddressTwins;

/**
 * The container's half of plugging in: the interface that was born in its namespace with the
 * {@linkplain Cable cable}, and what it is to have there. A refusal by the kernel is a {@link
 * LinuxException}.
 */
public final class ContainerInterface {
    /** The name of the interface that {@code weave attach} creates. */
    public static final String ATTACHED_NAME = "ethwe";

    private static final Logger LOG = System.getLogger("weaved.host");

    private final Namespace namespace;
    private final String name;

    /** Tells which subnets get multicast rules; empty if the interface has none. */
    private final Optional<AddressTwins> rules;

    private final Link known;

    /**
     * @param namespace stays open as long as this is used
     * @param name of the interface in it
     */
    public ContainerInterface(Namespace namespace, String name, AddressTwins twins) {
        this(namespace, name, null, Optional.of(twins));
    }

    private ContainerInterface(
            Namespace namespace, String name, Link known, Optional<AddressTwins> rules) {
        this.namespace = namespace;
        this.name = name;
        this.known = known;
        this.rules = rules;
    }

    /**
     * One that hears multicast of all subnets. To keep it from others takes programs that run for
     * longer than all the rest, which is too long where a runtime waits.
     */
    public static ContainerInterface withoutRules(Namespace namespace, String name) {
        return new ContainerInterface(namespace, name, null, Optional.empty());
    }

    /** The same for one that has just been made, and is not to be looked for. */
    public static ContainerInterface withoutRules(Namespace namespace, Link link) {
        return new ContainerInterface(namespace, link.name(), link, Optional.empty());
    }

    /**
     * What the interface is to have. What it has besides, it keeps.
     *
     * @param routes in this order; to a destination that has one already, none is added
     * @param detectsDuplicates whether an address of IPv6 can be used only after a second or more,
     *     in which nobody else has claimed it
     */
    public record Settings(
            List<Cidr> addresses, List<ContainerRoute> routes, boolean detectsDuplicates) {}

    /** The interface, if the container has one of this name. */
    public Optional<Link> find() {
        return namespace.call(() -> {
            try (Links links = new Links()) {
                return links.byName(name);
            }
        });
    }

    /** The addresses it has, but for those that every IPv6 interface gives itself. */
    public List<Cidr> addresses() {
        return namespace.call(() -> of(name));
    }

    /** Those of an interface of the calling thread's network namespace; none if it is not there. */
    public static List<Cidr> of(String name) {
        try (Links links = new Links();
                Addresses addresses = new Addresses()) {
            return links.byName(name).map(link -> of(addresses, link)).orElse(List.of());
        }
    }

    public static List<Cidr> of(Addresses addresses, Link link) {
        return cidrs(addresses.of(link));
    }

    /** Without the link-local ones. */
    public static List<Cidr> cidrs(List<LinkAddress> addresses) {
        return addresses.stream()
                .filter(address -> !address.address().isLinkLocalAddress())
                .map(address -> new Cidr(address.address(), address.prefixLength()))
                .toList();
    }

    /**
     * Gives it what it has not yet, and switches it on.
     *
     * @return the addresses that are new; its neighbours do not know of them yet
     * @throws LinuxException if the kernel refuses; the addresses are then as before
     */
    public List<Cidr> configure(Settings settings) {
        List<Cidr> all = new ArrayList<>(addresses());
        List<Cidr> added = new ArrayList<>(settings.addresses);
        added.removeAll(all);
        all.addAll(added);
        admitMulticastOf(all);
        try {
            namespace.call(() -> configure(settings, added, all));
            return added;
        } catch (LinuxException refused) {
            remove(added);
            throw refused;
        }
    }

    /**
     * The same for one that has just been made, and that its maker removes if the kernel refuses.
     *
     * @return the routes that were added
     */
    public List<ContainerRoute> begin(Settings settings) {
        return namespace.call(() -> {
            prepare(settings);
            FirstSettings first = new FirstSettings(known);
            for (Cidr cidr : settings.addresses) {
                if (!cidr.isIpv4()) {
                    // Docker switches IPv6 off in its containers.
                    InterfaceSettings.withIpv6(name);
                }
                first.address(cidr.address(), cidr.prefixLength());
            }
            first.up();
            Map<ContainerRoute, Integer> numbers = new LinkedHashMap<>();
            for (ContainerRoute route : settings.routes) {
                Cidr to = route.destination().network();
                wayTo(route, settings.addresses)
                        .ifPresent(way -> first.route(way.address(), way.prefixLength(), null));
                numbers.putIfAbsent(
                        route, first.route(to.address(), to.prefixLength(), route.gateway()));
            }
            BitSet present = first.apply();
            numbers.values().removeIf(present::get);
            return List.copyOf(numbers.keySet());
        });
    }

    /** Notes something at it. Nothing happens if it is gone, or the kernel notes nothing. */
    public void describe(String text) {
        namespace.call(() -> {
            try (Links links = new Links()) {
                links.byName(name).ifPresent(link -> links.setAlias(link, text));
            } catch (LinuxException refused) {
                LOG.log(Level.DEBUG, refused.getMessage());
            }
            return null;
        });
    }

    /** Whether it has a route; one without a gateway may have any. */
    public boolean has(ContainerRoute route) {
        Cidr to = route.destination().network();
        return namespace.call(() -> {
            try (Routes routes = new Routes()) {
                return (to.isIpv4() ? routes.all() : routes.allOfIpv6())
                        .stream()
                                .anyMatch(one ->
                                        one.prefixLength() == to.prefixLength()
                                                && one.destination().equals(to.address())
                                                && (route.gateway() == null
                                                        || route.gateway().equals(one.gateway())));
            }
        });
    }

    /** Tells the neighbours of addresses, once the switch passes on what it says. */
    public void announce(Collection<Cidr> addresses) {
        namespace.call(() -> {
            Link link = known == null ? look() : known;
            addresses.forEach(cidr -> InterfaceAddresses.announce(link, cidr, false));
            return null;
        });
    }

    private Link look() {
        try (Links links = new Links()) {
            return link(links);
        }
    }

    /**
     * Takes addresses away. Nothing happens if they, or the interface, are gone.
     *
     * @return those that are left
     */
    public List<Cidr> remove(Collection<Cidr> unwanted) {
        List<Cidr> left = namespace.call(() -> removeInside(unwanted));
        admitMulticastOf(left);
        return left;
    }

    /** Removes it, and the port at the other end with it. Nothing happens if it is gone. */
    public void delete() {
        namespace.call(() -> {
            try (Links links = new Links()) {
                links.deleteIfThere(name);
            }
            return null;
        });
    }

    private List<ContainerRoute> configure(Settings settings, List<Cidr> added, List<Cidr> all) {
        prepare(settings);
        try (Links links = new Links();
                Addresses addresses = new Addresses();
                Routes routes = new Routes()) {
            Link link = link(links);
            boolean isUnique = !settings.detectsDuplicates;
            added.forEach(cidr -> InterfaceAddresses.add(addresses, link, cidr, isUnique));
            links.setUp(link);
            return settings.routes.stream().filter(route -> add(routes, link, route, all)).toList();
        }
    }

    private void prepare(Settings settings) {
        InterfaceSettings.ofMember(name);
        if (!settings.detectsDuplicates) {
            InterfaceSettings.withoutDuplicateDetection(name);
        }
    }

    private static boolean add(Routes routes, Link link, ContainerRoute route, List<Cidr> own) {
        Cidr to = route.destination().network();
        wayTo(route, own)
                .ifPresent(way -> routes.addOnLink(link, way.address(), way.prefixLength()));
        return route.gateway() == null
                ? routes.addOnLink(link, to.address(), to.prefixLength())
                : routes.addVia(link, to.address(), to.prefixLength(), route.gateway());
    }

    /** A gateway in none of the interface's networks is on the switch nevertheless. */
    private static Optional<Cidr> wayTo(ContainerRoute route, List<Cidr> own) {
        return Optional.ofNullable(route.gateway())
                .filter(gateway -> !gateway.isLinkLocalAddress())
                .map(Cidr::ofOne)
                .filter(alone -> own.stream().noneMatch(alone::isWithin));
    }

    private List<Cidr> removeInside(Collection<Cidr> unwanted) {
        try (Links links = new Links();
                Addresses addresses = new Addresses()) {
            return links.byName(name)
                    .map(link -> InterfaceAddresses.remove(addresses, link, unwanted))
                    .orElse(List.of());
        }
    }

    private Link link(Links links) {
        return known != null
                ? known
                : links.byName(name)
                        .orElseThrow(() -> new LinuxException("find " + name, Errno.ENODEV));
    }

    /** From the subnets of these addresses, and from no others. */
    private void admitMulticastOf(List<Cidr> addresses) {
        if (rules.isPresent()) {
            Set<String> subnets = new LinkedHashSet<>();
            addresses.stream()
                    .filter(rules.get()::isManaged)
                    .forEach(address -> subnets.add(address.network().toString()));
            MulticastRules.apply(namespace, name, subnets);
        }
    }
}
