package weave.tools.mtu;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import weave.tools.daemon.report.ReportSection;

/**
 * The report's section on the containers' MTU.
 *
 * @param source what has set it, for humans
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record MtuReport(int bytes, boolean automatic, String source) implements ReportSection {
    @Override
    public String key() {
        return "MTU";
    }
}
