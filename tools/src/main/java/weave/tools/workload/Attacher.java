package weave.tools.workload;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import weave.gossip.ipam.Cidr;
import weave.linux.LinuxException;
import weave.tools.host.SwitchPorts;
import weave.tools.workload.AttachException.Kind;
import weave.tools.workload.AttachedContainers.Attached;

/** Attaches containers to the bridge and detaches them. Any number of threads may ask. */
public final class Attacher {
    private static final Logger LOG = System.getLogger("weaved.host");

    private final String bridge;
    private final HostEnds host;
    private final int mtu;
    private final ContainerFinder finder;
    private final AddressPool pool;
    private final Attendance attendance;
    private final NameRegistry names;
    private final ContainerListener listener;

    /** One interface is made at a time; addresses are waited for outside. */
    private final ReentrantLock plumbing;

    /**
     * @param bridge whose ports containers become
     * @param switchPorts how they do
     * @param mtu of their interfaces, in bytes
     * @param names which names containers may be given
     * @param listener hears who is attached and who is not any more
     */
    public Attacher(
            String bridge,
            SwitchPorts switchPorts,
            int mtu,
            ContainerFinder finder,
            AddressPool pool,
            Attendance attendance,
            NameRegistry names,
            ContainerListener listener) {
        this.bridge = bridge;
        this.host = new HostEnds(bridge, switchPorts);
        this.mtu = mtu;
        this.finder = finder;
        this.pool = pool;
        this.attendance = attendance;
        this.names = names;
        this.listener = listener;
        this.plumbing = new ReentrantLock();
    }

    private Attacher(Attacher other, AddressPool pool) {
        this.bridge = other.bridge;
        this.host = other.host;
        this.mtu = other.mtu;
        this.finder = other.finder;
        this.pool = pool;
        this.attendance = other.attendance;
        this.names = other.names;
        this.listener = other.listener;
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
     * @return the addresses, in the order of the requests
     * @throws AttachException if that cannot be; everything is then as before
     */
    public List<Cidr> attach(String asked, List<AddressRequest> requests, Options options) {
        options.name.ifPresent(name -> ContainerNames.check(names, name));
        AddressRequest.checkAll(requests);
        try (Container container = finder.find(asked)) {
            if (options.concernHostsFile()) {
                HostsFile.check(container);
            }
            ContainerPlug plug = new ContainerPlug(container, host, mtu);
            Attendance.Place place = attendance.place(container, plug.portIfThere());
            List<Cidr> before = pool.all(place.keeper());
            List<Cidr> granted = granted(place.keeper(), requests, before);
            plumbing.lock();
            try {
                plugIn(container, plug, granted, options);
                attendance.attached(place, container, plug.port(), granted);
            } catch (LinuxException | AttachException refused) {
                giveBack(place.keeper(), granted, before);
                throw refused instanceof LinuxException kernel
                        ? failed("cannot attach " + asked, kernel)
                        : refused;
            } finally {
                plumbing.unlock();
            }
            listener.attached(
                    new ContainerListener.Arrival(
                            place.ident(),
                            plug.port(),
                            "",
                            Optional.ofNullable(container.docker()),
                            granted,
                            options.ownName,
                            options.name));
            plug.markReady();
            return granted;
        }
    }

    private void plugIn(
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
            ContainerPlug plug = new ContainerPlug(container, host, mtu);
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
        Attendance.Place place = attendance.place(container, plug.portIfThere());
        List<Cidr> present = plug.addresses();
        List<Cidr> unwanted = unwanted(place.keeper(), requests, present);
        Set<String> concerned = new TreeSet<>(attendance.behind(port).keySet());
        concerned.add(place.ident());
        Set<Cidr> given = attendance.given(place, port);
        List<Cidr> free = attendance.giveUp(place, port, unwanted);
        if (plug.detach(free)) {
            attendance.detached(port);
        }
        concerned.forEach(ident -> listener.detached(ident, free));
        List<Cidr> shared = unwanted.stream().filter(given::contains).toList();
        listener.detached(place.ident(), shared);
        free.forEach(cidr -> pool.free(place.keeper(), cidr.address()));
        return unwanted.stream()
                .filter(present::contains)
                .filter(cidr -> free.contains(cidr) || shared.contains(cidr))
                .toList();
    }

    /**
     * Whether a container is plugged in and has an address.
     *
     * @throws AttachException if there is no such container
     */
    public boolean isAttached(String asked) {
        try (Container container = finder.find(asked)) {
            return !new ContainerPlug(container, host, mtu).addresses().isEmpty();
        } catch (LinuxException refused) {
            throw failed("cannot look at " + asked, refused);
        }
    }

    /** The addresses that an attached container was given, in their order; none for others. */
    public List<Cidr> addresses(String ident) {
        return attendance.addresses(ident);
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
    public void restore() {
        Set<String> recorded = attendance.recorded();
        List<Integer> loosePorts =
                recorded.isEmpty()
                        ? List.of()
                        : AttachedContainers.loose().stream()
                                .filter(loose -> recorded.contains(loose.ident()))
                                .map(Attached::port)
                                .toList();
        plugInAgain(loosePorts);
    }

    /** Takes note, after a start, of who is there, of their addresses, and of their names. */
    public void reclaim() {
        AttachedContainers containers = new AttachedContainers(bridge);
        List<Attached> present = containers.listOwn();
        attendance.begin(present);
        for (Attached attached : present) {
            String keeper = attendance.keeper(attached.port());
            attached.addresses().forEach(cidr -> pool.adopt(keeper, cidr));
            attendance
                    .behind(attached.port())
                    .forEach((ident, addresses) -> meet(ident, attached.port(), addresses));
        }
        for (Attached attached : containers.listOfDocker()) {
            List<Cidr> unknown = new ArrayList<>();
            for (Cidr cidr : attached.addresses()) {
                String ident = AddressPool.DOCKER + cidr.addressText();
                if (pool.all(ident).isEmpty()) {
                    unknown.add(cidr);
                    ident = attached.ident();
                }
                pool.adopt(ident, cidr);
            }
            if (!unknown.isEmpty()) {
                meet(attached.ident(), attached.port(), unknown);
            }
        }
    }

    private void meet(String ident, int port, Collection<Cidr> addresses) {
        listener.attached(
                new ContainerListener.Arrival(
                        ident,
                        port,
                        "",
                        Optional.empty(),
                        List.copyOf(addresses),
                        true,
                        Optional.empty()));
    }

    /** Looks who has ended, and puts those back on the bridge whose bridge was deleted. */
    public void look() {
        attendance.look();
        plugInAgain(attendance.ports());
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
        } catch (AttachException refused) {
            giveBack(ident, granted, before);
            throw refused;
        }
        return granted;
    }

    private void giveBack(String ident, List<Cidr> granted, List<Cidr> before) {
        granted.stream()
                .filter(cidr -> !before.contains(cidr))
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
        return List.copyOf(unwanted);
    }

    private static AttachException failed(String what, LinuxException refused) {
        return new AttachException(Kind.FAILED, what + ": " + refused.getMessage(), refused);
    }
}
