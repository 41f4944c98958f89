package weave.tools.policy;

import java.net.Inet6Address;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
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
 * @param addresses the addresses of all interfaces that a container can connect to
 */
record LocalHost(
        Optional<Link> bridge, List<LinkAddress> bridgeAddresses, List<LinkAddress> addresses) {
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
                    all);
        }
    }

    List<AddressPrefix> reachable() {
        return prefixes(addresses);
    }

    /**
     * The addresses by which peers know this host. If containers also use the other family, then
     * the same interfaces' addresses in that family follow.
     */
    List<AddressPrefix> identifying(Set<AddressPrefix> known) {
        List<LinkAddress> seen =
                addresses.stream()
                        .filter(one -> known.containsAll(prefixes(List.of(one))))
                        .toList();
        Stream<LinkAddress> siblings =
                addresses.stream()
                        .filter(one -> hasFamilyOf(one, bridgeAddresses) && !hasFamilyOf(one, seen))
                        .filter(one ->
                                seen.stream()
                                        .anyMatch(other -> other.linkIndex() == one.linkIndex()));
        return prefixes(Stream.concat(seen.stream(), siblings).toList());
    }

    private static boolean hasFamilyOf(LinkAddress one, List<LinkAddress> all) {
        boolean isIpv6 = one.address() instanceof Inet6Address;
        return all.stream().anyMatch(other -> (other.address() instanceof Inet6Address) == isIpv6);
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
