package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
        return new ObjectWatch.Kind<>(
                "endpointslices",
                "/apis/discovery.k8s.io/v1/endpointslices",
                "",
                ObjectWatch.Kind.DEFAULT_PAGE_SIZE,
                SLICES_MAX,
                in -> read(in, interner));
    }

    private static ObjectWatch.Item<EndpointSlice> read(JsonParser in, Interner interner)
            throws IOException {
        ObjectMeta[] metadata = {ObjectMeta.NONE};
        List<AddressPrefix> addresses = new ArrayList<>();
        List<NamedPort> ports = new ArrayList<>();
        JsonFields.forEachField(
                in,
                field -> {
                    switch (field) {
                        case "metadata" -> metadata[0] = ObjectMeta.read(in, interner);
                        case "endpoints" ->
                                JsonFields.forEachElement(in, () -> endpoint(in, addresses));
                        case "ports" -> ports.addAll(PortParser.all(in, "port", interner));
                        default -> {
                            // addressType is evident from the addresses.
                        }
                    }
                });
        String namespace = metadata[0].namespace();
        String service = metadata[0].labels().getOrDefault(SERVICE, "");
        return new ObjectWatch.Item<>(
                namespace,
                metadata[0].name(),
                metadata[0].version(),
                service.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                new EndpointSlice(
                                        namespace + "/" + service,
                                        List.copyOf(addresses),
                                        interner.intern(List.copyOf(ports)))));
    }

    /**
     * Adds an endpoint that may receive traffic. A terminating one still may, when no other is
     * ready. Of several addresses, only the first is used.
     */
    private static void endpoint(JsonParser in, List<AddressPrefix> addresses) throws IOException {
        List<String> texts = new ArrayList<>();
        boolean[] isReady = {true};
        boolean[] isServing = {false};
        JsonFields.forEachField(
                in,
                field -> {
                    if (field.equals("addresses")) {
                        JsonFields.forEachElement(in, () -> texts.add(in.getValueAsString("")));
                    } else if (field.equals("conditions")) {
                        JsonFields.forEachField(
                                in,
                                condition -> {
                                    if (condition.equals("ready")) {
                                        isReady[0] = in.getValueAsBoolean(true);
                                    } else if (condition.equals("serving")) {
                                        isServing[0] = in.getValueAsBoolean(false);
                                    }
                                });
                    }
                });
        if (isReady[0] || isServing[0]) {
            texts.stream().findFirst().flatMap(AddressPrefix::parse).ifPresent(addresses::add);
        }
    }
}
