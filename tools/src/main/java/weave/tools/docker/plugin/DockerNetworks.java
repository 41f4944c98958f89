package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.tools.docker.DockerClient;

/**
 * The plugin's requests to the Docker API. Each blocks, and throws an {@link IOException} if Docker
 * does not respond or refuses.
 */
final class DockerNetworks {
    /** The network that weaved creates on every host, for {@code docker run --network=weave}. */
    static final String DEFAULT = "weave";

    private static final String NETWORKS = "/networks/";

    private final DockerClient docker;

    DockerNetworks(DockerClient docker) {
        this.docker = docker;
    }

    /** All networks, except those that only hold a configuration for others. */
    List<DockerNetwork> list() throws IOException {
        return docker.ask("GET", "/networks", null)
                .valueStream()
                .filter(network -> !network.path("ConfigOnly").asBoolean())
                .map(DockerNetwork::of)
                .toList();
    }

    /** The endpoints of all networks, including those that no container has joined yet. */
    List<JsonNode> endpoints() throws IOException {
        List<JsonNode> endpoints = new ArrayList<>();
        for (DockerNetwork network : list()) {
            docker.network(network.id())
                    .ifPresent(found -> found.path("Containers").forEach(endpoints::add));
        }
        return endpoints;
    }

    /** An endpoint's name, which is that of its container, its MAC and its addresses. */
    Optional<JsonNode> describe(Endpoint endpoint) throws IOException {
        return docker.network(endpoint.network()).stream()
                .flatMap(found -> found.path("Containers").valueStream())
                .filter(one -> one.path("EndpointID").asText().equals(endpoint.id()))
                .findFirst();
    }

    /** The addresses of an endpoint that {@link #endpoints} or {@link #describe} has returned. */
    static List<Cidr> addressesOf(JsonNode endpoint) {
        return Stream.of("IPv4Address", "IPv6Address")
                .flatMap(key -> DockerNetwork.cidr(endpoint.path(key).asText()).stream())
                .toList();
    }

    /**
     * The names of the endpoints that Docker lists under {@code ep-<id>} instead of a container's
     * id, by that key. Every endpoint is among them for a moment as its container starts or stops.
     */
    Map<String, String> endpointsWithoutContainer(DockerNetwork network) throws IOException {
        Map<String, String> names = new LinkedHashMap<>();
        docker.network(network.id()).stream()
                .flatMap(found -> found.path("Containers").propertyStream())
                .filter(endpoint -> endpoint.getKey().startsWith("ep-"))
                .forEach(one -> names.put(one.getKey(), one.getValue().path("Name").asText()));
        return names;
    }

    /** Removes an endpoint whose name is not that of a container. */
    void removeEndpoint(DockerNetwork network, String name) throws IOException {
        ObjectNode request = JsonNodeFactory.instance.objectNode();
        request.put("Container", name).put("Force", true);
        docker.ask("POST", NETWORKS + network.id() + "/disconnect", request);
    }

    /**
     * Creates the {@link #DEFAULT} network and returns its id.
     *
     * @param isIpv6Only Docker before 28 ignores it, and uses the IPv4 subnet
     */
    String createDefault(String driver, List<Cidr> subnets, boolean isIpv6Only) throws IOException {
        ObjectNode request = JsonNodeFactory.instance.objectNode();
        request.put("Name", DEFAULT).put("CheckDuplicate", true).put("Driver", driver);
        request.putObject("Options").put(NetworkOptions.MULTICAST, "true");
        ObjectNode ipam = request.putObject("IPAM").put("Driver", driver);
        ArrayNode config = ipam.putArray("Config");
        subnets.forEach(subnet -> config.addObject().put("Subnet", subnet.toString()));
        if (!subnets.stream().allMatch(Cidr::isIpv4)) {
            request.put("EnableIPv6", true).put("EnableIPv4", !isIpv6Only);
        }
        return docker.ask("POST", NETWORKS + "create", request).path("Id").asText();
    }

    /** Removes the {@link #DEFAULT} network if it is ours and has no container, even stopped. */
    void removeDefaultIfUnused(String driver) throws IOException {
        boolean isOurs =
                list().stream()
                        .anyMatch(n -> n.name().equals(DEFAULT) && n.driver().equals(driver));
        if (isOurs && containers("{\"network\":[\"" + DEFAULT + "\"]}").isEmpty()) {
            docker.ask("DELETE", NETWORKS + DEFAULT, null);
        }
    }

    /** The containers that are not running, oldest first. */
    List<JsonNode> stoppedContainers() throws IOException {
        return containers("{\"status\":[\"exited\",\"created\"]}").reversed();
    }

    /** The containers, running or not, whose names match a regular expression. */
    List<JsonNode> containersNamed(String expression) throws IOException {
        return containers("{\"name\":[\"" + expression + "\"]}");
    }

    private List<JsonNode> containers(String filter) throws IOException {
        String encoded = URLEncoder.encode(filter, StandardCharsets.UTF_8);
        return docker.ask("GET", "/containers/json?all=true&filters=" + encoded, null)
                .valueStream()
                .toList();
    }
}
