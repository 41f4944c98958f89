package weave.tools.cni;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.kernel.link.VethEnd;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.cni.AttachmentManager.Attached;
import weave.tools.cni.AttachmentManager.Routing;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.namespace.Cable;
import weave.tools.workload.namespace.ContainerInterface;
import weave.tools.workload.namespace.ContainerRoute;
import weave.tools.workload.namespace.HostEnds;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * The steps of one CNI ADD or netavark setup, under the attachment's lock. If a step fails or the
 * plugin is gone, the attachment is removed.
 *
 * <pre>
 *   remove a stale port, allocate and create the veth pair, configure, report, respond, announce
 * </pre>
 */
record AddProcedure(
        InterfaceSpec spec,
        int mtu,
        AttachmentManager manager,
        HostEnds host,
        AddressPool pool,
        WorkloadRegistry registry,
        AttachmentFiles files) {
    /** Runtimes retry for minutes, so failing with a reason is better than waiting longer. */
    private static final Duration ALLOCATION_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger LOG = System.getLogger("weaved.cni");

    /** A veth pair that exists, with the container's namespace. */
    private record Veth(Cable cable, Link port, Namespace namespace) {}

    void run(
            Namespace namespace,
            Function<List<Cidr>, Routing> router,
            Predicate<Attached> respond) {
        removeStalePort(namespace);
        boolean isDone = false;
        try {
            List<Supplier<Cidr>> allocation = beginAllocation();
            Veth veth = createVeth(namespace);
            List<Cidr> addresses = awaitAllocation(allocation);
            isDone = configure(veth, addresses, router, respond);
        } finally {
            removeUnless(isDone);
        }
    }

    /** The steps before a delegated IPAM plugin runs. */
    void prepare(Namespace namespace, BooleanSupplier respond) {
        removeStalePort(namespace);
        boolean isDone = false;
        try {
            createVeth(namespace);
            isDone = respond.getAsBoolean();
        } finally {
            removeUnless(isDone);
        }
    }

    /** The steps after it. */
    void complete(
            Namespace namespace,
            List<Cidr> addresses,
            Function<List<Cidr>, Routing> router,
            Predicate<Attached> respond) {
        boolean isDone = false;
        try {
            // Unlike an operator, a delegate cannot know that an unreachable owner has not
            // allocated the address, so this claim waits for the owner.
            for (Cidr cidr : pool.twins().inRing(addresses)) {
                pool.within(ALLOCATION_TIMEOUT).restore(spec.attachment().ident(), cidr);
            }
            isDone = configure(prepared(namespace), addresses, router, respond);
        } finally {
            removeUnless(isDone);
        }
    }

    /** The steps without an interface. A repeated call that fails keeps the addresses. */
    void allocate(Predicate<List<Cidr>> respond) {
        boolean isDone = !pool.all(spec.attachment().ident()).isEmpty();
        try {
            List<Cidr> addresses = awaitAllocation(beginAllocation());
            files.write(spec, 0, addresses);
            isDone |= respond.test(addresses);
        } finally {
            removeUnless(isDone);
        }
    }

    /** If we missed a container's deletion, its old port still exists or is about to vanish. */
    private void removeStalePort(Namespace namespace) {
        try (Links links = new Links()) {
            Optional<Link> port = links.byName(spec.attachment().port());
            if (port.isPresent()) {
                if (port.get().peerNamespaceId() == links.idOf(namespace)) {
                    throw interfaceExists();
                }
                manager.remove(spec.attachment());
            }
        }
    }

    private List<Supplier<Cidr>> beginAllocation() {
        // After podman network reload, a static address is listed twice.
        return spec.addresses().stream()
                .distinct()
                .map(one -> pool.within(ALLOCATION_TIMEOUT).begin(spec.attachment().ident(), one))
                .toList();
    }

    private Veth createVeth(Namespace namespace) {
        Cable cable = cable(namespace, spec.mac());
        String name = spec.containerName();
        try {
            boolean isDelayed = BandwidthChain.delaysPort(spec);
            Link port = isDelayed ? host.createDetached(cable, name) : host.plugIn(cable, name);
            return new Veth(cable, port, namespace);
        } catch (LinuxException refused) {
            throw refused.errno() == Errno.EEXIST ? interfaceExists() : refused;
        }
    }

    /** The pair that {@link #prepare} has created, perhaps in an earlier daemon. */
    private Veth prepared(Namespace namespace) {
        try (Links links = new Links()) {
            Link port =
                    links.byName(spec.attachment().port())
                            .filter(link -> link.peerNamespaceId() == links.idOf(namespace))
                            .orElseThrow(() ->
                                    new CniException(
                                            CniException.TRY_AGAIN_LATER,
                                            "the interface was removed while the IPAM plugin ran"));
            OptionalLong mac = OptionalLong.of(Attachment.peerMac(port.mac()));
            return new Veth(cable(namespace, mac), port, namespace);
        }
    }

    /** Blocks until the allocation is on disk. */
    private List<Cidr> awaitAllocation(List<Supplier<Cidr>> allocation) {
        return pool.twins().toConfigure(allocation.stream().map(Supplier::get).toList(), mtu);
    }

    /** Returns whether the plugin has received the response. */
    private boolean configure(
            Veth pair,
            List<Cidr> addresses,
            Function<List<Cidr>, Routing> router,
            Predicate<Attached> respond) {
        Cable veth = pair.cable;
        Link port = pair.port;
        boolean isDelayed = BandwidthChain.delaysPort(spec);
        ContainerInterface inside =
                ContainerInterface.withoutRules(pair.namespace, port.otherEnd(veth.member()));
        Routing routing = router.apply(addresses);
        List<ContainerRoute> added =
                inside.begin(new ContainerInterface.Settings(addresses, routing.routes(), false));
        Attached attached = new Attached(veth, addresses, new Routing(routing.gateways(), added));
        files.write(spec, port.index(), addresses);
        if (isDelayed) {
            if (!respond.test(attached)) {
                return false;
            }
            BandwidthChain.awaitPlugin(port, spec.bandwidthTimeout());
            host.plugInDetached(port, veth.hairpin());
        }
        manager.report(
                spec.attachment(),
                spec.containerName(),
                port.index(),
                veth.member().mac(),
                addresses,
                spec.dnsNames());
        if (!isDelayed && !respond.test(attached)) {
            return false;
        }
        // The runtime does not wait for the gratuitous ARP: the container takes longer to start.
        try {
            if (registry.protectsIdentities()) {
                MacFollower.start(registry, spec.attachment(), pair.namespace, port.index());
            }
            host.awaitReady(port.index());
            inside.announce(addresses);
        } catch (LinuxException gone) {
            LOG.log(Level.DEBUG, "no gratuitous ARP sent: {0}", gone.getMessage());
        }
        return true;
    }

    private void removeUnless(boolean isDone) {
        if (!isDone) {
            manager.remove(spec.attachment());
        }
    }

    private Cable cable(Namespace namespace, OptionalLong mac) {
        VethEnd random = new VethEnd(spec.attachment().interfaceName()).in(namespace);
        VethEnd inside = random.withMac(mac.orElse(random.mac()));
        VethEnd port =
                new VethEnd(spec.attachment().port()).withMac(Attachment.peerMac(inside.mac()));
        return new Cable(port, inside, mtu, spec.hairpin());
    }

    private CniException interfaceExists() {
        String name = spec.attachment().interfaceName();
        return new CniException(
                CniException.TAKEN,
                "the container has an interface " + name + " already: delete it first");
    }
}
