package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.kernel.link.VethEnd;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.workload.addressing.AddressTwins;
import weave.tools.workload.namespace.Cable;
import weave.tools.workload.namespace.HostEnds;
import weave.tools.workload.namespace.Identity;
import weave.tools.workload.registry.EndpointListener;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Docker's network driver. All networks share one bridge, and only their subnets separate them.
 *
 * <pre>
 *   CreateEndpoint   creates a veth pair; one end becomes a port of the bridge
 *   Join             Docker moves the other end into the container and configures its address
 *   DeleteEndpoint   deletes the pair
 * </pre>
 */
final class NetworkDriver {
    /** The address space of our IPAM driver. */
    static final String ADDRESS_SPACE = "weavelocal";

    private static final Logger LOG = System.getLogger("weaved.plugin");
    private static final String NETWORK = "NetworkID";
    private static final String ENDPOINT = "EndpointID";
    private static final String MAC = "MacAddress";
    private static final String MULTICAST = "224.0.0.0/4";

    /** A route that needs no next hop. */
    private static final int CONNECTED = 1;

    /** The bit in which the MACs of the two ends differ. */
    private static final long OTHER_END = 1L << 42;

    private final HostEnds host;
    private final IntSupplier mtu;
    private final NetworkOptions options;
    private final Optional<IpamDriver> ipam;
    private final RecentRequests requests;
    private final WorkloadRegistry registry;
    private final EndpointListener listener;
    private final Consumer<Endpoint> identifier;
    private final AddressAnnouncer announcer;
    private final MulticastRoutes multicast = new MulticastRoutes();

    /**
     * @param mtu of the interfaces, in bytes
     * @param options of the networks
     * @param ipam empty if this host allocates no addresses for Docker
     * @param identifier reports a joining endpoint's container to the registry
     */
    NetworkDriver(
            HostEnds host,
            IntSupplier mtu,
            NetworkOptions options,
            Optional<IpamDriver> ipam,
            RecentRequests requests,
            WorkloadRegistry registry,
            EndpointListener listener,
            Consumer<Endpoint> identifier) {
        this.host = host;
        this.mtu = mtu;
        this.options = options;
        this.ipam = ipam;
        this.requests = requests;
        this.registry = registry;
        this.listener = listener;
        this.identifier = identifier;
        this.announcer = new AddressAnnouncer(host);
    }

    Map<String, UnaryOperator<JsonNode>> calls(Scope scope) {
        return Map.ofEntries(
                call(
                        "GetCapabilities",
                        _ ->
                                object().put("Err", "")
                                        .put("Scope", scope.text())
                                        .put("ConnectivityScope", "")),
                call(
                        "AllocateNetwork",
                        request -> object().put("Err", "").set("Options", request.path("Options"))),
                call("FreeNetwork", _ -> JsonNodeFactory.instance.nullNode()),
                call("CreateNetwork", request -> createNetwork(scope, request)),
                call("DeleteNetwork", this::deleteNetwork),
                call("CreateEndpoint", this::createEndpoint),
                call("EndpointOperInfo", _ -> object().put("Err", "").set("Value", object())),
                call("Join", request -> join(scope, request)),
                call("Leave", _ -> object()),
                call("DeleteEndpoint", this::deleteEndpoint),
                // The mesh finds its peers by itself; dockerd logs an error without these.
                call("DiscoverNew", _ -> object()),
                call("DiscoverDelete", _ -> object()));
    }

