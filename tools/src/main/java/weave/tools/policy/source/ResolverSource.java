package weave.tools.policy.source;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Network;
import weave.kernel.link.LinkAddress;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.addressing.DnsListeners;

/**
 * Supplies the trusted DNS servers to network policy. {@link NodeSource} reports when the host's
 * addresses change.
 *
 * @param dns this daemon's DNS server; empty if it has none
 */
public record ResolverSource(ResolverSettings settings, HostState host, Optional<DnsListeners> dns)
        implements PolicySource {
    /** The interface on which NodeLocal DNSCache puts its addresses. */
    private static final String CACHE_INTERFACE = "nodelocaldns";

    /** The cache's addresses in the Kubernetes documentation and in Kubespray. */
    private static final Set<InetAddress> CACHE_ADDRESSES =
            Set.of(InetAddress.ofLiteral("169.254.20.10"), InetAddress.ofLiteral("169.254.25.10"));

    @Override
    public void begin(Scheduler scheduler, Runnable changed) {
        dns.ifPresent(server -> server.onChange(changed));
    }

    @Override
    public Snapshot snapshot() {
        return Snapshot.EMPTY;
    }

    @Override
    public Optional<TrustedResolvers> resolvers(Network network) {
        List<InetAddress> onHost = new ArrayList<>();
        if (settings.trustsWeave()) {
            dns.ifPresent(server -> onHost.addAll(server.addresses()));
        }
        if (settings.trustsCluster()) {
            cacheAddresses(host.snapshot()).forEach(onHost::add);
        }
        List<AddressPrefix> addresses =
                onHost.stream()
                        .flatMap(address -> AddressPrefix.of(address.getAddress()).stream())
                        .toList();
        return Optional.of(TrustedResolvers.of(settings, network, addresses));
    }

    private static Stream<InetAddress> cacheAddresses(HostSnapshot now) {
        Stream<InetAddress> ofInterface =
                now.link(CACHE_INTERFACE).stream()
                        .flatMap(link -> now.addressesOf(link).stream())
                        .map(LinkAddress::address)
                        // The kernel gives every interface an IPv6 link-local address.
                        .filter(one -> one instanceof Inet4Address || !one.isLinkLocalAddress());
        return Stream.concat(
                ofInterface,
                now.addresses().stream()
                        .map(LinkAddress::address)
                        .filter(CACHE_ADDRESSES::contains));
    }
}
