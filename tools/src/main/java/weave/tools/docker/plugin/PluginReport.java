package weave.tools.docker.plugin;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import weave.tools.daemon.report.FindingLines;
import weave.tools.daemon.report.ReportSection;

/**
 * Docker's networks.
 *
 * @param driverName of networks that a swarm makes; empty if there is no such driver
 * @param meshDriverName of those that each host makes for itself; empty if there is no such driver
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record PluginReport(Config config, String driverName, String meshDriverName)
        implements ReportSection {
    @Override
    public String key() {
        return "Plugin";
    }

    @Override
    public String overview(FindingLines findings) {
        if (config.isManaged()) {
            return "\n        Service: plugin (v2)\n";
        }
        String name = driverName.isEmpty() ? meshDriverName : driverName;
        return "\n        Service: plugin (legacy)\n     DriverName: " + name + "\n";
    }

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
