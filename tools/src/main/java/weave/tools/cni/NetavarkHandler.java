package weave.tools.cni;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Namespace;
import weave.tools.cni.AttachmentManager.Attached;
import weave.tools.cni.AttachmentManager.Routing;
import weave.tools.host.firewall.FirewallException;
import weave.tools.host.firewall.PublishedPorts;
import weave.tools.support.http.Request;
import weave.tools.workload.AddressPool;
import weave.tools.workload.AddressRequest;
import weave.tools.workload.ContainerRoute;
import weave.tools.workload.Exposures;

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
                var _ = respond.test(NetavarkNetwork.define(request.json(), bridge) + "\n");
            }
            case "setup" -> setUp(request, respond);
            case "teardown" -> attachments.delete(NetavarkRequest.attachment(request.json()));
            default ->
                    throw ConfigValues.invalid("the command", command, "create, setup or teardown");
        }
    }

    private void setUp(Request request, Predicate<String> respond) {
        deletions.replay();
        NetavarkRequest setup = NetavarkRequest.parse(request.json(), pool.defaultSubnet());
        Optional<DnsListener> server =
                dns.get().filter(found -> setup.network().hasDns() && servesIpv4(found));
        String path = String.join("", request.exact("netns"));
        try (Namespace namespace = AttachmentManager.openNamespace("the namespace", path)) {
            attachments.attach(
                    setup.spec(),
                    namespace,
                    addresses -> routing(setup, server, addresses),
                    attached -> respond.test(publish(setup, attached) + status(server, attached)));
        }
    }

    private static boolean servesIpv4(DnsListener server) {
        InetAddress address = server.address().getAddress();
        return address.isAnyLocalAddress() || address instanceof Inet4Address;
    }

    private Routing routing(
            NetavarkRequest setup, Optional<DnsListener> server, List<Cidr> addresses) {
        NetavarkNetwork network = setup.network();
        boolean isHostGateway = network.hasDefaultRoute() && network.gateway().isEmpty();
        boolean hasPorts = !network.isInternal() && !setup.ports().isEmpty();
        if (isHostGateway || hasPorts || server.isPresent()) {
            exposeHostTo(addresses.getFirst());
        }
        Optional<InetAddress> gateway =
                isHostGateway
                        ? Optional.of(exposures.gateway(addresses))
                        : network.gateway().filter(_ -> network.hasDefaultRoute());
        List<ContainerRoute> routes = new ArrayList<>(network.routes());
        gateway.map(ContainerRoute::byDefault).ifPresent(routes::add);
        // The default route may be missing, or belong to another router or network.
        server.map(found -> Cidr.ofOne(nameserver(found, addresses)))
                .filter(address -> addresses.stream().noneMatch(address::isWithin))
                .map(address -> new ContainerRoute(address, exposures.gateway(addresses)))
                .ifPresent(routes::add);
        return new Routing(gateway, routes);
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

    private InetAddress nameserver(DnsListener server, List<Cidr> addresses) {
        InetAddress listening = server.address().getAddress();
        return listening.isAnyLocalAddress() ? exposures.gateway(addresses) : listening;
    }

    /** Returns warnings for the user, one a line. */
    private String publish(NetavarkRequest setup, Attached attached) {
        if (setup.ports().isEmpty()) {
            return "";
        }
        if (setup.network().isInternal()) {
            return "weave: ports are not published on an internal network\n";
        }
        List<PublishedPorts.Mapping> ipv4 =
                setup.ports().stream()
                        .filter(port -> port.appliesTo(attached.addresses().getFirst().address()))
                        .toList();
        try {
            publishedPorts.publish(
                    setup.spec().attachment().port(),
                    attached.addresses().getFirst().address(),
                    ipv4);
        } catch (FirewallException failed) {
            throw new CniException(
                    CniException.IO_FAILURE,
                    "cannot publish ports: " + failed.getMessage(),
                    failed);
        }
        return ipv4.size() == setup.ports().size()
                ? ""
                : "weave: ports are not published on IPv6 addresses\n";
    }

    private String status(Optional<DnsListener> server, Attached attached) {
        ObjectNode status = JsonNodeFactory.instance.objectNode();
        ArrayNode servers = status.putArray("dns_server_ips");
        ArrayNode domains = status.putArray("dns_search_domains");
        server.ifPresent(found -> {
            servers.add(Cidr.text(nameserver(found, attached.addresses())));
            domains.add(found.domain().replaceFirst("\\.$", ""));
        });
        ArrayNode subnets =
                status.putObject("interfaces")
                        .putObject(attached.veth().member().name())
                        .put("mac_address", PeerName.format(attached.veth().member().mac()))
                        .putArray("subnets");
        for (Cidr address : attached.addresses()) {
            ObjectNode subnet = subnets.addObject().put("ipnet", address.toString());
            attached.routing().gateway().ifPresent(via -> subnet.put("gateway", Cidr.text(via)));
        }
        return status + "\n";
    }
}
