package weave.tools.workload;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import weave.gossip.ipam.Cidr;
import weave.gossip.store.StateStore;
import weave.linux.LinuxException;
import weave.tools.host.firewall.Firewall;
import weave.tools.host.firewall.FirewallException;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.AddressTwins;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.addressing.AttachException.Kind;
import weave.tools.workload.addressing.LocalDnsServer;
import weave.tools.workload.addressing.NameRegistry;
import weave.tools.workload.namespace.InterfaceAddresses;

/**
 * The host's own addresses on the bridge, and the rules that go with them. They are kept in the
 * state, so that a restart, or somebody who tidies up, does not undo them. Any number of threads
 * may ask; waiting for an address holds up nobody.
 */
public final class Exposures {
    private static final Logger LOG = System.getLogger("weaved.host");

    private final String bridge;
    private final BridgeAddresses addresses;
    private final ExposedTwins twins;
    private final HostNetworks hostNetworks;
    private final StateStore store;
    private final AddressPool pool;
    private final Firewall firewall;
    private final NameRegistry names;
    private final Map<Cidr, Exposed> exposed = new LinkedHashMap<>();

    /** Saved addresses that are not on the bridge, as after a reboot, until they are claimed. */
    private final Map<Cidr, Exposed> withheld = new LinkedHashMap<>();

    /** Why the claims of withheld addresses were refused; any thread may read it. */
    private final Map<Cidr, String> refusals = new ConcurrentHashMap<>();

    /**
     * Lets one thread at a time restore or make the gateway; it is held while waiting for peers.
     */
    private final ReentrantLock gatewayLock = new ReentrantLock();

    /** The address that no operator asked for, and that may be replaced. */
    private Optional<Cidr> gateway;

    private volatile boolean isGatewayRestored;

    /**
     * What else was on the bridge at the start: given to it by hand, or by a run whose state is
     * lost. Nobody else gets these addresses, but whoever made them may take them away.
     */
    private final Set<Cidr> found = new LinkedHashSet<>();

    /** The same, for those who must not wait. */
    private volatile List<Exposed> shown = List.of();

    public Exposures(
            HostState host,
            String bridge,
            StateStore store,
            AddressPool pool,
            Firewall firewall,
            NameRegistry names) {
        this.bridge = bridge;
        this.store = store;
        this.pool = pool;
        this.firewall = firewall;
        this.names = names;
        this.addresses = new BridgeAddresses(host, bridge);
        this.hostNetworks = new HostNetworks(host, bridge);
        this.twins = new ExposedTwins(addresses, pool);
        ExposureRecord saved = ExposureRecord.read(store);
        List<Cidr> present = saved.all().isEmpty() ? List.of() : addresses.list();
        for (Exposed one : saved.all()) {
            Cidr inRing = pool.twins().inRing(Cidr.ofOne(one.cidr().address()));
            boolean needsClaim =
                    !present.contains(one.cidr())
                            && pool.range().filter(inRing::isWithin).isPresent();
            (needsClaim ? withheld : exposed).put(one.cidr(), one);
        }
        gateway = saved.gateway();
    }

    /** The host's addresses; any thread may ask. */
    public List<Exposed> list() {
        return shown;
    }

