package weave.tools.docker.proxy;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import java.util.stream.Collectors;
import weave.tools.daemon.report.FindingLines;
import weave.tools.daemon.report.ReportSection;

/**
 * The proxy in front of Docker.
 *
 * @param addresses where it listens, as {@code DOCKER_HOST} has it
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
