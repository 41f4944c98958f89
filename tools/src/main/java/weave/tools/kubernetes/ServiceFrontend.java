package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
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
        return new ObjectWatch.Kind<>(
                "services",
                "/api/v1/services",
                "",
                ObjectWatch.Kind.DEFAULT_PAGE_SIZE,
                SERVICES_MAX,
                in -> read(in, interner));
    }

    private static ObjectWatch.Item<ServiceFrontend> read(JsonParser in, Interner interner)
            throws IOException {
        ObjectMeta[] metadata = {ObjectMeta.NONE};
        Set<AddressPrefix> addresses = new LinkedHashSet<>();
        List<NamedPort> ports = new ArrayList<>();
        JsonFields.forEachField(
                in,
                field -> {
                    switch (field) {
                        case "metadata" -> metadata[0] = ObjectMeta.read(in, interner);
                        case "spec" -> spec(in, interner, addresses, ports);
                        case "status" -> status(in, addresses);
                        default -> {
                            // Not needed.
                        }
                    }
                });
        String namespace = metadata[0].namespace();
        String name = metadata[0].name();
        ServiceFrontend frontend =
                new ServiceFrontend(
                        namespace + "/" + name,
                        List.copyOf(addresses),
                        interner.intern(List.copyOf(ports)));
        return new ObjectWatch.Item<>(
                namespace,
                name,
                metadata[0].version(),
                addresses.isEmpty() ? Optional.empty() : Optional.of(frontend));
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

    private static void status(JsonParser in, Set<AddressPrefix> addresses) throws IOException {
        JsonFields.forEachField(
                in,
                field -> {
                    if (field.equals("loadBalancer")) {
                        JsonFields.forEachField(
                                in,
                                each -> {
                                    if (each.equals("ingress")) {
                                        JsonFields.forEachElement(
                                                in, () -> balancer(in, addresses));
                                    }
                                });
                    }
                });
    }

    /** Skips {@code ipMode: Proxy}, whose packets reach the load balancer untranslated. */
    private static void balancer(JsonParser in, Set<AddressPrefix> addresses) throws IOException {
        String[] found = {"", "VIP"};
        JsonFields.forEachField(
                in,
                field -> {
                    if (field.equals("ip")) {
                        found[0] = in.getValueAsString("");
                    } else if (field.equals("ipMode")) {
                        found[1] = in.getValueAsString("VIP");
                    }
                });
        if (found[1].equals("VIP")) {
            add(found[0], addresses);
        }
    }

    private static void add(String text, Set<AddressPrefix> addresses) {
        AddressPrefix.parse(text).ifPresent(addresses::add);
    }
}
