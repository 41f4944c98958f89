package weave.tools.dns;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import weave.kernel.link.LinkAddress;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.addressing.DnsListeners;

/**
 * Lists the addresses at which the server answers containers.
 *
 * @param listening empty unless the server has port 53 of an address other than loopback
 * @param bridges present if the server listens on the bridges
 */
record ServedAddresses(
        HostState host,
        Supplier<Optional<InetSocketAddress>> listening,
        Supplier<Optional<BridgeListeners>> bridges)
        implements DnsListeners {
    @Override
    public List<InetAddress> addresses() {
        Optional<BridgeListeners> listeners = bridges.get();
        listeners.ifPresent(BridgeListeners::refresh);
        return listening
                .get()
                .map(at ->
                        listeners
                                .map(BridgeListeners::served)
                                .orElseGet(() -> expand(at.getAddress())))
                .orElse(List.of());
    }

    /** Dummy interfaces are left out: IPVS keeps the addresses of services on one. */
    private List<InetAddress> expand(InetAddress bound) {
        if (!bound.isAnyLocalAddress()) {
            return List.of(bound);
        }
        HostSnapshot now = host.snapshot();
        return now.links().stream()
                .filter(link -> !link.kind().equals("dummy"))
                .flatMap(link -> now.addressesOf(link).stream())
                .map(LinkAddress::address)
                .filter(one -> !one.isLoopbackAddress() && !one.isLinkLocalAddress())
                .filter(one -> one instanceof Inet4Address || !(bound instanceof Inet4Address))
                .toList();
    }

    @Override
    public void onChange(Runnable listener) {
        bridges.get().ifPresent(all -> all.onChange(listener));
    }
}
