package weave.tools.cni;

import static weave.linux.netlink.RtnetlinkConstants.RT_TABLE_MAIN;
import static weave.tools.cni.ConfigValues.list;
import static weave.tools.cni.ConfigValues.require;
import static weave.tools.cni.ConfigValues.text;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import weave.gossip.ipam.Cidr;
import weave.tools.support.http.Json;
import weave.tools.support.http.RefusalException;
import weave.tools.workload.namespace.ContainerRoute;

/**
 * What a delegated IPAM plugin has allocated.
 *
 * @param gateways of those addresses that have one
 * @param routes one without a gateway of its own has that of the first address of its family
 */
record IpamResult(
        List<Cidr> addresses,
        Map<Cidr, InetAddress> gateways,
        List<ContainerRoute> routes,
        JsonNode dns) {

    /**
     * Parses a result in the format of any version of the specification.
     *
     * @throws CniException if it is invalid, or has no address
     */
    static IpamResult parse(String plugin, byte[] output) {
        try {
            return parse(Json.read(output));
        } catch (CniException | RefusalException invalid) {
            throw new CniException(
                    CniException.UNREADABLE,
                    "the result of the IPAM plugin " + plugin + ": " + invalid.getMessage(),
                    invalid);
        }
    }

    private static IpamResult parse(JsonNode json) {
        IpamResult result =
                new IpamResult(
                        new ArrayList<>(),
                        new LinkedHashMap<>(),
                        new ArrayList<>(),
                        json.path("dns"));
        list(json, "ips").forEach(ip -> result.addAddress(ip, "address"));
        // Versions before 0.3.0 have one address of each family, with its routes.
        for (JsonNode ip : List.of(json.path("ip4"), json.path("ip6"))) {
            if (!ConfigValues.isAbsent(ip)) {
                result.addAddress(ip, "ip");
                result.addRoutes(ip);
            }
        }
        result.addRoutes(json);
        if (result.addresses.isEmpty()) {
            throw new CniException(
                    CniException.UNREADABLE, "it has no address: check the ipam configuration");
        }
        return result;
    }

    private void addAddress(JsonNode ip, String key) {
        Cidr address = ConfigValues.staticAddress(key, text(ip, key).orElse("")).cidr();
        if (!addresses.contains(address)) {
            addresses.add(address);
        }
        text(ip, "gateway")
                .ifPresent(text -> gateways.put(address, ConfigValues.address("gateway", text)));
    }

    private void addRoutes(JsonNode parent) {
        if (ConfigValues.isAbsent(parent.path("routes"))) {
            return;
        }
        for (JsonNode route : list(parent, "routes")) {
            int table = route.path("table").asInt(RT_TABLE_MAIN);
            require(table == RT_TABLE_MAIN, "routes.table", "" + table, "the main table");
        }
        for (ContainerRoute route : CniConfig.routes("routes", parent.path("routes"))) {
            routes.add(route.gateway() == null ? viaGateway(route.destination()) : route);
        }
    }

    private ContainerRoute viaGateway(Cidr destination) {
        return new ContainerRoute(
                destination,
                gateways.values().stream()
                        .filter(gateway -> gateway instanceof Inet4Address == destination.isIpv4())
                        .findFirst()
                        .orElse(null));
    }
}
