package weave.tools.cni;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Namespace;
import weave.tools.cni.AttachmentManager.Attached;
import weave.tools.cni.AttachmentManager.Routing;
import weave.tools.host.firewall.FirewallException;
import weave.tools.host.firewall.IpFamily;
import weave.tools.host.firewall.PublishedPorts;
import weave.tools.support.http.Request;
import weave.tools.workload.Exposures;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.namespace.ContainerRoute;

/**
 * Executes the commands of netavark's plugin API, version 1.0.0. Thread-safe.
 *
 * @param bridge the name of our bridge
 * @param exposures the host's addresses, one of which is the containers' gateway
 * @param dns empty while containers cannot use our DNS server
 */
record NetavarkHandler(
        String bridge,
        AttachmentManager attachments,
        DeferredDeletions deletions,
        AddressPool pool,
        Exposures exposures,
        PublishedPorts publishedPorts,
        Supplier<Optional<DnsListener>> dns) {
    private static final String PREFIX = "/netavark/";

    static boolean handles(Request request) {
        return request.path().startsWith(PREFIX);
    }

    /**
     * @param respond sends a result, and returns whether the plugin is still there to receive it
     * @throws CniException if the command fails
     */
    void handle(Request request, Predicate<String> respond) {
        String command = request.path().substring(PREFIX.length());
        switch (command) {
            case "create" -> {
                // Nothing was created here, so there is nothing to undo if the plugin has gone.
                var _ =
                        respond.test(
                                NetavarkNetwork.define(request.json(), bridge, pool.twins())
                                        + "\n");
            }
            case "setup" -> setUp(request, respond);
            case "teardown" -> attachments.delete(NetavarkRequest.attachment(request.json()));
            default ->
                    throw ConfigValues.invalid("the command", command, "create, setup or teardown");
        }
    }

    private void setUp(Request request, Predicate<String> respond) {
        deletions.replay();
        NetavarkRequest setup =
                NetavarkRequest.parse(request.json(), pool.defaultSubnet(), pool.twins());
        String path = String.join("", request.exact("netns"));
        try (Namespace namespace = AttachmentManager.openNamespace("the namespace", path)) {
            attachments.attach(
                    setup.spec(),
                    namespace,
                    addresses -> routing(setup, addresses),
                    attached ->
                            respond.test(
                                    publish(setup, attached) + status(server(setup), attached)));
        }
    }

    /** May become empty when the host is exposed, if the port of that address is in use. */
    private Optional<DnsListener> server(NetavarkRequest setup) {
        return dns.get().filter(_ -> setup.network().hasDns());
    }

    private Routing routing(NetavarkRequest setup, List<Cidr> addresses) {
        NetavarkNetwork network = setup.network();
        boolean isHostGateway = network.hasDefaultRoute() && network.gateway().isEmpty();
        boolean hasPorts = !network.isInternal() && !setup.ports().isEmpty();
        if (isHostGateway || hasPorts || server(setup).isPresent()) {
            exposeHostTo(pool.twins().inRing(addresses.getFirst()));
            addresses.stream()
                    .filter(one -> !one.isIpv4())
                    .findFirst()
                    .ifPresent(one -> exposeHostTo(pool.twins().inRing(one)));
        }
        List<InetAddress> gateways =
                isHostGateway
                        ? exposures.gateways(addresses)
                        : network.gateway()
                                .filter(_ -> network.hasDefaultRoute())
                                .map(given -> pool.twins().gateways(given, addresses))
                                .orElse(List.of());
        List<ContainerRoute> routes = new ArrayList<>(network.routes());
        gateways.stream().map(ContainerRoute::byDefault).forEach(routes::add);
        // The default route may be missing, or belong to another router or network.
        server(setup)
                .flatMap(found -> nameserver(found, addresses))
                .map(Cidr::ofOne)
                .filter(address -> addresses.stream().noneMatch(address::isWithin))
                .flatMap(address ->
                        hostAddress(address, addresses)
                                .map(via -> new ContainerRoute(address, via)))
                .ifPresent(routes::add);
        return new Routing(gateways, routes);
    }

    /** The host's address for a container, in a destination's family; empty if it lacks that. */
    private Optional<InetAddress> hostAddress(Cidr destination, List<Cidr> addresses) {
        return new Routing(exposures.gateways(addresses), List.of()).gatewayFor(destination);
    }

    /** The host has a route to a container only if it has an address in the container's subnet. */
    private void exposeHostTo(Cidr container) {
        exposures.gateway(List.of(container));
        boolean isAllocatable = pool.range().filter(container::isWithin).isPresent();
        if (isAllocatable && !isRouted(container)) {
            exposures.expose(
                    List.of(new AddressRequest.InSubnet(container.network())),
                    true,
                    Optional.empty());
        }
        if (!isRouted(container)) {
            throw new CniException(
                    CniException.BAD_CONFIGURATION,
                    ("the host has no address in %1$s, and cannot allocate one: run weave expose"
                                    + " <address>/%2$d, or create the network with --internal"
                                    + " --disable-dns")
                            .formatted(container.network(), container.prefixLength()));
        }
    }

    private boolean isRouted(Cidr container) {
        Cidr address = Cidr.ofOne(container.address());
        return exposures.list().stream().anyMatch(exposed -> address.isWithin(exposed.cidr()));
    }

    /** Empty if the container has no address of a family that the server listens in. */
    private Optional<InetAddress> nameserver(DnsListener server, List<Cidr> addresses) {
        InetAddress listening = server.address().getAddress();
        if (listening.isAnyLocalAddress() && listening instanceof Inet6Address) {
            return exposures.gateways(addresses).stream().findFirst();
        }
        return hostAddress(Cidr.ofOne(listening), addresses)
                .map(own -> listening.isAnyLocalAddress() ? own : listening);
    }

    /** Returns warnings for the user, one a line. */
    private String publish(NetavarkRequest setup, Attached attached) {
        if (setup.ports().isEmpty()) {
            return "";
        }
        if (setup.network().isInternal()) {
            return "weave: ports are not published on an internal network\n";
        }
        Map<IpFamily, InetAddress> targets = new LinkedHashMap<>();
        attached.addresses()
                .forEach(one -> targets.putIfAbsent(IpFamily.of(one.address()), one.address()));
        String port = setup.spec().attachment().port();
        try {
            targets.values().forEach(target -> publishedPorts.publish(port, target, setup.ports()));
        } catch (FirewallException failed) {
            throw new CniException(
                    CniException.IO_FAILURE,
                    "cannot publish ports: " + failed.getMessage(),
                    failed);
        }
        return setup.ports().stream()
                .filter(mapping -> targets.values().stream().noneMatch(mapping::appliesTo))
                .flatMap(mapping -> mapping.hostAddress().stream())
                .distinct()
                .map(host ->
                        "weave: ports cannot be forwarded from "
                                + Cidr.text(host)
                                + " to this container\n")
                .collect(Collectors.joining());
    }

    private String status(Optional<DnsListener> server, Attached attached) {
        ObjectNode status = JsonNodeFactory.instance.objectNode();
        ArrayNode servers = status.putArray("dns_server_ips");
        ArrayNode domains = status.putArray("dns_search_domains");
        server.flatMap(found -> nameserver(found, attached.addresses()))
                .ifPresent(address -> {
                    servers.add(Cidr.text(address));
                    domains.add(server.orElseThrow().domain().replaceFirst("\\.$", ""));
                });
        ArrayNode subnets =
                status.putObject("interfaces")
                        .putObject(attached.veth().member().name())
                        .put("mac_address", PeerName.format(attached.veth().member().mac()))
                        .putArray("subnets");
        for (Cidr address : attached.addresses()) {
            ObjectNode subnet = subnets.addObject().put("ipnet", address.toString());
            attached.routing()
                    .gatewayFor(address)
                    .ifPresent(via -> subnet.put("gateway", Cidr.text(via)));
        }
        return status + "\n";
    }
}
