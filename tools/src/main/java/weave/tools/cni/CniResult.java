package weave.tools.cni;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.VethEnd;
import weave.tools.workload.namespace.Cable;
import weave.tools.workload.namespace.ContainerRoute;

/**
 * The result of a CNI ADD.
 *
 * @param veth the pair that was created; empty for {@code weave-ipam}
 * @param sandbox the runtime's path of the container's namespace
 * @param gateways of those addresses that have one
 * @param dns copied from the configuration, or from the delegate's result
 */
record CniResult(
        Optional<Cable> veth,
        String sandbox,
        List<Cidr> addresses,
        Map<Cidr, InetAddress> gateways,
        List<ContainerRoute> routes,
        JsonNode dns) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /** In the format of the given version of the specification. */
    ObjectNode json(SpecVersion version) {
        ObjectNode result = JSON.objectNode();
        result.put("cniVersion", version.text());
        if (version.isAtLeast(SpecVersion.V0_3_0)) {
            veth.ifPresent(pair -> {
                ArrayNode interfaces = result.putArray("interfaces");
                add(interfaces, pair.port(), pair.mtu(), version);
                add(interfaces, pair.member(), pair.mtu(), version).put("sandbox", sandbox);
            });
            addresses.forEach(cidr -> add(result.withArray("ips"), cidr, version));
            routes.forEach(route -> add(result.withArray("routes"), route));
        } else {
            family(true).ifPresent(ip -> result.set("ip4", ip));
            family(false).ifPresent(ip -> result.set("ip6", ip));
        }
        result.set("dns", dns.isObject() ? dns : JSON.objectNode());
        return result;
    }

    private static ObjectNode add(ArrayNode all, VethEnd end, int mtu, SpecVersion version) {
        ObjectNode node = all.addObject().put("name", end.name());
        node.put("mac", PeerName.format(end.mac()));
        return version.isAtLeast(SpecVersion.V1_1_0) ? node.put("mtu", mtu) : node;
    }

    private void add(ArrayNode all, Cidr cidr, SpecVersion version) {
        ObjectNode node = all.addObject();
        if (!version.isAtLeast(SpecVersion.V1_0_0)) {
            node.put("version", cidr.isIpv4() ? "4" : "6");
        }
        node.put("address", cidr.toString());
        addGateway(node, cidr);
        if (veth.isPresent()) {
            // The container's end is the second.
            node.put("interface", 1);
        }
    }

    private static void add(ArrayNode all, ContainerRoute route) {
        ObjectNode node = all.addObject().put("dst", route.destination().toString());
        if (route.gateway() != null) {
            node.put("gw", Cidr.text(route.gateway()));
        }
    }

    /** Versions before 0.3.0 report one address of each family. */
    private Optional<ObjectNode> family(boolean isIpv4) {
        return addresses.stream()
                .filter(cidr -> cidr.isIpv4() == isIpv4)
                .findFirst()
                .map(cidr -> {
                    ObjectNode node = JSON.objectNode().put("ip", cidr.toString());
                    addGateway(node, cidr);
                    routes.stream()
                            .filter(route -> route.destination().isIpv4() == isIpv4)
                            .forEach(route -> add(node.withArray("routes"), route));
                    return node;
                });
    }

    private void addGateway(ObjectNode node, Cidr address) {
        if (gateways.containsKey(address)) {
            node.put("gateway", Cidr.text(gateways.get(address)));
        }
    }
}
