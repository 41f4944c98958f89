package weave.tools.bigtcp;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import weave.tools.daemon.report.FindingLines;
import weave.tools.daemon.report.ReportSection;

/**
 * The report's section on BIG TCP.
 *
 * @param gsoMaxSizeIpv4 the limit of containers' interfaces, in bytes
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record BigTcpReport(String status, int gsoMaxSizeIpv4, int gsoMaxSizeIpv6)
        implements ReportSection {
    @Override
    public String key() {
        return "BigTCP";
    }

    @Override
    public String overview(FindingLines findings) {
        return "\n        Service: big-tcp\n         Status: " + status + "\n";
    }
}
