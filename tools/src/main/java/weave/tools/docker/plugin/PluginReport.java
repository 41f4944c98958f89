package weave.tools.docker.plugin;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import weave.tools.daemon.report.FindingLines;
import weave.tools.daemon.report.ReportSection;

/**
 * The Docker plugin's section of the report.
 *
 * @param driverName the driver for a swarm's networks; empty if disabled
 * @param meshDriverName the driver for networks that each host creates; empty if disabled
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

    /** The plugin's flags. */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record Config(
            String socket,
            String meshSocket,
            boolean enable,
            @JsonProperty("EnableV2") boolean isManaged,
            @JsonProperty("EnableV2Multicast") boolean hasMulticast,
            String defaultSubnet) {}
}
