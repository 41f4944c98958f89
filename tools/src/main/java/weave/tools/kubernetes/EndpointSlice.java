package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload.NamedPort;

/**
 * A subset of a service's backends: each of the addresses on each of the ports.
 *
 * @param service the service's namespace and name
 */
record EndpointSlice(String service, List<AddressPrefix> addresses, List<NamedPort> ports) {
    /** A slice holds at most 100 endpoints. */
    private static final int SLICES_MAX = 100_000;

    private static final String SERVICE = "kubernetes.io/service-name";

    /** All slices of the cluster. */
    static ObjectWatch.Kind<EndpointSlice> kind(Interner interner) {
        return ObjectWatch.Kind.paged(
                "endpointslices",
                "/apis/discovery.k8s.io/v1/endpointslices",
                SLICES_MAX,
                in -> read(in, interner));
    }

    private static ObjectWatch.Item<EndpointSlice> read(JsonParser in, Interner interner)
            throws IOException {
        List<AddressPrefix> addresses = new ArrayList<>();
        List<NamedPort> ports = new ArrayList<>();
        ObjectMeta metadata =
                ObjectMeta.ofObject(
                        in,
                        interner,
                        field -> {
                            switch (field) {
                                case "endpoints" ->
                                        JsonFields.forEachElement(
                                                in, () -> endpoint(in, addresses));
                                case "ports" -> ports.addAll(PortParser.all(in, "port", interner));
                                default -> {
                                    // addressType is evident from the addresses.
                                }
                            }
                        });
        String service = metadata.labels().getOrDefault(SERVICE, "");
        EndpointSlice slice =
                new EndpointSlice(
                        metadata.namespace() + "/" + service,
                        List.copyOf(addresses),
                        interner.intern(List.copyOf(ports)));
        return metadata.item(service.isEmpty() ? Optional.empty() : Optional.of(slice));
    }

    /**
     * Adds an endpoint that may receive traffic. A terminating one still may, when no other is
     * ready. Of several addresses, only the first is used.
     */
    private static void endpoint(JsonParser in, List<AddressPrefix> addresses) throws IOException {
        List<String> texts = new ArrayList<>();
        Map<String, String> conditions = new HashMap<>();
        JsonFields.forEachField(
                in,
                field -> {
                    if (field.equals("addresses")) {
                        JsonFields.forEachElement(in, () -> texts.add(in.getValueAsString("")));
                    } else if (field.equals("conditions")) {
                        conditions.putAll(JsonFields.texts(in, "ready", "serving"));
                    }
                });
        if (!"false".equals(conditions.get("ready")) || "true".equals(conditions.get("serving"))) {
            texts.stream().findFirst().flatMap(AddressPrefix::parse).ifPresent(addresses::add);
        }
    }
}
