package weave.tools.cni;

import static weave.linux.netlink.RtnetlinkConstants.RT_TABLE_MAIN;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Namespace;
import weave.tools.cni.AttachmentManager.Attached;
import weave.tools.cni.AttachmentManager.Routing;
import weave.tools.workload.Exposures;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.namespace.ContainerRoute;

/**
 * Executes the commands of the CNI specification. Thread-safe.
 *
 * @param bridge the name of our bridge
 * @param exposures the host's addresses, one of which is the containers' gateway
 */
record CniHandler(
        String bridge,
        AttachmentManager attachments,
        DeferredDeletions deletions,
        AttachmentReconciler reconciler,
        AttachmentCollector collector,
        AddressPool pool,
        Exposures exposures,
        AnnotationCheck annotations) {
    private static final Logger LOG = System.getLogger("weaved.cni");

    /**
     * @param call receives the result, if the command has one
     * @throws CniException if the command fails
     */
    void handle(CniRequest request, PluginCall call) {
        LOG.log(Level.DEBUG, "{0} {1}", request.command(), request.attachment());
        switch (request.command()) {
            case ADD -> add(request, call);
            case DEL -> attachments.delete(request.attachment());
            case CHECK ->
                    attachments.check(
                            request.attachment(), () -> open(request), previousRoutes(request));
            case GC -> {
                reconciler.reconcile();
                collector.collect(request);
            }
            case STATUS ->
                    pool.trouble()
                            .ifPresent(reason -> {
                                throw new CniException(CniException.NOT_AVAILABLE, reason);
                            });
        }
    }

    private void add(CniRequest request, PluginCall call) {
        PreviousResult previous = PreviousResult.of(request);
        Predicate<CniResult> respond =
                result -> call.answer(previous.followedBy(result.json(request.version())) + "\n");
        deletions.replay();
        CniConfig config = CniConfig.parse(request, bridge, pool.defaultSubnet());
        annotations.require(request, config.spec().addresses(), pool);
        if (!request.attachment().hasPort()) {
            attachments.allocate(
                    config.spec(), addresses -> respond.test(ipamResult(config, addresses)));
            return;
        }
        try (Namespace namespace = open(request)) {
            if (!Delegation.isConfigured(request.configuration())) {
                attachments.attach(
                        config.spec(),
                        namespace,
                        addresses -> routing(config, addresses),
                        attached ->
                                respond.test(result(request, attached, Map.of(), config.dns())));
            } else if (request.delegation().result().isEmpty()) {
                attachments.prepare(config.spec(), namespace, call::proceed);
            } else {
                complete(request, config, namespace, respond);
            }
        }
    }

    private void complete(
            CniRequest request,
            CniConfig config,
            Namespace namespace,
            Predicate<CniResult> respond) {
        Delegation delegation = request.delegation();
        IpamResult ipam = IpamResult.parse(delegation.plugin(), delegation.result().orElseThrow());
        boolean hasRouting = !ipam.routes().isEmpty() || !ipam.gateways().isEmpty();
        JsonNode dns = config.dns().isEmpty() ? ipam.dns() : config.dns();
        attachments.complete(
                config.spec(),
                namespace,
                ipam.addresses(),
                addresses ->
                        hasRouting
                                ? new Routing(List.of(), ipam.routes())
                                : routing(config, addresses),
                attached -> respond.test(result(request, attached, ipam.gateways(), dns)));
    }

    private static Namespace open(CniRequest request) {
        return AttachmentManager.openNamespace("CNI_NETNS", request.namespace());
    }

    /** The host gets an address only if it is needed as the gateway of the default route. */
    private Routing routing(CniConfig config, List<Cidr> addresses) {
        Routing given = configuredRouting(config, addresses);
        if (config.routes().isPresent()) {
            return new Routing(
                    given.gateways(),
                    given.routes().stream().map(route -> via(route, given)).toList());
        }
        List<InetAddress> gateways =
                config.gateway().isPresent() ? given.gateways() : exposures.gateways(addresses);
        return new Routing(gateways, gateways.stream().map(ContainerRoute::byDefault).toList());
    }

    private Routing configuredRouting(CniConfig config, List<Cidr> addresses) {
        return new Routing(
                config.gateway()
                        .map(one -> pool.twins().gateways(one, addresses))
                        .orElse(List.of()),
                config.routes().orElse(List.of()));
    }

    private static ContainerRoute via(ContainerRoute route, Routing routing) {
        Cidr destination = route.destination();
        return route.gateway() == null
                ? new ContainerRoute(destination, routing.gatewayFor(destination).orElse(null))
                : route;
    }

    private CniResult ipamResult(CniConfig config, List<Cidr> addresses) {
        Routing routing = configuredRouting(config, addresses);
        return new CniResult(
                Optional.empty(),
                "",
                addresses,
                gateways(addresses, routing),
                routing.routes(),
                config.dns());
    }

    /**
     * @param delegated the gateways that a delegate has returned
     */
    private static CniResult result(
            CniRequest request, Attached attached, Map<Cidr, InetAddress> delegated, JsonNode dns) {
        return new CniResult(
                Optional.of(attached.veth()),
                request.namespace(),
                attached.addresses(),
                delegated.isEmpty()
                        ? gateways(attached.addresses(), attached.routing())
                        : delegated,
                attached.routing().routes(),
                dns);
    }

    /** Assigns a gateway to the addresses of its family. */
    private static Map<Cidr, InetAddress> gateways(List<Cidr> addresses, Routing routing) {
        Map<Cidr, InetAddress> gateways = new HashMap<>();
        for (Cidr address : addresses) {
            routing.gatewayFor(address).ifPresent(one -> gateways.put(address, one));
        }
        return gateways;
    }

    /** The routes that the last plugin of the chain reported, in the main table like ours. */
    private static List<ContainerRoute> previousRoutes(CniRequest request) {
        ArrayNode routes = JsonNodeFactory.instance.arrayNode();
        for (JsonNode route : request.configuration().path("prevResult").path("routes")) {
            if (route.path("table").asInt(RT_TABLE_MAIN) == RT_TABLE_MAIN) {
                routes.add(route);
            }
        }
        return CniConfig.routes("prevResult.routes", routes);
    }
}
