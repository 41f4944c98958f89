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

/** What clients see of a service. Headless ones have no address, and are not known here. */
record ServiceFront(String fullName, List<AddressPrefix> addresses, List<NamedPort> ports) {
    /** More than Kubernetes is made for. */
    private static final int SERVICES_MAX = 50_000;

    /** All services of the cluster. */
    static ObjectWatch.Kind<ServiceFront> kind(Interner interner) {
        return new ObjectWatch.Kind<>(
                "services",
                "/api/v1/services",
                "",
                ObjectWatch.Kind.PAGE_USUAL,
                SERVICES_MAX,
                in -> read(in, interner));
    }

    private static ObjectWatch.Item<ServiceFront> read(JsonParser in, Interner interner)
            throws IOException {
        Metadata[] metadata = {Metadata.NONE};
        Set<AddressPrefix> addresses = new LinkedHashSet<>();
        List<NamedPort> ports = new ArrayList<>();
        Fields.of(
                in,
                field -> {
                    switch (field) {
                        case "metadata" -> metadata[0] = Metadata.read(in, interner);
                        case "spec" -> spec(in, interner, addresses, ports);
                        case "status" -> status(in, addresses);
                        default -> {
                            // What it is.
                        }
                    }
                });
        String namespace = metadata[0].namespace();
        String name = metadata[0].name();
        ServiceFront front =
                new ServiceFront(
                        namespace + "/" + name,
                        List.copyOf(addresses),
                        interner.intern(List.copyOf(ports)));
        return new ObjectWatch.Item<>(
                namespace,
                name,
                metadata[0].version(),
                addresses.isEmpty() ? Optional.empty() : Optional.of(front));
    }

    private static void spec(
            JsonParser in, Interner interner, Set<AddressPrefix> addresses, List<NamedPort> ports)
            throws IOException {
        Fields.of(
                in,
                field -> {
                    switch (field) {
                        // The first of these stands in clusterIP, too. A headless service has
                        // "None".
                        case "clusterIPs", "externalIPs" ->
                                Fields.each(in, () -> add(in.getValueAsString(""), addresses));
                        case "ports" -> ports.addAll(NamedPorts.all(in, "port", interner));
                        default -> {
                            // Whom it selects: endpoints tell.
                        }
                    }
                });
    }

    private static void status(JsonParser in, Set<AddressPrefix> addresses) throws IOException {
        Fields.of(
                in,
                field -> {
                    if (field.equals("loadBalancer")) {
                        Fields.of(
                                in,
                                each -> {
                                    if (each.equals("ingress")) {
                                        Fields.each(in, () -> balancer(in, addresses));
                                    }
                                });
                    }
                });
    }

    /** Packets to one in the mode "Proxy" do go to the load balancer. */
    private static void balancer(JsonParser in, Set<AddressPrefix> addresses) throws IOException {
        String[] found = {"", "VIP"};
        Fields.of(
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
