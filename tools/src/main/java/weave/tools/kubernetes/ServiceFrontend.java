package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload.NamedPort;

/** A Service's addresses and ports. Headless services have no address and are ignored. */
record ServiceFrontend(String fullName, List<AddressPrefix> addresses, List<NamedPort> ports) {
    /** More services than Kubernetes supports. */
    private static final int SERVICES_MAX = 50_000;

    /** All services of the cluster. */
    static ObjectWatch.Kind<ServiceFrontend> kind(Interner interner) {
        return ObjectWatch.Kind.paged(
                "services", "/api/v1/services", SERVICES_MAX, in -> read(in, interner));
    }

    private static ObjectWatch.Item<ServiceFrontend> read(JsonParser in, Interner interner)
            throws IOException {
        Set<AddressPrefix> addresses = new LinkedHashSet<>();
        List<NamedPort> ports = new ArrayList<>();
        ObjectMeta metadata =
                ObjectMeta.ofObject(
                        in,
                        interner,
                        field -> {
                            switch (field) {
                                case "spec" -> spec(in, interner, addresses, ports);
                                case "status" ->
                                        JsonFields.inField(
                                                in, "loadBalancer", () -> balancers(in, addresses));
                                default -> {
                                    // Not needed.
                                }
                            }
                        });
        ServiceFrontend frontend =
                new ServiceFrontend(
                        metadata.namespace() + "/" + metadata.name(),
                        List.copyOf(addresses),
                        interner.intern(List.copyOf(ports)));
        return metadata.item(addresses.isEmpty() ? Optional.empty() : Optional.of(frontend));
    }

    private static void spec(
            JsonParser in, Interner interner, Set<AddressPrefix> addresses, List<NamedPort> ports)
            throws IOException {
        JsonFields.forEachField(
                in,
                field -> {
                    switch (field) {
                        // clusterIPs includes clusterIP. A headless service has "None".
                        case "clusterIPs", "externalIPs" ->
                                JsonFields.forEachElement(
                                        in, () -> add(in.getValueAsString(""), addresses));
                        case "ports" -> ports.addAll(PortParser.all(in, "port", interner));
                        default -> {
                            // The selector is not needed: EndpointSlices list the backends.
                        }
                    }
                });
    }

    private static void balancers(JsonParser in, Set<AddressPrefix> addresses) throws IOException {
        JsonFields.inField(
                in, "ingress", () -> JsonFields.forEachElement(in, () -> balancer(in, addresses)));
    }

    /** Skips {@code ipMode: Proxy}, whose packets reach the load balancer untranslated. */
    private static void balancer(JsonParser in, Set<AddressPrefix> addresses) throws IOException {
        Map<String, String> balancer = JsonFields.texts(in, "ip", "ipMode");
        if (balancer.getOrDefault("ipMode", "VIP").equals("VIP")) {
            add(balancer.getOrDefault("ip", ""), addresses);
        }
    }

    private static void add(String text, Set<AddressPrefix> addresses) {
        AddressPrefix.parse(text).ifPresent(addresses::add);
    }
}