    /**
     * Gives the host addresses on the bridge.
     *
     * @param requests none means one of the default subnet
     * @param masquerade whether the host stands in for those on its other side
     * @param name of all of them, if they shall have one
     * @return the addresses, in the order of the requests, and then their IPv6 twins
     * @throws AttachException if that cannot be
     */
    public List<Cidr> expose(
            List<AddressRequest> requests, boolean masquerade, Optional<String> name) {
        name.ifPresent(names::check);
        AddressRequest.checkAll(requests);
        hostNetworks.check(requests);
        for (AddressRequest request : requests) {
            if (request instanceof AddressRequest.Given given && !given.cidr().isIpv4()) {
                List<Cidr> wanted = List.of(given.cidr());
                AddressTwins.requireUsable(wanted, addresses.mtu());
                InterfaceAddresses.requireOnePrefixLength(addresses.list(), wanted, "weave hide");
            }
        }
        List<AddressRequest> all =
                requests.isEmpty() ? List.of(new AddressRequest.InDefaultSubnet()) : requests;
        List<Cidr> granted = new ArrayList<>();
        for (AddressRequest request : all) {
            granted.add(pool.twins().inRing(pool.grant(AddressPool.EXPOSE, request)));
        }
        synchronized (this) {
            if (masquerade && !Firewall.isAvailable()) {
                throw new AttachException(
                        Kind.FAILED,
                        "neither iptables nor nft is installed: install one, or expose with"
                                + " --without-masquerade");
            }
            if (!requests.isEmpty()) {
                gateway = gateway.filter(cidr -> !granted.contains(cidr));
            }
            Map<Cidr, Exposed> before = new LinkedHashMap<>(exposed);
            for (Cidr cidr : granted) {
                Exposed known = exposed.getOrDefault(cidr, withheld.get(cidr));
                List<String> given = known == null ? List.of() : known.names();
                Exposed wanted = new Exposed(cidr, masquerade, given);
                exposed.put(cidr, name.map(wanted::with).orElse(wanted));
            }
            try {
                settle("cannot expose");
            } catch (AttachException refused) {
                undo(before);
                throw refused;
            }
            granted.forEach(this::tellNames);
            pool.twins().both(granted).forEach(found::remove);
            granted.forEach(this::endWithholding);
            return twins.of(granted.stream().map(exposed::get).toList()).stream()
                    .map(Exposed::cidr)
                    .toList();
        }
    }

    /**
     * The host's {@link #gateway} address in each family that a container has. IPv6 addresses
     * without a twin get none.
     */
    public List<InetAddress> gateways(List<Cidr> container) {
        List<InetAddress> gateways = new ArrayList<>();
        if (container.stream().anyMatch(Cidr::isIpv4)) {
            gateways.add(gateway(container));
        }
        List<Cidr> mapped =
                pool.twins().inRing(container.stream().filter(one -> !one.isIpv4()).toList());
        if (!mapped.isEmpty()) {
            pool.twins().ipv6(gateway(mapped)).ifPresent(gateways::add);
        }
        return gateways;
    }

    /**
     * The host's IPv4 address as the gateway of a container, if possible in one of its networks.
     * The host gets an address of the default subnet if it has none.
     *
     * @throws AttachException if it cannot have one
     */
    public InetAddress gateway(List<Cidr> container) {
        Optional<Cidr> present = isGatewayRestored ? gatewayFor(container) : Optional.empty();
        if (present.isPresent()) {
            return present.get().address();
        }
        gatewayLock.lock();
        try {
            restoreGateway();
            return gatewayFor(container).orElseGet(this::makeGateway).address();
        } finally {
            gatewayLock.unlock();
        }
    }

    /** An address of a replaced range is none: the host has no route to the new one by it. */
    private Optional<Cidr> gatewayFor(List<Cidr> container) {
        List<Cidr> all = shown.stream().map(Exposed::cidr).filter(Cidr::isIpv4).toList();
        return all.stream()
                .filter(cidr -> container.stream().anyMatch(Cidr.ofOne(cidr.address())::isWithin))
                .findFirst()
                .or(() -> all.stream().filter(cidr -> !isOfFormerRange(cidr)).findFirst());
    }

    private boolean isOfFormerRange(Cidr cidr) {
        return pool.formerRange().filter(Cidr.ofOne(cidr.address())::isWithin).isPresent();
    }

    private Cidr makeGateway() {
        Set<Cidr> known;
        synchronized (this) {
            known = new HashSet<>(exposed.keySet());
            known.addAll(withheld.keySet());
        }
        Cidr made = expose(List.of(), true, Optional.empty()).getFirst();
        if (!known.contains(made)) {
            synchronized (this) {
                gateway = Optional.of(made);
                settle("cannot expose");
            }
        }
        return made;
    }

