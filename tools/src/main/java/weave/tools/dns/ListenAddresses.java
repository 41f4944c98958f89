package weave.tools.dns;

import java.net.InetAddress;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.tools.host.ContainerNetworks;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;

/**
 * Selects the addresses of {@code --dns-listen-address=bridges}.
 *
 * @param bridges Docker's bridge and ours, the preferred one first
 * @param allowed the subnets of {@code --dns-allow}, whose clients query the host's uplinks
 */
record ListenAddresses(
        HostState host, ContainerNetworks containers, List<String> bridges, List<Cidr> allowed)
        implements Supplier<List<InetAddress>> {
    /** A handover passes two descriptors for each, and at most 253 in all. */
    private static final int ADDRESSES_MAX = 125;

    @Override
    public List<InetAddress> get() {
        HostSnapshot now = host.snapshot();
        Stream<InetAddress> ofBridges =
                bridges.stream().flatMap(name -> now.routableAddresses(name).stream());
        return Stream.concat(ofBridges, forAllowedClients(now))
                .filter(address -> !address.isLinkLocalAddress() && !address.isLoopbackAddress())
                .distinct()
                .limit(ADDRESSES_MAX)
                .toList();
    }

    /** Without the bridges of other containers and of virtual machines, which have resolvers. */
    private Stream<InetAddress> forAllowedClients(HostSnapshot now) {
        if (allowed.isEmpty()) {
            return Stream.empty();
        }
        List<Cidr> guests =
                containers.look().stream()
                        .filter(network -> !network.equals(Cidr.ofOne(network.address())))
                        .toList();
        return now.addresses().stream()
                .map(own -> Cidr.ofOne(own.address()))
                .filter(own -> allowed.stream().anyMatch(one -> one.isIpv4() == own.isIpv4()))
                .filter(own -> guests.stream().noneMatch(own::isWithin))
                .map(Cidr::address);
    }
}
