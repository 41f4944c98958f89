package weave.tools.cni;

import static weave.tools.cni.ConfigValues.invalid;
import static weave.tools.cni.ConfigValues.list;
import static weave.tools.cni.ConfigValues.require;
import static weave.tools.cni.ConfigValues.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.addressing.AddressTwins;
import weave.tools.workload.namespace.ContainerRoute;

/**
 * A Podman network whose driver is our plugin.
 *
 * @param subnets a container gets one address of each; of the default subnet if there are none
 * @param gateway the host if empty
 * @param isInternal whether containers get no gateway and no published ports
 * @param hasDns whether containers get DNS names, and our DNS server as their resolver
 */
record NetavarkNetwork(
        List<Cidr> subnets,
        Optional<InetAddress> gateway,
        List<ContainerRoute> routes,
        OptionalInt mtu,
        boolean isInternal,
        boolean hasDefaultRoute,
        boolean hasDns) {
    private static final List<String> OPTIONS =
            List.of("mtu", "gateway", "no_default_route", "dns");

    /**
     * Validates a new network, and returns the definition that Podman is to store.
     *
     * <p>Podman's own allocator would assign the same addresses on every host, so its IPAM driver
     * becomes {@code none}. Podman then clears {@code dns_enabled}, and it fills in a gateway for
     * each subnet that has none. The user's choices for both are therefore saved as options.
     *
     * @param bridge the name of our bridge
     * @throws CniException if it has a setting that is invalid or not supported
     */
    static JsonNode define(JsonNode requested, String bridge, AddressTwins twins) {
        require(requested.isObject(), "the network", requested.toString(), "a JSON object");
        String ipam = text(requested.path("ipam_options"), "driver").orElse("none");
        require(List.of("none", "host-local").contains(ipam), "--ipam-driver", ipam, "none");
        String device = text(requested, "network_interface").orElse(bridge);
        require(device.equals(bridge), "--interface-name", device, bridge + ", or nothing");
        if (requested.path("ipv6_enabled").asBoolean() && twins.mapping().isEmpty()) {
            throw unsupported("--ipv6", "start weaved with --ipv6-prefix");
        }
        if (!list(requested, "network_dns_servers").isEmpty()) {
            throw unsupported("--dns", "use --disable-dns, and pass --dns to each container");
        }
        ObjectNode network = requested.deepCopy();
        network.putObject("ipam_options").put("driver", "none");
        ObjectNode options =
                network.path("options") instanceof ObjectNode given
                        ? given
                        : network.putObject("options");
        if (!requested.path("dns_enabled").asBoolean(true) && !options.has("dns")) {
            options.put("dns", "false");
        }
        for (JsonNode subnet : list(requested, "subnets")) {
            if (!ConfigValues.isAbsent(subnet.path("lease_range"))) {
                throw unsupported("--ip-range", "use a smaller --subnet");
            }
            text(subnet, "gateway")
                    .filter(_ -> !options.has("gateway"))
                    .ifPresent(gateway -> options.put("gateway", gateway));
        }
        String wanted =
                "an IPv4 subnet"
                        + twins.mapping().map(own -> ", or a subnet of " + own.block()).orElse("");
        for (Cidr subnet : parse(network).subnets()) {
            require(twins.isManaged(subnet), "--subnet", subnet.toString(), wanted);
        }
        return network;
    }

    /**
     * Parses a stored definition.
     *
     * @throws CniException if a value is invalid
     */
    static NetavarkNetwork parse(JsonNode network) {
        JsonNode options = network.path("options");
        options.fieldNames()
                .forEachRemaining(name ->
                        require(OPTIONS.contains(name), "--opt", name, String.join(", ", OPTIONS)));
        boolean isInternal = network.path("internal").asBoolean();
        return new NetavarkNetwork(
                list(network, "subnets").stream().map(NetavarkNetwork::subnet).toList(),
                text(options, "gateway").map(gateway -> ConfigValues.address("gateway", gateway)),
                list(network, "routes").stream().map(NetavarkNetwork::route).toList(),
                text(options, "mtu")
                        .map(mtu -> OptionalInt.of(ConfigValues.mtu(mtu)))
                        .orElse(OptionalInt.empty()),
                isInternal,
                !flag(options, "no_default_route", false) && !isInternal,
                flag(options, "dns", true));
    }

    private static Cidr subnet(JsonNode entry) {
        return ConfigValues.subnet("--subnet", text(entry, "subnet").orElse(""));
    }

    private static ContainerRoute route(JsonNode route) {
        if (!ConfigValues.isAbsent(route.path("metric"))) {
            throw unsupported("a metric in --route", "leave it out");
        }
        Cidr destination =
                ConfigValues.destination("--route", text(route, "destination").orElse(""));
        String name = "the gateway in --route";
        InetAddress gateway = ConfigValues.address(name, text(route, "gateway").orElse(""));
        require(
                Cidr.ofOne(gateway).isIpv4() == destination.isIpv4(),
                name,
                Cidr.text(gateway),
                destination.isIpv4() ? "an IPv4 address" : "an IPv6 address");
        return new ContainerRoute(destination, gateway);
    }

    private static boolean flag(JsonNode options, String name, boolean byDefault) {
        String value = text(options, name).orElse(String.valueOf(byDefault));
        return switch (value) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw invalid(name, value, "true or false");
        };
    }

    private static CniException unsupported(String what, String remedy) {
        return new CniException(
                CniException.BAD_CONFIGURATION, what + " is not supported: " + remedy);
    }
}
