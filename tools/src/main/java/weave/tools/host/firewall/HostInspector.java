package weave.tools.host.firewall;

import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.tools.host.firewall.analysis.HostFacts;
import weave.tools.host.firewall.rules.AddressSpan;
import weave.tools.host.monitor.HostSnapshot;

/** Derives the {@link HostFacts} from a snapshot. */
final class HostInspector {
    private HostInspector() {}

    static HostFacts read(HostSnapshot now, Link bridge, Optional<AddressSpan> range) {
        List<AddressSpan> exposed =
                now.addressesOf(bridge).stream()
                        .map(one -> AddressSpan.of(one.address(), one.prefixLength()))
                        .toList();
        return new HostFacts(
                bridge.name(),
                bridge.index(),
                range,
                exposed,
                local(now.addresses()),
                name -> now.link(name).filter(link -> link.kind().equals("bridge")).isPresent());
    }

    /** For traffic that has nothing to do with the bridge or the overlay's addresses. */
    static HostFacts withoutBridge(HostSnapshot now) {
        return new HostFacts(
                "", 0, Optional.empty(), List.of(), local(now.addresses()), _ -> false);
    }

    /** Changes with the host's IPv4 and global IPv6 addresses. */
    static long mark(HostSnapshot now) {
        return now.addresses().stream()
                .filter(one ->
                        one.address() instanceof Inet4Address
                                || !one.address().isLinkLocalAddress())
                .mapToLong(LinkAddress::hashCode)
                .sum();
    }

    private static Set<AddressSpan> local(List<LinkAddress> all) {
        return all.stream()
                .map(one -> AddressSpan.of(one.address().getAddress()))
                .collect(Collectors.toSet());
    }
}
