package weave.tools.workload;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.addressing.AttachException.Kind;
import weave.tools.workload.addressing.LocalDnsServer;
import weave.tools.workload.addressing.NameRegistry;
import weave.tools.workload.namespace.ContainerRoute;

/**
 * Makes this host's DNS server reachable for an attached container, and returns the lines of its
 * {@code resolv.conf}. The client writes the file, because the service's sandbox protects /etc.
 */
record ResolverSetup(
        Attacher attacher,
        Exposures exposures,
        BridgeAddresses bridge,
        AddressPool pool,
        NameRegistry names) {
    /**
     * @throws AttachException if no container can use the server
     */
    void check() {
        var _ = server().nameserver();
    }

    private LocalDnsServer server() {
        return names.server()
                .orElseThrow(() ->
                        new AttachException(
                                Kind.CONFLICT,
                                "this host serves no DNS: weaved runs with --no-dns"));
    }

    /**
     * @param addresses of the container
     * @throws AttachException if the container cannot reach the server
     */
    String configure(String container, List<Cidr> addresses) {
        InetAddress listening = server().nameserver();
        boolean isIpv4 = listening instanceof Inet4Address;
        boolean servesBoth = listening.isAnyLocalAddress() && !isIpv4;
        List<Cidr> usable =
                addresses.stream().filter(one -> servesBoth || one.isIpv4() == isIpv4).toList();
        if (usable.isEmpty()) {
            throw new AttachException(
                    Kind.CONFLICT,
                    "it has no IPv%d address to query the DNS server from: attach it with one"
                            .formatted(isIpv4 ? 4 : 6));
        }
        InetAddress host = hostAddress(usable).orElseGet(() -> expose(usable));
        InetAddress nameserver = listening.isAnyLocalAddress() ? host : listening;
        server().requireListening(nameserver);
        if (usable.stream().noneMatch(Cidr.ofOne(nameserver)::isWithin)) {
            attacher.addRoute(container, new ContainerRoute(Cidr.ofOne(nameserver), host));
        }
        return "nameserver %s\nsearch %s\n"
                .formatted(Cidr.text(nameserver), server().domain().replaceFirst("\\.$", ""));
    }

    /** An address of the bridge that is on-link for the container, and the reverse. */
    private Optional<InetAddress> hostAddress(List<Cidr> container) {
        List<Cidr> own = bridge.list();
        return container.stream()
                .flatMap(address ->
                        own.stream()
                                .filter(one -> isOnLink(one, address) && isOnLink(address, one)))
                .map(Cidr::address)
                .findFirst();
    }

    private static boolean isOnLink(Cidr address, Cidr subnet) {
        return Cidr.ofOne(address.address()).isWithin(subnet);
    }

    private InetAddress expose(List<Cidr> container) {
        if (exposures.hasWithheld()) {
            // After a reboot: the saved addresses keep their settings.
            exposures.reexpose();
        }
        if (hostAddress(container).isEmpty()) {
            container.stream()
                    .map(pool.twins()::inRing)
                    .filter(one -> pool.range().filter(one::isWithin).isPresent())
                    .findFirst()
                    .map(one -> new AddressRequest.InSubnet(one.network()))
                    .ifPresent(subnet -> exposures.expose(List.of(subnet), true, Optional.empty()));
        }
        Cidr first = container.getFirst();
        return hostAddress(container)
                .orElseThrow(() ->
                        new AttachException(
                                Kind.CONFLICT,
                                ("the host has no address in %s, and cannot allocate one: run"
                                                + " weave expose <address>/%d, and attach again")
                                        .formatted(first.network(), first.prefixLength())));
    }
}
