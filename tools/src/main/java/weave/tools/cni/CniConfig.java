package weave.tools.cni;

import static weave.tools.cni.ConfigValues.require;
import static weave.tools.cni.ConfigValues.text;
import static weave.tools.cni.ConfigValues.texts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipv6Mapping;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.namespace.ContainerRoute;

/**
 * The parsed configuration of a CNI ADD. A pod's annotations take precedence over the runtime's
 * arguments, and those over the configuration file. Unknown keys are logged and ignored.
 *
 * @param spec without addresses if they are {@linkplain Delegation delegated}
 * @param gateway the host if empty
 * @param routes a default route through the gateway if empty; otherwise only these
 * @param dns returned to the runtime unchanged
 */
record CniConfig(
        InterfaceSpec spec,
        Optional<InetAddress> gateway,
        Optional<List<ContainerRoute>> routes,
        JsonNode dns) {
    static final String ADDRESS_ANNOTATION = "weaved.org/address";
    static final String SUBNET_ANNOTATION = "weaved.org/subnet";

    private static final Logger LOG = System.getLogger("weaved.cni");

    /**
     * @param bridge the name of our bridge
     * @param defaultSubnet gives its prefix length to addresses that have none
     * @throws CniException if a value is invalid; the message says what is accepted
     */
    static CniConfig parse(CniRequest request, String bridge, Optional<Cidr> defaultSubnet) {
        JsonNode configuration = request.configuration();
        UnknownKeys.warning(configuration, request.attachment().hasPort())
                .ifPresent(warning -> LOG.log(Level.WARNING, warning));
        requireFalse(configuration, "isGateway", "weave expose gives the host its address");
        requireFalse(configuration, "ipMasq", "weave expose sets up masquerading");
        String wantedBridge = text(configuration, "bridge").orElse(bridge);
        require(wantedBridge.equals(bridge), "bridge", wantedBridge, bridge + ", or nothing");
        boolean isDelegated = Delegation.isConfigured(configuration);
        if (isDelegated) {
            request.delegation().requireRunnable(configuration, request.attachment());
            requireNoAnnotations(configuration);
        }
        // The keys of a delegate have its own meanings.
        JsonNode ipam = isDelegated ? MissingNode.getInstance() : configuration.path("ipam");
        return new CniConfig(
                new InterfaceSpec(
                        request.attachment(),
                        request.network(),
                        request.podName(),
                        mtu(configuration.path("mtu")),
                        mac(request),
                        hairpin(configuration.path("hairpinMode")),
                        isDelegated ? List.of() : addresses(request, defaultSubnet),
                        Set.of(),
                        BandwidthChain.timeout(configuration)),
                text(ipam, "gateway").map(gateway -> ConfigValues.address("ipam.gateway", gateway)),
                ipam.path("routes").isMissingNode()
                        ? Optional.empty()
                        : Optional.of(routes("ipam.routes", ipam.path("routes"))),
                configuration.path("dns"));
    }

    private static void requireNoAnnotations(JsonNode configuration) {
        JsonNode annotations = configuration.at("/runtimeConfig/io.kubernetes.cri.pod-annotations");
        for (String name : List.of(ADDRESS_ANNOTATION, SUBNET_ANNOTATION)) {
            if (text(annotations, name).isPresent()) {
                throw new CniException(
                        CniException.NOT_PERMITTED,
                        "remove the annotation %s: the IPAM plugin %s chooses the addresses"
                                .formatted(name, configuration.at("/ipam/type").asText()));
            }
        }
    }

    private static List<AddressRequest> addresses(
            CniRequest request, Optional<Cidr> defaultSubnet) {
        JsonNode runtime = request.configuration().path("runtimeConfig");
        JsonNode annotations = runtime.path("io.kubernetes.cri.pod-annotations");
        JsonNode ipam = request.configuration().path("ipam");
        boolean hasSubnetAnnotation = annotations.has(SUBNET_ANNOTATION);
        String subnetName = hasSubnetAnnotation ? "annotation " + SUBNET_ANNOTATION : "ipam.subnet";
        Optional<Cidr> subnet =
                text(annotations, SUBNET_ANNOTATION)
                        .or(() -> text(ipam, "subnet"))
                        .map(text -> ConfigValues.subnet(subnetName, text));
        Optional<Cidr> prefix = subnet.or(() -> defaultSubnet);
        List<AddressRequest> chosen =
                staticAddresses(
                        "annotation " + ADDRESS_ANNOTATION,
                        text(annotations, ADDRESS_ANNOTATION)
                                .map(all -> List.of(all.strip().split("\\s*,\\s*")))
                                .orElse(List.of()),
                        prefix);
        if (chosen.isEmpty() && !hasSubnetAnnotation) {
            chosen = staticAddresses("runtimeConfig.ips", texts(runtime, "ips"), prefix);
            String argument = request.arguments().get("IP");
            if (chosen.isEmpty() && argument != null) {
                chosen = staticAddresses("IP in CNI_ARGS", List.of(argument), prefix);
            } else if (chosen.isEmpty()) {
                chosen = staticAddresses("ipam.ips", texts(ipam, "ips"), prefix);
            }
        }
        if (!chosen.isEmpty()) {
            return chosen;
        }
        return List.of(
                subnet.<AddressRequest>map(AddressRequest.InSubnet::new)
                        .orElseGet(AddressRequest.InDefaultSubnet::new));
    }

    private static List<AddressRequest> staticAddresses(
            String name, List<String> all, Optional<Cidr> subnet) {
        return all.stream()
                .map(text -> text.contains("/") ? text : text + prefixLength(text, subnet))
                .<AddressRequest>map(text -> ConfigValues.staticAddress(name, text))
                .toList();
    }

    /** Such as {@code /12}: that of the subnet, or of its twin in the address's family. */
    private static String prefixLength(String address, Optional<Cidr> subnet) {
        int extra = address.contains(":") ? Ipv6Mapping.EXTRA_BITS : 0;
        return subnet.map(own -> own.prefixLength() - (own.isIpv4() ? 0 : Ipv6Mapping.EXTRA_BITS))
                .map(length -> "/" + (length + extra))
                .orElse("");
    }

    /**
     * @param name of the list, for error messages
     */
    static List<ContainerRoute> routes(String name, JsonNode all) {
        require(all.isArray(), name, all.toString(), "a list");
        List<ContainerRoute> routes = new ArrayList<>();
        for (JsonNode route : all) {
            routes.add(
                    new ContainerRoute(
                            ConfigValues.destination(name + ".dst", text(route, "dst").orElse("")),
                            text(route, "gw")
                                    .map(gateway -> ConfigValues.address(name + ".gw", gateway))
                                    .orElse(null)));
        }
        return routes;
    }

    private static OptionalLong mac(CniRequest request) {
        return text(request.configuration().path("runtimeConfig"), "mac")
                .or(() -> Optional.ofNullable(request.arguments().get("MAC")))
                .map(text -> OptionalLong.of(ConfigValues.mac("mac", text)))
                .orElse(OptionalLong.empty());
    }

    private static OptionalInt mtu(JsonNode mtu) {
        // The standard plugins treat 0 as unset.
        return ConfigValues.isAbsent(mtu) || mtu.asText().equals("0")
                ? OptionalInt.empty()
                : OptionalInt.of(ConfigValues.mtu(mtu.asText()));
    }

    private static boolean hairpin(JsonNode value) {
        require(
                value.isMissingNode() || value.isBoolean(),
                "hairpinMode",
                value.asText(),
                "true or false, without quotes");
        return value.asBoolean(true);
    }

    private static void requireFalse(JsonNode configuration, String name, String alternative) {
        if (configuration.path(name).asBoolean(false)) {
            throw new CniException(
                    CniException.BAD_CONFIGURATION, name + ": want false; " + alternative);
        }
    }
}
