package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.gossip.ipam.Cidr;

/**
 * What Docker tells of a container on one of its networks.
 *
 * @param addresses of the container there
 * @param names by which others on the network find it
 */
record Membership(List<Cidr> addresses, Set<String> names) {
    private static final int SHORT_ID_LENGTH = 12;

    /**
     * Reads it.
     *
     * @param container as Docker's {@code inspect} shows it
     * @param endpoint its id, or how that begins
     * @return empty if the container has no such endpoint, or no address there
     */
    static Optional<Membership> of(JsonNode container, String endpoint) {
        for (JsonNode network : container.path("NetworkSettings").path("Networks")) {
            if (network.path("EndpointID").asText().startsWith(endpoint)) {
                return address(network)
                        .map(address ->
                                new Membership(List.of(address), names(container, network)));
            }
        }
        return Optional.empty();
    }

    private static Optional<Cidr> address(JsonNode network) {
        try {
            InetAddress address = Cidr.literal(network.path("IPAddress").asText());
            return Optional.of(new Cidr(address, network.path("IPPrefixLen").asInt()));
        } catch (IllegalArgumentException none) {
            return Optional.empty();
        }
    }

    private static Set<String> names(JsonNode container, JsonNode network) {
        Set<String> names = new LinkedHashSet<>();
        names.add(container.path("Name").asText().replaceFirst("^/", ""));
        network.path("Aliases").forEach(alias -> names.add(alias.asText()));
        // Docker adds the short id as an alias. A name such as "db" can be a prefix of the id too.
        String id = container.path("Id").asText();
        names.removeIf(
                name -> name.isEmpty() || name.length() == SHORT_ID_LENGTH && id.startsWith(name));
        return names;
    }
}
