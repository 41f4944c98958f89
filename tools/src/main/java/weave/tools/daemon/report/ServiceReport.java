package weave.tools.daemon.report;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;

/**
 * A service of the daemon that does not serve at present.
 *
 * @param trouble why, in one line
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record ServiceReport(String name, String trouble) {
    /** The name under which an AF_XDP uplink reports that it loses traffic. */
    public static final String UPLINK_LOSS = "uplink loss";
}
