package weave.tools.bigtcp;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import weave.tools.daemon.report.FindingLines;
import weave.tools.daemon.report.ReportSection;

/**
 * The report's section on BIG TCP.
 *
 * @param gsoMaxSizeIpv4 the limit of containers' interfaces, in bytes
 * @param pending whether it is off only until a neighbour has connected and its path is stable
 * @param isWanted whether the operator has asked for BIG TCP, by the flag or by an uplink's limits
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record BigTcpReport(
        String status,
        int gsoMaxSizeIpv4,
        int gsoMaxSizeIpv6,
        boolean pending,
        @JsonIgnore boolean isWanted)
        implements ReportSection {
    @Override
    public String key() {
        return "BigTCP";
    }

    @Override
    public String overview(FindingLines findings) {
        return isWanted ? "\n        Service: big-tcp\n         Status: " + status + "\n" : "";
    }
}
