package weave.tools.workload;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.linux.LinuxException;
import weave.tools.host.SwitchPorts;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.AddressTwins;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.addressing.AttachException.Kind;
import weave.tools.workload.addressing.NameRegistry;
import weave.tools.workload.namespace.AttachedContainers;
import weave.tools.workload.namespace.AttachedContainers.Attached;
import weave.tools.workload.namespace.ContainerRoute;
import weave.tools.workload.namespace.HostEnds;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;
import weave.tools.workload.registry.WorkloadRegistry;

/** Attaches containers to the bridge and detaches them. Any number of threads may ask. */
public final class Attacher {
    private static final Logger LOG = System.getLogger("weaved.host");

    private final String bridge;
    private final HostEnds host;
    private final IntSupplier mtu;
    private final ContainerFinder finder;
    private final AddressPool pool;
    private final AttachmentTracker tracker;
    private final NameRegistry names;
    private final WorkloadRegistry registry;

    /** One interface is made at a time; addresses are waited for outside. */
    private final ReentrantLock plumbing;

    /**
     * @param bridge whose ports containers become
     * @param switchPorts how they do
     * @param mtu of their interfaces, in bytes
     * @param names which names containers may be given
     * @param registry receives the attached interfaces
     */
    Attacher(
            String bridge,
            SwitchPorts switchPorts,
            IntSupplier mtu,
            ContainerFinder finder,
            AddressPool pool,
            AttachmentTracker tracker,
            NameRegistry names,
            WorkloadRegistry registry) {
        this.bridge = bridge;
        this.host = new HostEnds(bridge, switchPorts);
        this.mtu = mtu;
        this.finder = finder;
        this.pool = pool;
        this.tracker = tracker;
        this.names = names;
        this.registry = registry;
        this.plumbing = new ReentrantLock();
    }

    private Attacher(Attacher other, AddressPool pool) {
        this.bridge = other.bridge;
        this.host = other.host;
        this.mtu = other.mtu;
        this.finder = other.finder;
        this.pool = pool;
        this.tracker = other.tracker;
        this.names = other.names;
        this.registry = other.registry;
        this.plumbing = other.plumbing;
    }

    /** The same one for somebody who does not wait longer for an address, and is told why. */
    public Attacher within(Duration patience) {
        return new Attacher(this, pool.within(patience));
    }

    /**
     * What an operator may choose.
     *
     * @param multicastRoute whether multicast that the container sends goes to the switch
     * @param rewriteHosts whether the container finds its own name at its address here
     * @param hosts names that the container finds beside
     * @param ownName whether others find the container by the name it has by itself
     * @param name a further one
     */
    public record Options(
            boolean multicastRoute,
            boolean rewriteHosts,
            List<HostEntry> hosts,
            boolean ownName,
            Optional<String> name) {
        boolean concernHostsFile() {
            return rewriteHosts || !hosts.isEmpty();
        }
    }

    /**
     * Gives a container addresses, and plugs it in if it is not yet.
     *
     * @param requests none means one of the default subnet
     * @return the addresses, in the order of the requests, and then their IPv6 twins
     * @throws AttachException if that cannot be; everything is then as before
     */
    public List<Cidr> attach(String asked, List<AddressRequest> requests, Options options) {
        options.name.ifPresent(names::check);
        AddressRequest.checkAll(requests);
        try (Container container = finder.find(asked)) {
            if (options.concernHostsFile()) {
                HostsFile.check(container);
            }
            ContainerPlug plug = plug(container);
            AttachmentTracker.Place place = tracker.place(container, plug.portIfThere());
            List<Cidr> before = pool.all(place.keeper());
            List<Cidr> granted = granted(place.keeper(), requests, before);
            List<Cidr> added;
            plumbing.lock();
            try {
                added = plugIn(container, plug, granted, options);
                tracker.attached(place, container, plug.port(), granted);
            } catch (LinuxException | AttachException refused) {
                giveBack(place.keeper(), granted, before);
                throw refused instanceof LinuxException kernel
                        ? failed("cannot attach " + asked, kernel)
                        : refused;
            } finally {
                plumbing.unlock();
            }
            Link link = plug.link();
            registry.attached(
                    place.ident(),
                    "",
                    attachment(link.peerIndex(), link.mac(), granted, options.ownName));
            announce(plug, added);
            nameTwins(place.ident(), added, before);
            options.name.ifPresent(name ->
                    granted.forEach(cidr -> names.add(place.ident(), name, cidr.address())));
            plug.markReady();
            return granted;
        }
    }

    /** Adds a route through an attached container's interface, unless it has one. */
    void addRoute(String asked, ContainerRoute route) {
        try (Container container = finder.find(asked)) {
            plug(container).addRoute(route);
        } catch (LinuxException refused) {
            throw failed("cannot add a route to " + route, refused);
        }
    }

