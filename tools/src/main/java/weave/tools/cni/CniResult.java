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
 * What a container got.
 *
 * @param interfaces all that were made; empty if only addresses were asked for
 * @param gateway {@code null} if there is none
 * @param dns as it was configured
 */
record CniResult(
        List<Interface> interfaces,
        List<Cidr> addresses,
        InetAddress gateway,
        List<ContainerRoute> routes,
        JsonNode dns) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /**
     * One end of a cable.
     *
     * @param sandbox the container's namespace as the runtime calls it; empty on the host
     */
    record Interface(String name, String mac, int mtu, String sandbox) {}

    /** As runtimes read it. */
    String json(SpecVersion version) {
        ObjectNode result = JSON.objectNode();
        result.put("cniVersion", version.text());
        if (version.isSince(SpecVersion.V0_3_0)) {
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
        if (version.isSince(SpecVersion.V1_1_0)) {
            node.put("mtu", one.mtu);
        }
        if (!one.sandbox.isEmpty()) {
            node.put("sandbox", one.sandbox);
        }
    }

    private void add(ArrayNode all, Cidr cidr, SpecVersion version) {
        ObjectNode node = all.addObject();
        if (!version.isSince(SpecVersion.V1_0_0)) {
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

    /** The oldest versions have one address of each family. */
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
