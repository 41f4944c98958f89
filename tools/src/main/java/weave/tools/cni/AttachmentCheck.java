package weave.tools.cni;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.namespace.ContainerInterface;
import weave.tools.workload.namespace.ContainerRoute;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Compares an attachment with the kernel, for CNI CHECK. A difference is a {@link CniException}.
 */
record AttachmentCheck(String bridge, AddressPool pool, WorkloadRegistry registry) {
    void verify(Attachment attachment, Supplier<Namespace> namespace, List<ContainerRoute> routes) {
        List<Cidr> addresses = addresses(attachment);
        if (addresses.isEmpty()) {
            throw broken("no address is allocated to it");
        }
        if (attachment.hasPort()) {
            try (Namespace opened = namespace.get()) {
                checkInterface(attachment, opened, addresses, routes);
            }
        }
    }

    /** The pool has no IPv6 addresses without twins, and none at all if allocation is off. */
    private List<Cidr> addresses(Attachment attachment) {
        List<Cidr> claimed = pool.all(attachment.ident());
        if (!attachment.hasPort()) {
            return claimed;
        }
        List<Cidr> registered = registered(attachment);
        return claimed.isEmpty() ? registered : pool.twins().asConfigured(claimed, registered);
    }

    private List<Cidr> registered(Attachment attachment) {
        try (Links links = new Links()) {
            int port = links.byName(attachment.port()).map(Link::index).orElse(-1);
            return registry.snapshot().localAt(port).stream()
                    .flatMap(one -> one.interfaces().stream())
                    .filter(one -> one.port() == port)
                    .flatMap(one -> one.addresses().stream())
                    .toList();
        }
    }

    private void checkInterface(
            Attachment attachment,
            Namespace namespace,
            List<Cidr> addresses,
            List<ContainerRoute> routes) {
        String name = attachment.interfaceName();
        ContainerInterface inside = ContainerInterface.withoutRules(namespace, name);
        Link link = inside.find().orElseThrow(() -> broken("it has no interface " + name));
        if (!link.isUp()) {
            throw broken(name + " is down");
        }
        List<Cidr> missing = new ArrayList<>(addresses);
        missing.removeAll(inside.addresses());
        if (!missing.isEmpty()) {
            throw broken(name + " has no address " + missing.getFirst());
        }
        for (ContainerRoute route : routes) {
            if (!inside.has(route)) {
                throw broken("it has no route " + route);
            }
        }
        if (!Links.isThere(attachment.port())) {
            throw broken(name + " is not attached to " + bridge);
        }
    }

    private static CniException broken(String reason) {
        return new CniException(
                CniException.MISSING, "the container's network is broken: " + reason);
    }
}
