package weave.tools.cni;

import java.net.InetAddress;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.linux.LinuxException;
import weave.tools.host.firewall.PublishedPorts;
import weave.tools.support.KeyedSequencer;
import weave.tools.workload.LocalSwitch;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.namespace.Cable;
import weave.tools.workload.namespace.ContainerRoute;
import weave.tools.workload.namespace.HostEnds;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Creates and deletes attachments, and reports them to the workload registry. Thread-safe; calls
 * about the same attachment are serialized. Failures are {@link CniException}s.
 */
final class AttachmentManager {
    private final LocalSwitch target;
    private final HostEnds host;
    private final AddressPool pool;
    private final WorkloadRegistry registry;
    private final PublishedPorts publishedPorts;
    private final AttachmentFiles files;
    private final AttachmentCheck check;
    private final KeyedSequencer calls = new KeyedSequencer();

    /**
     * A container's routes.
     *
     * @param gateways reported to the runtime; at most one of each family
     */
    record Routing(List<InetAddress> gateways, List<ContainerRoute> routes) {
        /** The gateway of an address's family. */
        Optional<InetAddress> gatewayFor(Cidr address) {
            return gateways.stream()
                    .filter(one -> Cidr.ofOne(one).isIpv4() == address.isIpv4())
                    .findFirst();
        }
    }

    /**
     * A configured interface.
     *
     * @param routing without the routes whose destination the container already had a route to
     */
    record Attached(Cable veth, List<Cidr> addresses, Routing routing) {}

    AttachmentManager(
            LocalSwitch target,
            AddressPool pool,
            WorkloadRegistry registry,
            PublishedPorts publishedPorts,
            AttachmentFiles files) {
        this.target = target;
        this.host = new HostEnds(target.bridge(), target.ports());
        this.pool = pool;
        this.registry = registry;
        this.publishedPorts = publishedPorts;
        this.files = files;
        this.check = new AttachmentCheck(target.bridge(), pool, registry);
    }

    /**
     * Opens a container's network namespace.
     *
     * @param parameter the path's name in the request, for error messages
     */
    static Namespace openNamespace(String parameter, String path) {
        String problem = ": want the absolute path of a network namespace";
        try {
            if (path.startsWith("/")) {
                Namespace namespace = Namespace.ofPath(Path.of(path));
                if (!namespace.isOwn()) {
                    return namespace;
                }
                namespace.close();
                problem = ", the host's own: want a container's";
            }
        } catch (LinuxException refused) {
            problem = ": " + refused.getMessage();
        } catch (InvalidPathException _) {
            // Reported like a relative path.
        }
        throw new CniException(
                CniException.BAD_ENVIRONMENT, parameter + " is \"" + path + "\"" + problem);
    }

    /**
     * Creates and configures an interface. On failure nothing is left of it.
     *
     * @param router computes the routes from the allocated addresses
     * @param respond sends the result; if it returns false the plugin is gone, and all is undone
     */
    void attach(
            InterfaceSpec spec,
            Namespace namespace,
            Function<List<Cidr>, Routing> router,
            Predicate<Attached> respond) {
        locked(spec.attachment(), () -> add(spec).run(namespace, router, respond));
    }

    /** Creates an interface that is down and has no addresses, for a delegated IPAM plugin. */
    void prepare(InterfaceSpec spec, Namespace namespace, BooleanSupplier respond) {
        locked(spec.attachment(), () -> add(spec).prepare(namespace, respond));
    }

    /** Claims the delegate's addresses, and continues like {@link #attach}. */
    void complete(
            InterfaceSpec spec,
            Namespace namespace,
            List<Cidr> addresses,
            Function<List<Cidr>, Routing> router,
            Predicate<Attached> respond) {
        locked(spec.attachment(), () -> add(spec).complete(namespace, addresses, router, respond));
    }

    /** Only allocates addresses, for {@code weave-ipam}. A repeated call returns the same ones. */
    void allocate(InterfaceSpec spec, Predicate<List<Cidr>> respond) {
        locked(spec.attachment(), () -> add(spec).allocate(respond));
    }

    private AddProcedure add(InterfaceSpec spec) {
        int mtu = spec.mtu().orElseGet(target.mtu());
        return new AddProcedure(spec, mtu, this, host, pool, registry, files);
    }

    private void locked(Attachment attachment, Runnable operation) {
        try {
            calls.run(attachment.ident(), operation);
        } catch (LinuxException refused) {
            throw new CniException(
                    CniException.IO_FAILURE, "cannot attach: " + refused.getMessage(), refused);
        } catch (AttachException refused) {
            int code =
                    refused.kind() == AttachException.Kind.FAILED
                            ? CniException.TRY_AGAIN_LATER
                            : CniException.TAKEN;
            throw new CniException(code, refused.getMessage(), refused);
        }
    }

