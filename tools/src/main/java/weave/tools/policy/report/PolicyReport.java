package weave.tools.policy.report;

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
     * A container and the policies that select it.
     *
     * @param ingress the NetworkPolicies that isolate its incoming connections
     * @param egress the same for its outgoing connections
     * @param ingressTiers the tiered policies that can decide its incoming connections, by tier and
     *     in the order of evaluation
     */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record Container(
            String name,
            List<String> addresses,
            List<String> ingress,
            List<String> egress,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, List<String>> ingressTiers,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, List<String>> egressTiers) {}
}
