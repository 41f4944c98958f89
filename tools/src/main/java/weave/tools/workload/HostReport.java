package weave.tools.workload;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.ArrayList;
import java.util.List;
import weave.tools.daemon.report.ReportSection;

/**
 * What is on this host's bridge, or in its place; the original does not tell.
 *
 * @param bridge its name
 * @param bridgeType how containers are plugged together, by Weave Net's names
 * @param attached the ids of the containers, and the names of pods
 * @param exposed the host's own addresses
 * @param packetFilter the programs that rules are made with; empty if there are none
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record HostReport(
        String bridge,
        String bridgeType,
        List<String> attached,
        List<Exposed> exposed,
        String packetFilter)
        implements ReportSection {
    @Override
    public String key() {
        return "Host";
    }

    /** The same with others besides. */
    public HostReport with(List<String> others) {
        List<String> all = new ArrayList<>(attached);
        all.addAll(others);
        return new HostReport(bridge, bridgeType, all, exposed, packetFilter);
    }

    /** An address of the host. */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record Exposed(String address, boolean masqueraded, List<String> names) {}
}
