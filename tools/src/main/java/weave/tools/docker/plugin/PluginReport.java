package weave.tools.docker.plugin;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;

/**
 * Docker's networks.
 *
 * @param driverName of networks that a swarm makes; empty if there is no such driver
 * @param meshDriverName of those that each host makes for itself; empty if there is no such driver
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record PluginReport(Config config, String driverName, String meshDriverName) {
    /** How it was started. */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record Config(
            String socket,
            String meshSocket,
            boolean enable,
            @JsonProperty("EnableV2") boolean isManaged,
            @JsonProperty("EnableV2Multicast") boolean hasMulticast,
            String defaultSubnet) {}
}
