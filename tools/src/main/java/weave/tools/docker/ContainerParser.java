package weave.tools.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.namespace.Identity;
import weave.tools.workload.registry.RuntimeContainer;
import weave.tools.workload.registry.RuntimeContainer.Endpoint;

/** Reads the response to {@code GET /containers/<id>/json}. */
public final class ContainerParser {
    private ContainerParser() {}

    /**
     * @param internalNetworks the ids of those of its networks that are internal
     * @throws IOException if it describes no container; the message is one line
     */
    static RuntimeContainer parse(JsonNode tree, Set<String> internalNetworks) throws IOException {
        String id = tree.path("Id").asText();
        if (id.isEmpty()) {
            throw new IOException("Docker's response has no container id");
        }
        String hosts = tree.path("HostsPath").asText();
        List<Endpoint> endpoints = new ArrayList<>();
        for (Map.Entry<String, JsonNode> one : networks(tree).properties()) {
            endpoints.add(endpoint(id, one.getKey(), one.getValue(), internalNetworks));
        }
        return new RuntimeContainer(
                id,
                tree.path("Name").asText().replaceFirst("^/", ""),
                tree.path("State").path("Pid").asLong(),
                tree.path("Config").path("Hostname").asText(),
                tree.path("Config").path("Domainname").asText(),
                hosts.isEmpty() ? null : Path.of(hosts),
                labelsOf(tree.path("Config")),
                List.copyOf(endpoints),
                endpoints.stream()
                        .flatMap(endpoint -> endpoint.addresses().stream())
                        .map(Cidr::address)
                        .toList());
    }

    /** The labels of a container's {@code Config}, or of its entry in a list of containers. */
    public static Map<String, String> labelsOf(JsonNode owner) {
        Map<String, String> labels = new HashMap<>();
        owner.path("Labels").forEachEntry((key, value) -> labels.put(key, value.asText()));
        return Map.copyOf(labels);
    }

    /** A container's endpoints, by the names of their networks. */
    static JsonNode networks(JsonNode container) {
        return container.path("NetworkSettings").path("Networks");
    }

    private static Endpoint endpoint(
            String container, String network, JsonNode endpoint, Set<String> internalNetworks) {
        Set<String> aliases = new HashSet<>();
        endpoint.path("Aliases").forEach(alias -> aliases.add(alias.asText()));
        // Docker adds the short id as an alias.
        aliases.remove(Identity.shown(container));
        aliases.remove("");
        Stream<Cidr> addresses =
                Stream.concat(
                        address(endpoint, "IPAddress", "IPPrefixLen").stream(),
                        address(endpoint, "GlobalIPv6Address", "GlobalIPv6PrefixLen").stream());
        return new Endpoint(
                network,
                endpoint.path("EndpointID").asText(),
                mac(endpoint.path("MacAddress").asText()),
                addresses.toList(),
                Set.copyOf(aliases),
                internalNetworks.contains(endpoint.path("NetworkID").asText()));
    }

    private static Optional<Cidr> address(JsonNode endpoint, String key, String lengthKey) {
        try {
            return Optional.of(
                    Cidr.parse(
                            endpoint.path(key).asText() + "/" + endpoint.path(lengthKey).asInt()));
        } catch (IllegalArgumentException none) {
            return Optional.empty();
        }
    }

    private static long mac(String text) {
        try {
            return PeerName.parse(text).value();
        } catch (IllegalArgumentException none) {
            return 0;
        }
    }
}
