package weave.tools.policy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import java.util.Map;
import weave.tools.daemon.report.ReportSection;

/**
 * The network policy section of the daemon's report.
 *
 * @param policies the number of enforced policies
 * @param containers the local containers
 * @param dropped counts of dropped packets, by the policies that blocked them
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record PolicyReport(
        int policies,
        List<Container> containers,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Long> dropped)
        implements ReportSection {
    @Override
    public String key() {
        return "Policy";
    }

    /**
     * A container and the policies that isolate it.
     *
     * @param ingress the policies for its incoming connections
     * @param egress the policies for its outgoing connections
     */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record Container(
            String name, List<String> addresses, List<String> ingress, List<String> egress) {}
}
