package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import weave.core.peer.PeerName;
import weave.kernel.link.VethEnd;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.workload.Cable;
import weave.tools.workload.HostEnds;
import weave.tools.workload.Identity;

/**
 * Makes the interfaces of Docker's containers. All networks lead to the one switch: what keeps them
 * apart are their subnets.
 *
 * <pre>
 *   CreateEndpoint   a cable: its one end becomes a port of the switch, the other waits on the host
 *   Join             Docker fetches that end into the container, and gives it its address
 *   DeleteEndpoint   the port goes, and the cable with it
 * </pre>
 */
public final class NetworkDriver {
    /** What our own addresses are known by. */
    static final String ADDRESS_SPACE = "weavelocal";

    private static final Logger LOG = System.getLogger("weaved.plugin");
    private static final String NETWORK = "NetworkID";
    private static final String ENDPOINT = "EndpointID";
    private static final String MAC = "MacAddress";
    private static final String MULTICAST = "224.0.0.0/4";

    /** A route that needs no next hop. */
    private static final int CONNECTED = 1;

    /** By what the MACs of the two ends differ. */
    private static final long OTHER_END = 1L << 42;

    private final Scope scope;
    private final HostEnds host;
    private final int mtu;
    private final NetworkOptions options;
    private final Optional<Newcomers> newcomers;
    private final Settling settling;
    private final MulticastRoutes multicast = new MulticastRoutes();

    /**
     * @param mtu of the interfaces, in bytes
     * @param options of the networks
     * @param newcomers is told who joins and who leaves; empty without Docker's API
     */
    public NetworkDriver(
            Scope scope,
            HostEnds host,
            int mtu,
            NetworkOptions options,
            Optional<Newcomers> newcomers) {
        this.scope = scope;
        this.host = host;
        this.mtu = mtu;
        this.options = options;
        this.newcomers = newcomers;
        this.settling = new Settling(host);
    }

    Map<String, UnaryOperator<JsonNode>> calls() {
        return Map.ofEntries(
                call(
                        "GetCapabilities",
                        _ ->
                                object().put("Err", "")
                                        .put("Scope", scope.text())
                                        .put("ConnectivityScope", "")),
                call(
                        "AllocateNetwork",
                        asked -> object().put("Err", "").set("Options", asked.path("Options"))),
                call("FreeNetwork", _ -> JsonNodeFactory.instance.nullNode()),
                call("CreateNetwork", this::createNetwork),
                call("DeleteNetwork", this::deleteNetwork),
                call("CreateEndpoint", this::createEndpoint),
                call("EndpointOperInfo", _ -> object().put("Err", "").set("Value", object())),
                call("Join", this::join),
                call("Leave", _ -> object()),
                call("DeleteEndpoint", this::deleteEndpoint),
                // The mesh finds its peers by itself; dockerd complains if nobody listens.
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

    private JsonNode createNetwork(JsonNode asked) {
        String network = asked.path(NETWORK).asText("");
        options.learn(network, asked.path("Options").path("com.docker.network.generic"));
        for (JsonNode ipv4 : asked.path("IPv4Data")) {
            if (scope == Scope.LOCAL
                    && !ipv4.path("AddressSpace").asText("").equals(ADDRESS_SPACE)) {
                LOG.log(
                        Level.WARNING,
                        "network {0}: its addresses are Docker''s, which gives the same on every"
                                + " host: --ipam-driver=weavemesh hands out others",
                        Identity.shown(network));
            }
        }
        return object();
    }

    private JsonNode deleteNetwork(JsonNode asked) {
        options.forget(asked.path(NETWORK).asText(""));
        return object();
    }

    private JsonNode createEndpoint(JsonNode asked) {
        JsonNode wished = asked.path("Interface");
        if (!wished.isObject()) {
            throw new PluginException(
                    "Not supported: creating an interface from within CreateEndpoint");
        }
        Endpoint endpoint = endpoint(asked);
        String mac = wished.path(MAC).asText("");
        VethEnd member = new VethEnd(endpoint.member());
        if (!mac.isEmpty()) {
            member = member.withMac(parsedMac(mac));
        }
        VethEnd port = new VethEnd(endpoint.port()).withMac(member.mac() ^ OTHER_END);
        try {
            host.plugIn(new Cable(port, member, mtu, true));
        } catch (LinuxException refused) {
            throw new PluginException(
                    "could not create veth pair "
                            + endpoint.port()
                            + "-"
                            + endpoint.member()
                            + ": "
                            + (refused.errno() == Errno.EEXIST
                                    ? "file exists"
                                    : refused.getMessage()),
                    refused);
        }
        ObjectNode answer = object().put("Err", "");
        // Docker refuses to be told what it has said itself.
        answer.putObject("Interface")
                .put("Address", "")
                .put("AddressIPv6", "")
                .put(MAC, mac.isEmpty() ? PeerName.format(member.mac()) : "");
        return answer;
    }

    private static long parsedMac(String text) {
        try {
            return PeerName.parse(text).value();
        } catch (IllegalArgumentException malformed) {
            throw new PluginException("invalid MAC address: " + text, malformed);
        }
    }

    private JsonNode join(JsonNode asked) {
        Endpoint endpoint = endpoint(asked);
        String sandbox = asked.path("SandboxKey").asText("");
        newcomers.ifPresent(all -> all.joined(endpoint));
        settling.begin(endpoint, sandbox);
        ObjectNode answer = object().put("Err", "");
        answer.putObject("InterfaceName")
                .put("SrcName", endpoint.member())
                .put("DstName", "")
                .put("DstPrefix", "ethwe");
        answer.put("Gateway", "").put("GatewayIPv6", "");
        if (options.hasMulticast(endpoint.network()) && multicast.take(sandbox, endpoint)) {
            answer.putArray("StaticRoutes")
                    .addObject()
                    .put("Destination", MULTICAST)
                    .put("RouteType", CONNECTED)
                    .put("NextHop", "");
        } else {
            answer.putNull("StaticRoutes");
        }
        return answer.put("DisableGatewayService", false);
    }

    private JsonNode deleteEndpoint(JsonNode asked) {
        Endpoint endpoint = endpoint(asked);
        newcomers.ifPresent(all -> all.left(endpoint));
        multicast.giveUp(endpoint);
        host.unplug(endpoint.port());
        return object();
    }

    private static Endpoint endpoint(JsonNode asked) {
        return Endpoint.of(asked.path(NETWORK).asText(""), asked.path(ENDPOINT).asText(""));
    }
}