    /**
     * Takes over attachments that an earlier daemon created, and confirms their addresses. The DNS
     * service has kept their names. An interface shows what the pool does not keep: which twins it
     * has, addresses outside the range, and a MAC that a chained plugin has changed. Its file has
     * the addresses that the container has since moved elsewhere, such as to a guest.
     */
    void adopt(Map<Attachment, Link> ports) {
        Map<Integer, Workload.Interface> read =
                registry.read(ports.values().stream().map(Link::index).collect(Collectors.toSet()));
        ports.forEach((attachment, port) ->
                adopt(attachment, port, Optional.ofNullable(read.get(port.index()))));
    }

    private void adopt(Attachment attachment, Link port, Optional<Workload.Interface> read) {
        List<Cidr> addresses = pool.all(attachment.ident());
        addresses.forEach(cidr -> pool.adopt(attachment.ident(), cidr));
        Optional<Workload.Interface> scanned =
                registry.snapshot().localAt(port.index()).stream()
                        .flatMap(one -> one.interfaces().stream())
                        .filter(one -> one.port() == port.index())
                        .findFirst()
                        .or(() -> read);
        List<Cidr> observed =
                Stream.concat(
                                files
                                        .find(attachment)
                                        .filter(one -> one.port() == port.index())
                                        .stream()
                                        .flatMap(one -> one.addresses().stream()),
                                scanned.stream().flatMap(one -> one.addresses().stream()))
                        .distinct()
                        .toList();
        List<Cidr> allocated = pool.twins().asConfigured(addresses, observed);
        // After a loss of the state the pool has none of them.
        Stream<Cidr> outside =
                observed.stream().filter(one -> addresses.isEmpty() || isOutsideRange(one));
        report(
                attachment,
                port.alias(),
                port.index(),
                scanned.map(Workload.Interface::mac).orElse(Attachment.peerMac(port.mac())),
                Stream.concat(allocated.stream(), outside).distinct().toList(),
                Set.of());
    }

    private boolean isOutsideRange(Cidr cidr) {
        Cidr address = pool.twins().inRing(Cidr.ofOne(cidr.address()));
        return pool.range().filter(address::isWithin).isEmpty();
    }

    void report(
            Attachment attachment,
            String name,
            int port,
            long mac,
            List<Cidr> addresses,
            Set<String> names) {
        List<Cidr> named = names.isEmpty() ? List.of() : addresses;
        registry.attached(
                attachment.ident(),
                name,
                new Workload.Interface(Workload.Source.CNI, port, mac, addresses, named, names));
    }

    /** Removes the interface and frees its addresses. Idempotent. */
    void delete(Attachment attachment) {
        locked(attachment, () -> remove(attachment));
    }

    /**
     * The same, if the port no longer exists and no other call is working on the attachment.
     *
     * @param deleted run if it was deleted
     */
    void deleteIfPortIsGone(Attachment attachment, Runnable deleted) {
        String ident = attachment.ident();
        if (!calls.isBusy(ident)) {
            calls.run(
                    ident,
                    () -> {
                        boolean isKnown =
                                !pool.all(ident).isEmpty() || files.find(attachment).isPresent();
                        if (isKnown && !Links.isThere(attachment.port())) {
                            remove(attachment);
                            deleted.run();
                        }
                    });
        }
    }

    /** Deletes an attachment unless it has been deleted or added again; returns whether it did. */
    boolean deleteIfUnchanged(AttachmentFiles.Entry entry) {
        AtomicBoolean isDeleted = new AtomicBoolean();
        locked(
                entry.attachment(),
                () -> {
                    if (files.find(entry.attachment()).equals(Optional.of(entry))) {
                        remove(entry.attachment());
                        isDeleted.set(true);
                    }
                });
        return isDeleted.get();
    }

    /** The caller holds the attachment's lock. */
    void remove(Attachment attachment) {
        // An interrupt must not abort the clean-up.
        boolean wasInterrupted = Thread.interrupted();
        try {
            if (attachment.hasPort()) {
                host.unplug(attachment.port());
                // Before the address is freed, so that its next owner gets none of this traffic.
                publishedPorts.withdraw(attachment.port());
            }
        } catch (LinuxException refused) {
            throw new CniException(
                    CniException.IO_FAILURE, "cannot detach: " + refused.getMessage(), refused);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
        registry.ended(attachment.ident());
        pool.destroyed(attachment.ident());
        files.delete(attachment);
    }

    /**
     * Verifies that an attachment still has its addresses and, if we created it, its interface.
     *
     * @param namespace opens the container's
     * @param routes that it must have
     */
    void check(Attachment attachment, Supplier<Namespace> namespace, List<ContainerRoute> routes) {
        try {
            calls.run(attachment.ident(), () -> check.verify(attachment, namespace, routes));
        } catch (LinuxException refused) {
            throw new CniException(CniException.IO_FAILURE, refused.getMessage(), refused);
        }
    }
}