    /** Claims the saved gateway again, or drops it if it is another host's or of another range. */
    private void restoreGateway() {
        if (isGatewayRestored) {
            return;
        }
        Optional<Cidr> saved;
        synchronized (this) {
            saved = gateway;
        }
        if (saved.isPresent() && (pool.formerRange().isPresent() || !claimAndExpose(saved.get()))) {
            LOG.log(Level.INFO, "Giving up " + saved.get() + " on bridge \"" + bridge + "\"");
            twins.removeFormer(saved.get());
            hide(List.of(new AddressRequest.Given(saved.get())));
        }
        isGatewayRestored = true;
    }

    /** Claims the withheld addresses and exposes those that are granted. Waits for the peers. */
    void reexpose() {
        gatewayLock.lock();
        try {
            restoreGateway();
        } finally {
            gatewayLock.unlock();
        }
        List<Cidr> waiting;
        synchronized (this) {
            waiting = List.copyOf(withheld.keySet());
        }
        waiting.forEach(this::claimAndExpose);
    }

    synchronized boolean hasWithheld() {
        return !withheld.isEmpty();
    }

    /** The saved addresses that stay off the bridge, each with the reason; any thread may ask. */
    public Map<Cidr, String> refusals() {
        return Map.copyOf(refusals);
    }

    /** Returns false if the address is withheld and its claim is refused. */
    private boolean claimAndExpose(Cidr cidr) {
        synchronized (this) {
            if (!withheld.containsKey(cidr)) {
                return true;
            }
        }
        try {
            pool.restore(AddressPool.EXPOSE, cidr);
        } catch (AttachException refused) {
            if (refused.kind() != Kind.CONFLICT) {
                throw refused;
            }
            synchronized (this) {
                if (withheld.containsKey(cidr)
                        && refusals.put(cidr, refused.getMessage()) == null) {
                    LOG.log(Level.WARNING, "not exposing " + cidr + ": " + refused.getMessage());
                }
            }
            return false;
        }
        synchronized (this) {
            Exposed saved = withheld.get(cidr);
            if (saved != null) {
                endWithholding(cidr);
                exposed.put(cidr, saved);
                announce(cidr);
                tellFirewall();
                twins.configure(exposed.values());
            } else if (!exposed.containsKey(cidr)) {
                // It was hidden meanwhile.
                pool.free(AddressPool.EXPOSE, cidr.address());
            }
        }
        names.server().ifPresent(LocalDnsServer::addressesChanged);
        firewall.look();
        return true;
    }

    private void endWithholding(Cidr cidr) {
        withheld.remove(cidr);
        refusals.remove(cidr);
    }

    private void announce(Cidr cidr) {
        LOG.log(Level.INFO, "Re-exposing " + cidr + " on bridge \"" + bridge + "\"");
        tellNames(cidr);
    }

    private void tellNames(Cidr cidr) {
        for (Exposed one : twins.of(List.of(exposed.get(cidr)))) {
            one.names().forEach(name -> names.add(AddressPool.EXPOSE, name, one.cidr().address()));
        }
    }

    /**
     * Takes addresses of the host away.
     *
     * @param requests none means all that were exposed
     * @return those that were taken away
     * @throws AttachException if that cannot be
     */
    public List<Cidr> hide(List<AddressRequest> requests) {
        Set<Cidr> unwanted = new LinkedHashSet<>();
        for (AddressRequest request : requests) {
            if (!(request instanceof AddressRequest.Present)) {
                unwanted.addAll(pool.lookup(AddressPool.EXPOSE, request));
            }
        }
        synchronized (this) {
            if (requests.isEmpty()) {
                unwanted.addAll(exposed.keySet());
                unwanted.addAll(withheld.keySet());
            }
            Set<Cidr> present = new LinkedHashSet<>(exposed.keySet());
            shown.forEach(one -> present.add(one.cidr()));
            present.addAll(found);
            present.addAll(withheld.keySet());
            for (AddressRequest request : requests) {
                if (request instanceof AddressRequest.Present one) {
                    unwanted.addAll(one.among(present));
                }
            }
            unwanted.addAll(pool.twins().both(pool.twins().inRing(unwanted)));
            unwanted.retainAll(present);
            try {
                unwanted.forEach(twins::remove);
            } catch (LinuxException refused) {
                throw new AttachException(
                        Kind.FAILED, "cannot hide: " + refused.getMessage(), refused);
            }
            unwanted.forEach(exposed::remove);
            unwanted.forEach(this::endWithholding);
            found.removeAll(unwanted);
            gateway = gateway.filter(cidr -> !unwanted.contains(cidr));
            settle("cannot hide");
        }
        names.remove(AddressPool.EXPOSE, unwanted.stream().map(Cidr::address).toList());
        unwanted.forEach(cidr -> pool.free(AddressPool.EXPOSE, cidr.address()));
        return List.copyOf(unwanted);
    }

