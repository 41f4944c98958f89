package weave.tools.cni;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.VethEnd;
import weave.tools.workload.AddressRequest;
import weave.tools.workload.AttachException;
import weave.tools.workload.ContainerRoute;

/**
 * What network a container is to have: by its pod's annotations, by what the runtime passes on,
 * else by the configuration. Unknown keys are logged and ignored.
 *
 * @param mtu that of the switch if it is empty
 * @param mac 48 bits; any if it is empty
 * @param hairpin whether a bridge sends to the container also what came from it
 * @param gateway the host if it is empty
 * @param routes empty: everything goes by the gateway; else these only
 * @param dns passed on as it is
 */
record NetworkWish(
        OptionalInt mtu,
        OptionalLong mac,
        boolean hairpin,
        List<AddressRequest> addresses,
        Optional<InetAddress> gateway,
        Optional<List<ContainerRoute>> routes,
        JsonNode dns) {
    static final String ADDRESS_ANNOTATION = "weaved.org/address";
    static final String SUBNET_ANNOTATION = "weaved.org/subnet";

    /** What every link of IPv4 carries, and the longest packet there is. */
    private static final int MTU_MIN = 68;

    private static final int MTU_MAX = 65_535;

    private static final Logger LOG = System.getLogger("weaved.cni");

    /**
     * Reads it.
     *
     * @param bridge ours
     * @param defaultSubnet whose prefix an address has that comes without any
     * @throws CniException if something of it cannot be; the message says what is accepted
     */
    static NetworkWish of(CniCall call, String bridge, Optional<Cidr> defaultSubnet) {
        JsonNode configuration = call.configuration();
        UnknownKeys.warning(configuration, call.attachment().isOurs())
                .ifPresent(warning -> LOG.log(Level.WARNING, warning));
        refuse(configuration, "isGateway", "the host gets its address by weave expose");
        refuse(configuration, "ipMasq", "the host stands in for containers by weave expose");
        String wantedBridge = text(configuration, "bridge").orElse(bridge);
        require(wantedBridge.equals(bridge), "bridge", wantedBridge, bridge + ", or nothing");
        JsonNode ipam = configuration.path("ipam");
        String type = text(ipam, "type").orElse("weave-ipam");
        require(type.equals("weave-ipam"), "ipam.type", type, "weave-ipam, or nothing");
        return new NetworkWish(
                mtu(configuration),
                mac(call),
                flag(configuration, "hairpinMode"),
                addresses(call, defaultSubnet),
                text(ipam, "gateway")
                        .map(gateway -> read("ipam.gateway", gateway, "an address", Cidr::literal)),
                ipam.path("routes").isMissingNode()
                        ? Optional.empty()
                        : Optional.of(routes("ipam.routes", ipam.path("routes"))),
                configuration.path("dns"));
    }

    private static List<AddressRequest> addresses(CniCall call, Optional<Cidr> defaultSubnet) {
        JsonNode configuration = call.configuration();
        JsonNode runtime = configuration.path("runtimeConfig");
        JsonNode annotations = runtime.path("io.kubernetes.cri.pod-annotations");
        JsonNode ipam = configuration.path("ipam");
        Optional<String> subnet =
                text(annotations, SUBNET_ANNOTATION).or(() -> text(ipam, "subnet"));
        String subnetName =
                annotations.has(SUBNET_ANNOTATION)
                        ? "annotation " + SUBNET_ANNOTATION
                        : "ipam.subnet";
        Optional<Cidr> network = subnet.map(text -> subnet(subnetName, text));
        int prefixLength = network.or(() -> defaultSubnet).map(Cidr::prefixLength).orElse(-1);
        List<AddressRequest> wished =
                text(annotations, ADDRESS_ANNOTATION)
                        .map(all ->
                                wished(
                                        "annotation " + ADDRESS_ANNOTATION,
                                        List.of(all.strip().split("\\s*,\\s*")),
                                        prefixLength))
                        .orElseGet(List::of);
        if (wished.isEmpty() && !annotations.has(SUBNET_ANNOTATION)) {
            wished = wished("runtimeConfig.ips", texts(runtime, "ips"), prefixLength);
            String argument = call.arguments().get("IP");
            if (wished.isEmpty() && argument != null) {
                wished = wished("IP in CNI_ARGS", List.of(argument), prefixLength);
            } else if (wished.isEmpty()) {
                wished = wished("ipam.ips", texts(ipam, "ips"), prefixLength);
            }
        }
        if (!wished.isEmpty()) {
            return wished;
        }
        return List.of(
                network.<AddressRequest>map(AddressRequest.InSubnet::new)
                        .orElseGet(AddressRequest.InDefaultSubnet::new));
    }

    private static Cidr subnet(String name, String text) {
        Cidr subnet = read(name, text, "a subnet like 10.40.0.0/16", Cidr::parse);
        require(
                subnet.isNetwork(),
                name,
                text,
                "a subnet, which is " + subnet.network() + " for this address");
        checked(name, new AddressRequest.InSubnet(subnet));
        return subnet;
    }

    private static List<AddressRequest> wished(String name, List<String> all, int prefixLength) {
        List<AddressRequest> wished = new ArrayList<>();
        for (String text : all) {
            String whole =
                    text.contains("/") || prefixLength < 0 ? text : text + "/" + prefixLength;
            Cidr cidr = read(name, whole, "an address like 10.40.0.7/16", Cidr::parse);
            wished.add(checked(name, new AddressRequest.Given(cidr)));
        }
        return wished;
    }

    private static AddressRequest checked(String name, AddressRequest request) {
        try {
            AddressRequest.checkAll(List.of(request));
            return request;
        } catch (AttachException impossible) {
            throw new CniException(
                    CniException.BAD_CONFIGURATION,
                    name + ": " + impossible.getMessage(),
                    impossible);
        }
    }

    /**
     * Reads routes.
     *
     * @param name of the list
     */
    static List<ContainerRoute> routes(String name, JsonNode all) {
        require(all.isArray(), name, all.toString(), "a list");
        List<ContainerRoute> routes = new ArrayList<>();
        for (JsonNode route : all) {
            String to = text(route, "dst").orElse("");
            routes.add(
                    new ContainerRoute(
                            read(
                                    name + ".dst",
                                    to,
                                    "a subnet like 10.99.0.0/16",
                                    NetworkWish::destination),
                            text(route, "gw")
                                    .map(gateway ->
                                            read(
                                                    name + ".gw",
                                                    gateway,
                                                    "an address",
                                                    Cidr::literal))
                                    .orElse(null)));
        }
        return routes;
    }

    /** May be everything, as no subnet of ours is. */
    private static Cidr destination(String text) {
        return text.endsWith("/0")
                ? new Cidr(Cidr.literal(text.substring(0, text.length() - 2)), 0)
                : Cidr.parse(text);
    }

    private static OptionalLong mac(CniCall call) {
        Optional<String> wished =
                text(call.configuration().path("runtimeConfig"), "mac")
                        .or(() -> Optional.ofNullable(call.arguments().get("MAC")));
        return wished.map(text ->
                        OptionalLong.of(
                                read(
                                                "mac",
                                                text,
                                                "an address like 02:00:00:00:00:01",
                                                PeerName::parse)
                                        .value()))
                .orElse(OptionalLong.empty());
    }

    /** The interface that is to be made. */
    VethEnd end(String name) {
        VethEnd end = new VethEnd(name);
        return mac.isPresent() ? end.withMac(mac.getAsLong()) : end;
    }

    private static OptionalInt mtu(JsonNode configuration) {
        JsonNode mtu = configuration.path("mtu");
        // The standard plugins take 0 for none.
        if (mtu.isMissingNode() || mtu.isNull() || mtu.isInt() && mtu.intValue() == 0) {
            return OptionalInt.empty();
        }
        boolean fits = mtu.isInt() && mtu.intValue() >= MTU_MIN && mtu.intValue() <= MTU_MAX;
        require(fits, "mtu", mtu.asText(), MTU_MIN + " to " + MTU_MAX);
        return OptionalInt.of(mtu.intValue());
    }

    private static boolean flag(JsonNode configuration, String name) {
        JsonNode value = configuration.path(name);
        require(
                value.isMissingNode() || value.isBoolean(),
                name,
                value.asText(),
                "true or false, without quotes");
        return value.asBoolean(true);
    }

    private static void refuse(JsonNode configuration, String name, String instead) {
        if (configuration.path(name).asBoolean(false)) {
            throw new CniException(
                    CniException.BAD_CONFIGURATION, name + ": want false; " + instead);
        }
    }

    private static Optional<String> text(JsonNode node, String name) {
        JsonNode value = node.path(name);
        require(
                value.isMissingNode() || value.isNull() || value.isTextual(),
                name,
                value.toString(),
                "text");
        return Optional.ofNullable(value.textValue()).filter(text -> !text.isBlank());
    }

    private static List<String> texts(JsonNode node, String name) {
        JsonNode all = node.path(name);
        require(
                all.isMissingNode() || all.isNull() || all.isArray(),
                name,
                all.toString(),
                "a list of addresses");
        List<String> texts = new ArrayList<>();
        all.forEach(one -> texts.add(one.asText()));
        return texts;
    }

    private static <T> T read(String name, String text, String wanted, Function<String, T> parser) {
        try {
            return parser.apply(text.strip());
        } catch (IllegalArgumentException malformed) {
            throw refused(name, text, wanted);
        }
    }

    private static void require(boolean isSo, String name, String text, String wanted) {
        if (!isSo) {
            throw refused(name, text, wanted);
        }
    }

    private static CniException refused(String name, String text, String wanted) {
        return new CniException(
                CniException.BAD_CONFIGURATION, name + " is \"" + text + "\": want " + wanted);
    }
}
