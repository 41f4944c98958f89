package weave.tools.kubernetes;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import weave.tools.daemon.report.FindingLines;
import weave.tools.daemon.report.ReportSection;

/**
 * The Kubernetes section of the daemon's report.
 *
 * @param node this host's node name; empty if unknown
 * @param nodes the number of nodes
 * @param warnings warnings for the operator, one line each
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record ClusterReport(
        String node, int nodes, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings)
        implements ReportSection {
    @Override
    public String key() {
        return "Kubernetes";
    }

    @Override
    public String overview(FindingLines findings) {
        StringBuilder text = new StringBuilder("\n        Service: kubernetes\n");
        text.append("           Node: ")
                .append(node.isEmpty() ? "none of them" : node)
                .append('\n');
        text.append("          Nodes: ").append(nodes).append('\n');
        for (String warning : warnings) {
            text.append("        Warning: ").append(warning).append('\n');
            text.append(findings.below("kubernetes", warning));
        }
        return text.toString();
    }
}
