package weave.tools.host.firewall;

import java.net.Inet4Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.kernel.link.Addresses;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Links;
import weave.tools.host.firewall.analysis.AddressSpan;
import weave.tools.host.firewall.analysis.HostFacts;

/** Reads the {@link HostFacts} of the calling thread's network namespace. */
final class HostInspector {
    private HostInspector() {}

    /**
     * @param links must stay open while the facts are in use
     */
    static HostFacts read(Links links, Link bridge, Optional<AddressSpan> range) {
        List<LinkAddress> all = addresses();
        List<AddressSpan> exposed =
                all.stream()
                        .filter(one -> one.linkIndex() == bridge.index())
                        .map(one -> AddressSpan.of(one.address(), one.prefixLength()))
                        .toList();
        Map<String, Boolean> bridges = new HashMap<>();
        return new HostFacts(
                bridge.name(),
                bridge.index(),
                range,
                exposed,
                local(all),
                name -> bridges.computeIfAbsent(name, _ -> isBridge(links, name)));
    }

    /** For traffic that has nothing to do with the bridge or the overlay's addresses. */
    static HostFacts withoutBridge() {
        return new HostFacts("", 0, Optional.empty(), List.of(), local(addresses()), _ -> false);
    }

    /** Changes with the host's IPv4 and global IPv6 addresses. */
    static long mark() {
        return addresses().stream()
                .filter(one ->
                        one.address() instanceof Inet4Address
                                || !one.address().isLinkLocalAddress())
                .mapToLong(LinkAddress::hashCode)
                .sum();
    }

    private static boolean isBridge(Links links, String name) {
        return links.byName(name).filter(link -> link.kind().equals("bridge")).isPresent();
    }

    private static Set<AddressSpan> local(List<LinkAddress> all) {
        return all.stream()
                .map(one -> AddressSpan.of(one.address().getAddress()))
                .collect(Collectors.toSet());
    }

    private static List<LinkAddress> addresses() {
        try (Addresses addresses = new Addresses()) {
            return addresses.all();
        }
    }
}
