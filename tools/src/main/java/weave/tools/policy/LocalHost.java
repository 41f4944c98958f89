package weave.tools.policy;

import java.net.Inet6Address;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import weave.core.policy.AddressPrefix;
import weave.kernel.link.Addresses;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Links;

/**
 * This host's addresses at one moment.
 *
 * @param bridge empty while it does not exist
 * @param bridgeAddresses without link-local IPv6 addresses
 * @param reachable the addresses of all interfaces that a container can connect to
 */
record LocalHost(
        Optional<Link> bridge, List<LinkAddress> bridgeAddresses, List<AddressPrefix> reachable) {
    /** In IPVS mode, kube-proxy puts every service address on this interface. */
    private static final String IPVS_INTERFACE = "kube-ipvs0";

    /**
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    static LocalHost read(String bridgeName) {
        try (Links links = new Links();
                Addresses addresses = new Addresses()) {
            Optional<Link> bridge = links.byName(bridgeName);
            int bridgeIndex = bridge.map(Link::index).orElse(0);
            int ipvsIndex = links.byName(IPVS_INTERFACE).map(Link::index).orElse(0);
            List<LinkAddress> all =
                    addresses.all().stream()
                            .filter(one -> one.linkIndex() != ipvsIndex)
                            .filter(one -> !one.address().isLoopbackAddress())
                            .filter(one -> one.linkIndex() == bridgeIndex || !isLinkScoped(one))
                            .toList();
            return new LocalHost(
                    bridge,
                    all.stream()
                            .filter(one -> one.linkIndex() == bridgeIndex && !isLinkScoped(one))
                            .toList(),
                    prefixes(all));
        }
    }

    /** IPv4 link-local addresses are not: containers reach a node-local DNS cache on one. */
    private static boolean isLinkScoped(LinkAddress one) {
        return one.address() instanceof Inet6Address address && address.isLinkLocalAddress();
    }

    static List<AddressPrefix> prefixes(Collection<LinkAddress> addresses) {
        return addresses.stream()
                .flatMap(one -> AddressPrefix.of(one.address().getAddress()).stream())
                .distinct()
                .toList();
    }
}
