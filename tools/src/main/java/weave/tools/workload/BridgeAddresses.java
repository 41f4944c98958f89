package weave.tools.workload;

import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Addresses;
import weave.kernel.link.ArpAnnouncement;
import weave.kernel.link.Link;
import weave.kernel.link.Links;

/**
 * Changes the addresses of the bridge, if it exists. A refusal by the kernel is a {@link
 * weave.linux.LinuxException}.
 */
record BridgeAddresses(String bridge) {
    List<Cidr> list() {
        return ContainerInterface.of(bridge);
    }

    /** Adds and announces an address that the bridge does not have. */
    void add(Cidr cidr) {
        try (Links links = new Links();
                Addresses addresses = new Addresses()) {
            Optional<Link> link = links.byName(bridge);
            if (link.isEmpty() || ContainerInterface.of(addresses, link.get()).contains(cidr)) {
                return;
            }
            InterfaceAddresses.add(addresses, link.get(), cidr);
            if (cidr.address() instanceof Inet4Address address) {
                ArpAnnouncement.send(link.get(), address);
            }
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