    private static Map.Entry<String, UnaryOperator<JsonNode>> call(
            String name, UnaryOperator<JsonNode> work) {
        return Map.entry("/NetworkDriver." + name, work);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private JsonNode createNetwork(Scope scope, JsonNode request) {
        String network = request.path(NETWORK).asText("");
        List<JsonNode> pools =
                Stream.of("IPv4Data", "IPv6Data")
                        .flatMap(key -> request.path(key).valueStream())
                        .toList();
        for (JsonNode pool : pools) {
            DockerNetwork.cidr(pool.path("Pool").asText())
                    .ifPresent(subnet -> ipam.ifPresent(driver -> driver.networkCreated(subnet)));
        }
        Optional<String> obstacle = AddressTwins.obstacle(mtu.getAsInt());
        if (!request.path("IPv6Data").isEmpty() && obstacle.isPresent()) {
            throw new PluginException(obstacle.get() + ": omit --ipv6");
        }
        if (scope == Scope.LOCAL
                && !pools.stream()
                        .allMatch(
                                pool -> pool.path("AddressSpace").asText().equals(ADDRESS_SPACE))) {
            LOG.log(
                    Level.WARNING,
                    "network {0} uses Docker''s IPAM, which allocates the same addresses on"
                            + " every host: create it with --ipam-driver=weavemesh",
                    Identity.shown(network));
        }
        options.add(network, request.path("Options"));
        return object();
    }

    private JsonNode deleteNetwork(JsonNode request) {
        options.remove(request.path(NETWORK).asText(""));
        return object();
    }

    private JsonNode createEndpoint(JsonNode request) {
        JsonNode wanted = request.path("Interface");
        if (!wanted.isObject()) {
            throw new PluginException(
                    "Not supported: creating an interface from within CreateEndpoint");
        }
        Endpoint endpoint = endpoint(request);
        Stream.of("Address", "AddressIPv6")
                .flatMap(key -> DockerNetwork.cidr(wanted.path(key).asText()).stream())
                .forEach(address -> ipam.ifPresent(driver -> driver.checkEndpoint(address)));
        String mac = wanted.path(MAC).asText("");
        VethEnd member = new VethEnd(endpoint.containerEnd());
        if (!mac.isEmpty()) {
            member = member.withMac(parsedMac(mac));
        }
        VethEnd port = new VethEnd(endpoint.port()).withMac(member.mac() ^ OTHER_END);
        requests.add(endpoint.port());
        try {
            host.plugIn(new Cable(port, member, mtu.getAsInt(), true));
        } catch (LinuxException refused) {
            throw new PluginException(
                    "could not create veth pair "
                            + endpoint.port()
                            + "-"
                            + endpoint.containerEnd()
                            + ": "
                            + (refused.errno() == Errno.EEXIST
                                    ? "file exists"
                                    : refused.getMessage()),
                    refused);
        }
        ObjectNode response = object().put("Err", "");
        // Docker rejects a response that repeats a value of its request.
        response.putObject("Interface")
                .put("Address", "")
                .put("AddressIPv6", "")
                .put(MAC, mac.isEmpty() ? PeerName.format(member.mac()) : "");
        return response;
    }

    private static long parsedMac(String text) {
        try {
            return PeerName.parse(text).value();
        } catch (IllegalArgumentException malformed) {
            throw new PluginException("invalid MAC address: " + text, malformed);
        }
    }

    private JsonNode join(Scope scope, JsonNode request) {
        Endpoint endpoint = endpoint(request);
        String sandbox = request.path("SandboxKey").asText("");
        if (scope == Scope.LOCAL && !sandbox.isEmpty()) {
            listener.joining(
                    endpoint.id(), Path.of(sandbox), options.isInternal(endpoint.network()));
        }
        identifier.accept(endpoint);
        announcer.announceWhenConfigured(endpoint, sandbox);
        ObjectNode response = object().put("Err", "");
        response.putObject("InterfaceName")
                .put("SrcName", endpoint.containerEnd())
                .put("DstName", "")
                .put("DstPrefix", "ethwe");
        response.put("Gateway", "").put("GatewayIPv6", "");
        if (options.hasMulticast(endpoint.network()) && multicast.take(sandbox, endpoint)) {
            response.putArray("StaticRoutes")
                    .addObject()
                    .put("Destination", MULTICAST)
                    .put("RouteType", CONNECTED)
                    .put("NextHop", "");
        } else {
            response.putNull("StaticRoutes");
        }
        return response.put("DisableGatewayService", false);
    }

    private JsonNode deleteEndpoint(JsonNode request) {
        Endpoint endpoint = endpoint(request);
        listener.deleted(endpoint.id());
        multicast.release(endpoint);
        int port = endpoint.portIndex();
        host.unplug(endpoint.port());
        requests.remove(endpoint.port());
        if (port != 0) {
            registry.portRemoved(port);
        }
        return object();
    }

    private static Endpoint endpoint(JsonNode request) {
        return Endpoint.of(request.path(NETWORK).asText(""), request.path(ENDPOINT).asText(""));
    }
}
