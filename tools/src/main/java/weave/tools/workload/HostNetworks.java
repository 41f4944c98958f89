package weave.tools.workload;

import java.util.List;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.linux.LinuxException;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.addressing.AttachException.Kind;
import weave.tools.workload.namespace.ContainerInterface;

/**
 * The networks that the host is in without us. A bridge that had an address in one of them would
 * draw what goes there to itself, the datagrams of the mesh included.
 *
 * @param bridge ours, which does not count
 */
record HostNetworks(HostState host, String bridge) {

    /**
     * Looks at those addresses that were given, rather than are to be chosen.
     *
     * @throws AttachException if one of them is in a network of another interface
     */
    void check(List<AddressRequest> requests) {
        try {
            HostSnapshot now = host.snapshot();
            for (Link link : now.links()) {
                if (!link.name().equals(bridge)) {
                    for (Cidr own : ContainerInterface.cidrs(now.addressesOf(link))) {
                        requests.forEach(request -> check(request, link.name(), own));
                    }
                }
            }
        } catch (LinuxException refused) {
            throw new AttachException(
                    Kind.FAILED, "cannot expose: " + refused.getMessage(), refused);
        }
    }

    static void check(AddressRequest request, String link, Cidr own) {
        if (!(request instanceof AddressRequest.Given given)) {
            return;
        }
        Cidr cidr = given.cidr();
        if (cidr.isWithin(own) || cidr.address().equals(own.address())) {
            throw new AttachException(
                    Kind.MISUSE,
                    cidr
                            + ": this host is in "
                            + own.network()
                            + " already, by "
                            + link
                            + ": want another network, such as that of the containers");
        }
    }
}