    /** A container from before the IPv6 prefix gains its twin when it is attached again. */
    private void nameTwins(String ident, List<Cidr> added, List<Cidr> before) {
        for (Cidr address : added.stream().filter(one -> !one.isIpv4()).toList()) {
            pool.twins()
                    .among(before, address)
                    .forEach(ipv4 -> names.copy(ident, ipv4.address(), address.address()));
        }
    }

    private ContainerPlug plug(Container container) {
        return new ContainerPlug(container, host, mtu.getAsInt(), pool.twins());
    }

    private static Interface attachment(int port, long mac, List<Cidr> addresses, boolean isNamed) {
        return new Interface(
                Source.ATTACH, port, mac, addresses, isNamed ? addresses : List.of(), Set.of());
    }

    private static void announce(ContainerPlug plug, List<Cidr> added) {
        try {
            plug.announce(added);
        } catch (LinuxException gone) {
            LOG.log(Level.DEBUG, "no gratuitous ARP sent: {0}", gone.getMessage());
        }
    }

    private List<Cidr> plugIn(
            Container container, ContainerPlug plug, List<Cidr> granted, Options options) {
        List<Cidr> added = plug.attach(granted, options.multicastRoute);
        if (options.concernHostsFile()) {
            List<Cidr> own = options.rewriteHosts ? granted : List.of();
            try {
                HostsFile.rewrite(container.docker(), own, options.hosts);
            } catch (AttachException refused) {
                plug.detach(added);
                throw refused;
            }
        }
        return added;
    }

    /**
     * Takes addresses away from a container, and unplugs it when none is left. What another one in
     * the same namespace was given, too, stays there.
     *
     * @param requests none means all it has
     * @return those that it has no more
     * @throws AttachException if there is no such container, or the kernel refuses
     */
    public List<Cidr> detach(String asked, List<AddressRequest> requests) {
        try (Container container = finder.find(asked)) {
            ContainerPlug plug = plug(container);
            plumbing.lock();
            try {
                return detach(container, plug, requests);
            } catch (LinuxException refused) {
                throw failed("cannot detach " + asked, refused);
            } finally {
                plumbing.unlock();
            }
        }
    }

    private List<Cidr> detach(
            Container container, ContainerPlug plug, List<AddressRequest> requests) {
        int port = plug.portIfThere().orElse(0);
        AttachmentTracker.Place place = tracker.place(container, plug.portIfThere());
        List<Cidr> present = plug.addresses();
        List<Cidr> unwanted = unwanted(place.keeper(), requests, present);
        Set<String> concerned = new TreeSet<>(tracker.behind(port).keySet());
        concerned.add(place.ident());
        concerned.add(place.keeper());
        Set<Cidr> given = tracker.given(place, port);
        List<Cidr> free = tracker.giveUp(place, port, unwanted);
        if (plug.detach(free)) {
            tracker.detached(port);
        }
        concerned.forEach(ident -> release(ident, free));
        List<Cidr> shared = unwanted.stream().filter(given::contains).toList();
        release(place.ident(), shared);
        giveBack(
                place.keeper(), free, present.stream().filter(one -> !free.contains(one)).toList());
        return unwanted.stream()
                .filter(present::contains)
                .filter(cidr -> free.contains(cidr) || shared.contains(cidr))
                .toList();
    }

    /** A name may also point to an address that another container of the namespace was given. */
    private void release(String ident, List<Cidr> addresses) {
        registry.detached(ident, addresses);
        names.remove(ident, addresses.stream().map(Cidr::address).toList());
    }

    /**
     * Whether a container is plugged in and has an address.
     *
     * @throws AttachException if there is no such container
     */
    public boolean isAttached(String asked) {
        try (Container container = finder.find(asked)) {
            return !plug(container).addresses().isEmpty();
        } catch (LinuxException refused) {
            throw failed("cannot look at " + asked, refused);
        }
    }

    /**
     * Under what a container's addresses and names go, however it is called.
     *
     * @throws AttachException if there is no such container
     */
    public String ident(String asked) {
        try (Container container = finder.find(asked)) {
            return container.ident();
        }
    }

    /** After a start: puts those back whose bridge was deleted while no daemon ran. */
    public void restore(HostState state) {
        Set<String> recorded = tracker.record().idents();
        if (recorded.isEmpty()) {
            return;
        }
        repairDisplaced(state);
        plugInAgain(
                AttachedContainers.loose().stream()
                        .filter(loose -> recorded.contains(loose.ident()))
                        .map(Attached::port)
                        .toList());
    }

