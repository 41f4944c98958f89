package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;

/**
 * A network as Docker lists it.
 *
 * @param reserved its gateways and auxiliary addresses
 */
record DockerNetwork(
        String id,
        String name,
        String driver,
        String ipamDriver,
        boolean isInternal,
        boolean hasIpv4,
        boolean hasIpv6,
        List<Cidr> subnets,
        List<Cidr> reserved) {

    static DockerNetwork of(JsonNode network) {
        List<Cidr> subnets = new ArrayList<>();
        List<Cidr> reserved = new ArrayList<>();
        for (JsonNode config : network.path("IPAM").path("Config")) {
            cidr(config.path("Subnet").asText())
                    .ifPresent(subnet -> {
                        subnets.add(subnet.network());
                        reserved.addAll(reserved(config, subnet.network()));
                    });
        }
        return new DockerNetwork(
                network.path("Id").asText(),
                network.path("Name").asText(),
                network.path("Driver").asText(),
                network.path("IPAM").path("Driver").asText(),
                network.path("Internal").asBoolean(),
                network.path("EnableIPv4").asBoolean(true),
                network.path("EnableIPv6").asBoolean(),
                subnets,
                reserved);
    }

    /** The subnet's own address is the placeholder for a network without a gateway. */
    private static List<Cidr> reserved(JsonNode config, Cidr subnet) {
        List<JsonNode> addresses = new ArrayList<>(List.of(config.path("Gateway")));
        config.path("AuxiliaryAddresses").forEach(addresses::add);
        return addresses.stream()
                .map(address -> address.asText().replaceFirst("/.*", ""))
                .flatMap(address -> cidr(address + "/" + subnet.prefixLength()).stream())
                .filter(address -> !address.equals(subnet))
                .toList();
    }

    /** Parses an address with a prefix length; empty for any other text. */
    static Optional<Cidr> cidr(String text) {
        try {
            return Optional.of(text.contains(":") ? Cidr.parse(text) : Cidr.parseIpv4(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
