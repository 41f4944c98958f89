package weave.tools.cni;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.ContainerRoute;

/**
 * The result of a CNI ADD.
 *
 * @param interfaces those that were created; empty for {@code weave-ipam}
 * @param gateway {@code null} if there is none
 * @param dns copied from the configuration
 */
record CniResult(
        List<Interface> interfaces,
        List<Cidr> addresses,
        InetAddress gateway,
        List<ContainerRoute> routes,
        JsonNode dns) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /**
     * One end of the veth pair.
     *
     * @param sandbox the runtime's path of the container's namespace; empty for the host's end
     */
    record Interface(String name, String mac, int mtu, String sandbox) {}

    /** In the format of the given version of the specification. */
    String json(SpecVersion version) {
        ObjectNode result = JSON.objectNode();
        result.put("cniVersion", version.text());
        if (version.isAtLeast(SpecVersion.V0_3_0)) {
            if (!interfaces.isEmpty()) {
                interfaces.forEach(one -> add(result.withArray("interfaces"), one, version));
            }
            addresses.forEach(cidr -> add(result.withArray("ips"), cidr, version));
            if (!routes.isEmpty()) {
                routes.forEach(route -> add(result.withArray("routes"), route));
            }
        } else {
            family(true).ifPresent(ip -> result.set("ip4", ip));
            family(false).ifPresent(ip -> result.set("ip6", ip));
        }
        result.set("dns", dns.isObject() ? dns : JSON.objectNode());
        return result.toString();
    }

    private static void add(ArrayNode all, Interface one, SpecVersion version) {
        ObjectNode node = all.addObject().put("name", one.name).put("mac", one.mac);
        if (version.isAtLeast(SpecVersion.V1_1_0)) {
            node.put("mtu", one.mtu);
        }
        if (!one.sandbox.isEmpty()) {
            node.put("sandbox", one.sandbox);
        }
    }

    private void add(ArrayNode all, Cidr cidr, SpecVersion version) {
        ObjectNode node = all.addObject();
        if (!version.isAtLeast(SpecVersion.V1_0_0)) {
            node.put("version", cidr.isIpv4() ? "4" : "6");
        }
        node.put("address", cidr.toString());
        if (hasGateway(cidr.isIpv4())) {
            node.put("gateway", Cidr.text(gateway));
        }
        if (!interfaces.isEmpty()) {
            // The container's end is the last.
            node.put("interface", interfaces.size() - 1);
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
                    if (hasGateway(isIpv4)) {
                        node.put("gateway", Cidr.text(gateway));
                    }
                    routes.stream()
                            .filter(route -> route.destination().isIpv4() == isIpv4)
                            .forEach(route -> add(node.withArray("routes"), route));
                    return node;
                });
    }

    private boolean hasGateway(boolean isIpv4) {
        return gateway != null && gateway instanceof Inet4Address == isIpv4;
    }
}