    /** Takes note, after a start, of who is there, of their addresses, and of their names. */
    public void reclaim() {
        AttachedContainers containers = new AttachedContainers(bridge);
        List<Attached> present = Readmission.withMoved(containers.listOwn(), tracker.record());
        // Containers may be recognised by their addresses, so those must be their own.
        tracker.begin(present.stream().map(this::withRecordedAddresses).toList());
        for (Attached attached : present) {
            String keeper = tracker.keeper(attached.port());
            pool.twins().inRing(attached.addresses()).forEach(cidr -> pool.adopt(keeper, cidr));
            Map<String, Set<Cidr>> given = tracker.behind(attached.port());
            List<Cidr> rest = new ArrayList<>(attached.addresses());
            given.values().forEach(rest::removeAll);
            if (!rest.isEmpty()) {
                report(keeper, attached, rest, false);
            }
            given.forEach((ident, addresses) -> report(ident, attached, addresses, true));
        }
        for (Attached attached : containers.listOfDocker()) {
            for (Cidr cidr : pool.twins().inRing(attached.addresses())) {
                String ident = AddressPool.DOCKER + cidr.addressText();
                pool.adopt(pool.all(ident).isEmpty() ? attached.ident() : ident, cidr);
            }
        }
    }

    private Attached withRecordedAddresses(Attached found) {
        Interface observed = attachment(found.port(), found.mac(), found.addresses(), false);
        return found.with(registry.restricted(observed).addresses());
    }

    private void report(String ident, Attached at, Collection<Cidr> addresses, boolean isNamed) {
        Interface found = attachment(at.port(), at.mac(), List.copyOf(addresses), isNamed);
        registry.observed(ident, "", found);
    }

    /** Puts back the ports whose bridge was deleted, and the interfaces that Docker has moved. */
    void repair(HostState state) {
        HostSnapshot now = state.snapshot();
        List<Integer> attached = tracker.ports();
        if (!attached.isEmpty() && now.links().stream().anyMatch(DisplacedInterfaces::isSuspect)) {
            repairDisplaced(state);
        }
        plugInAgain(
                Stream.concat(attached.stream(), registry.ports().stream())
                        .distinct()
                        .filter(port -> now.link(port).filter(HostEnds::isLoose).isPresent())
                        .toList());
    }

    private void repairDisplaced(HostState state) {
        plumbing.lock();
        try {
            new DisplacedInterfaces(host, mtu.getAsInt(), pool.twins(), tracker, registry)
                    .repair(state.snapshot());
        } catch (LinuxException refused) {
            LOG.log(Level.WARNING, refused.getMessage());
        } finally {
            plumbing.unlock();
        }
    }

    private void plugInAgain(List<Integer> indexes) {
        if (indexes.isEmpty()) {
            return;
        }
        plumbing.lock();
        try {
            long count = host.plugInAgain(indexes);
            if (count > 0) {
                LOG.log(Level.INFO, "containers put back on bridge " + bridge + ": " + count);
            }
        } catch (LinuxException refused) {
            LOG.log(Level.WARNING, refused.getMessage());
        } finally {
            plumbing.unlock();
        }
    }

    private List<Cidr> granted(String ident, List<AddressRequest> requests, List<Cidr> before) {
        List<AddressRequest> all =
                requests.isEmpty() ? List.of(new AddressRequest.InDefaultSubnet()) : requests;
        List<Cidr> granted = new ArrayList<>();
        try {
            for (AddressRequest request : all) {
                Cidr address = pool.grant(ident, request);
                // Who asks for a subnet twice gets the same address again.
                if (!granted.contains(address)) {
                    granted.add(address);
                }
            }
            return pool.twins().toConfigure(granted, mtu.getAsInt());
        } catch (AttachException refused) {
            giveBack(ident, granted, before);
            throw refused;
        }
    }

    /** Frees the addresses of which neither twin is kept. */
    private void giveBack(String ident, List<Cidr> addresses, List<Cidr> kept) {
        AddressTwins twins = pool.twins();
        twins.inRing(addresses).stream()
                .filter(cidr -> twins.among(kept, cidr).isEmpty())
                .forEach(cidr -> pool.free(ident, cidr.address()));
    }

    private List<Cidr> unwanted(String ident, List<AddressRequest> requests, List<Cidr> present) {
        Set<Cidr> owned = new LinkedHashSet<>(present);
        owned.addAll(pool.all(ident));
        if (requests.isEmpty()) {
            return List.copyOf(owned);
        }
        Set<Cidr> unwanted = new LinkedHashSet<>();
        for (AddressRequest request : requests) {
            if (request instanceof AddressRequest.Present one) {
                unwanted.addAll(one.among(owned));
            } else {
                unwanted.addAll(pool.lookup(ident, request));
            }
        }
        // Twins are one allocation, and are removed together.
        for (Cidr cidr : unwanted.stream().filter(owned::contains).toList()) {
            pool.twins().among(owned, cidr).stream()
                    .filter(other -> other.isIpv4() != cidr.isIpv4())
                    .forEach(unwanted::add);
        }
        return List.copyOf(unwanted);
    }

    private static AttachException failed(String what, LinuxException refused) {
        return new AttachException(Kind.FAILED, what + ": " + refused.getMessage(), refused);
    }
}
