package weave.tools.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import weave.tools.cluster.Scenario.Allocation;
import weave.tools.cluster.Scenario.Backend;
import weave.tools.cluster.Scenario.Pod;
import weave.tools.cluster.Scenario.Service;
import weave.tools.cluster.Scenario.Transport;

/** The API server's pods, services and endpoint slices in a scenario's namespaces. */
final class ApiSnapshot {
    private final Scenario desired;
    private final List<JsonNode> objects;

    ApiSnapshot(String list, Scenario desired) {
        this.desired = desired;
        try {
            objects =
                    new ObjectMapper()
                            .readTree(list)
                            .path("items")
                            .valueStream()
                            .filter(this::isInScenario)
                            .toList();
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isInScenario(JsonNode object) {
        return desired.namespaces().containsKey(object.at("/metadata/namespace").asText());
    }

    /** The scenario with its addresses, once exactly its pods run and all slices are current. */
    Optional<Scenario> settled() {
        List<Pod> pods = desired.pods().stream().map(this::withAddress).toList();
        List<Service> services = desired.services().stream().map(this::withAllocation).toList();
        Scenario actual = desired.withAddresses(pods, services);
        boolean isSettled =
                all("Pod").count() == pods.size()
                        && pods.stream().noneMatch(pod -> pod.address().isEmpty())
                        && services.stream()
                                .allMatch(one -> endpoints(one).equals(endpoints(actual, one)));
        return isSettled ? Optional.of(actual) : Optional.empty();
    }

    private Pod withAddress(Pod pod) {
        return pod.at(
                desired.family()
                        .among(
                                named("Pod", pod.name())
                                        .at("/status/podIPs")
                                        .findValuesAsText("ip")));
    }

    private Service withAllocation(Service service) {
        JsonNode spec = named("Service", service.name()).path("spec");
        Map<Transport, Integer> nodePorts = new EnumMap<>(Transport.class);
        for (JsonNode port : spec.path("ports")) {
            if (port.has("nodePort")) {
                nodePorts.put(transport(port), port.get("nodePort").asInt());
            }
        }
        List<String> addresses =
                spec.path("clusterIPs").valueStream().map(JsonNode::asText).toList();
        Allocation allocation = new Allocation(desired.family().among(addresses), nodePorts);
        return service.with(service.routing(), allocation);
    }

    private record SliceEntry(String address, Transport transport, int port, boolean isReady) {}

    private static Set<SliceEntry> endpoints(Scenario scenario, Service service) {
        Set<SliceEntry> entries = new HashSet<>();
        for (Transport transport : Transport.values()) {
            for (Backend backend : scenario.backends(service, transport)) {
                Pod pod = backend.pod();
                entries.add(
                        new SliceEntry(pod.address(), transport, backend.port(), pod.isReady()));
            }
        }
        return entries;
    }

    private Set<SliceEntry> endpoints(Service service) {
        String owner = "/metadata/labels/kubernetes.io~1service-name";
        String type = desired.family().choose("IPv4", "IPv6");
        List<JsonNode> slices =
                all("EndpointSlice")
                        .filter(slice -> slice.path("addressType").asText().equals(type))
                        .filter(slice -> slice.at(owner).asText().equals(service.name()))
                        .toList();
        Set<SliceEntry> entries = new HashSet<>();
        for (JsonNode slice : slices) {
            for (JsonNode port : slice.path("ports")) {
                for (JsonNode endpoint : slice.path("endpoints")) {
                    entries.add(
                            new SliceEntry(
                                    endpoint.at("/addresses/0").asText(),
                                    transport(port),
                                    port.path("port").asInt(),
                                    endpoint.at("/conditions/ready").asBoolean()));
                }
            }
        }
        return entries;
    }

    private static Transport transport(JsonNode port) {
        return Transport.valueOf(port.path("protocol").asText());
    }

    private Stream<JsonNode> all(String kind) {
        return objects.stream().filter(one -> one.path("kind").asText().equals(kind));
    }

    private JsonNode named(String kind, String name) {
        return all(kind)
                .filter(one -> one.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
