package weave.tools.docker.proxy;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import java.util.stream.Collectors;
import weave.tools.daemon.report.FindingLines;
import weave.tools.daemon.report.ReportSection;

/**
 * The Docker proxy's section of the report.
 *
 * @param addresses the listening addresses, in the format of {@code DOCKER_HOST}
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record ProxyReport(List<String> addresses) implements ReportSection {
    @Override
    public String key() {
        return "Proxy";
    }

    @Override
    public String overview(FindingLines findings) {
        return "\n        Service: proxy\n"
                + addresses.stream()
                        .map(address -> "        Address: " + address + "\n")
                        .collect(Collectors.joining());
    }
}
