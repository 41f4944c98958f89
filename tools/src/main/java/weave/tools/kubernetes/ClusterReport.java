package weave.tools.kubernetes;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;

/**
 * The Kubernetes cluster that the daemon serves.
 *
 * @param node which node of it this host is; empty if none, as far as is known
 * @param nodes how many there are
 * @param warnings what an operator should know, a line each
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record ClusterReport(
        String node,
        int nodes,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {}
