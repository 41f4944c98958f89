package weave.tools.workload;

import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Addresses;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.namespace.ContainerInterface;
import weave.tools.workload.namespace.InterfaceAddresses;

/**
 * Changes the addresses of the bridge, if it exists. A refusal by the kernel is a {@link
 * weave.linux.LinuxException}.
 */
record BridgeAddresses(HostState host, String bridge) {
    List<Cidr> list() {
        HostSnapshot now = host.snapshot();
        return now.link(bridge)
                .map(now::addressesOf)
                .map(ContainerInterface::cidrs)
                .orElse(List.of());
    }

    /** In bytes; 0 if the bridge is missing. */
    int mtu() {
        return host.snapshot().link(bridge).map(Link::mtu).orElse(0);
    }

    /**
     * Adds an address that the bridge does not have.
     *
     * @param isUnique whether to announce it and skip duplicate address detection
     * @return whether it was added
     */
    boolean add(Cidr cidr, boolean isUnique) {
        if (list().contains(cidr)) {
            return false;
        }
        try (Links links = new Links();
                Addresses addresses = new Addresses()) {
            Optional<Link> link = links.byName(bridge);
            if (link.isEmpty() || ContainerInterface.of(addresses, link.get()).contains(cidr)) {
                return false;
            }
            InterfaceAddresses.add(addresses, link.get(), cidr, isUnique);
            if (isUnique) {
                InterfaceAddresses.announce(link.get(), cidr, true);
            }
            return true;
        }
    }

    void remove(Cidr cidr) {
        try (Links links = new Links();
                Addresses addresses = new Addresses()) {
            links.byName(bridge)
                    .ifPresent(link -> InterfaceAddresses.remove(addresses, link, List.of(cidr)));
        }
    }
}
