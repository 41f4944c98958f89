package weave.tools.policy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import java.util.Map;
import weave.tools.daemon.report.ReportSection;

/**
 * Network policy on this host.
 *
 * @param policies how many are in force
 * @param containers whom they are about here
 * @param dropped packets that did not pass, by the policies that allow them not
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
     * @param ingress as far as others connect to it
     * @param egress as far as it connects to others
     */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record Container(
            String name, List<String> addresses, List<String> ingress, List<String> egress) {}
}