    /**
     * Puts back the addresses that another process has removed.
     *
     * @throws LinuxException if the kernel refuses
     */
    synchronized void repair() {
        twins.configure(exposed.values()).stream()
                .filter(exposed::containsKey)
                .forEach(cidr -> LOG.log(Level.INFO, "restored " + cidr + " on bridge " + bridge));
        freeWhatIsGone();
    }

    private void freeWhatIsGone() {
        if (!found.isEmpty()) {
            List<Cidr> gone = new ArrayList<>(found);
            List<Cidr> present = addresses.list();
            gone.removeIf(cidr -> !pool.twins().among(present, cidr).isEmpty());
            gone.forEach(cidr -> pool.free(AddressPool.EXPOSE, cidr.address()));
            gone.forEach(found::remove);
        }
    }

    /** The exposed addresses in the state file. After a reboot they are not on the bridge yet. */
    public static List<Cidr> saved(StateStore store) {
        return ExposureRecord.read(store).all().stream().map(Exposed::cidr).toList();
    }

    /** Begins with the saved addresses that need no claim. */
    public synchronized void restore() {
        exposed.keySet().forEach(this::announce);
        tellFirewall();
        twins.configure(exposed.values());
    }

    /** Takes note, after a start, of the addresses that the host has. */
    public synchronized void reclaim() {
        found.addAll(addresses.list());
        found.removeAll(pool.twins().both(exposed.keySet()));
        found.removeAll(pool.twins().both(withheld.keySet()));
        exposed.keySet().forEach(cidr -> pool.adopt(AddressPool.EXPOSE, cidr));
        found.forEach(cidr -> pool.adopt(AddressPool.EXPOSE, cidr));
    }

    private void settle(String operation) {
        try {
            twins.configure(exposed.values());
            names.server().ifPresent(LocalDnsServer::addressesChanged);
            tellFirewall();
            if (Firewall.isAvailable()) {
                firewall.restore();
            }
            Map<Cidr, Exposed> all = new LinkedHashMap<>(withheld);
            all.putAll(exposed);
            new ExposureRecord(List.copyOf(all.values()), gateway).write(store);
        } catch (LinuxException | FirewallException | IOException e) {
            throw new AttachException(Kind.FAILED, operation + ": " + e.getMessage(), e);
        }
    }

    /** As far as that can be done: the host has refused something already. */
    private void undo(Map<Cidr, Exposed> before) {
        for (Cidr cidr : List.copyOf(exposed.keySet())) {
            if (found.contains(cidr)) {
                exposed.remove(cidr);
            } else if (!before.containsKey(cidr)) {
                try {
                    twins.remove(cidr);
                } catch (LinuxException refused) {
                    LOG.log(Level.WARNING, refused.getMessage());
                }
                exposed.remove(cidr);
                pool.free(AddressPool.EXPOSE, cidr.address());
            }
        }
        exposed.putAll(before);
        tellFirewall();
    }

    private void tellFirewall() {
        List<String> masqueraded = new ArrayList<>();
        List<String> plain = new ArrayList<>();
        List<Exposed> all = twins.of(exposed.values());
        for (Exposed one : all) {
            if (pool.twins().isManaged(one.cidr())) {
                (one.masqueraded() ? masqueraded : plain).add(one.cidr().network().toString());
            }
        }
        plain.removeAll(masqueraded);
        firewall.expose(masqueraded, plain);
        shown = all;
    }
}
