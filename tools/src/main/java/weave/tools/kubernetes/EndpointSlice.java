package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload.NamedPort;

/**
 * Some of those who answer for a service: each of the addresses at each of the ports.
 *
 * @param service its namespace and name
 */
record EndpointSlice(String service, List<AddressPrefix> addresses, List<NamedPort> ports) {
    /** Each has a hundred endpoints at most. */
    private static final int SLICES_MAX = 100_000;

    private static final String SERVICE = "kubernetes.io/service-name";

    /** All slices of the cluster. */
    static ObjectWatch.Kind<EndpointSlice> kind(Interner interner) {
        return new ObjectWatch.Kind<>(
                "endpointslices",
                "/apis/discovery.k8s.io/v1/endpointslices",
                "",
                ObjectWatch.Kind.PAGE_USUAL,
                SLICES_MAX,
                in -> read(in, interner));
    }

    private static ObjectWatch.Item<EndpointSlice> read(JsonParser in, Interner interner)
            throws IOException {
        Metadata[] metadata = {Metadata.NONE};
        List<AddressPrefix> addresses = new ArrayList<>();
        List<NamedPort> ports = new ArrayList<>();
        Fields.of(
                in,
                field -> {
                    switch (field) {
                        case "metadata" -> metadata[0] = Metadata.read(in, interner);
                        case "endpoints" -> Fields.each(in, () -> endpoint(in, addresses));
                        case "ports" -> ports.addAll(NamedPorts.all(in, "port", interner));
                        default -> {
                            // The addresses' family, which they show.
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
     * Takes an endpoint that may be chosen. One that ends may still be, where no other is ready; of
     * several addresses the first is used.
     */
    private static void endpoint(JsonParser in, List<AddressPrefix> addresses) throws IOException {
        List<String> texts = new ArrayList<>();
        boolean[] isReady = {true};
        boolean[] isServing = {false};
        Fields.of(
                in,
                field -> {
                    if (field.equals("addresses")) {
                        Fields.each(in, () -> texts.add(in.getValueAsString("")));
                    } else if (field.equals("conditions")) {
                        Fields.of(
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
