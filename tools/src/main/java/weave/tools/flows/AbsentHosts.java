package weave.tools.flows;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import weave.tools.flows.model.FlowQuery;
import weave.tools.flows.model.FlowReport.Gap;

/**
 * The hosts that have left the mesh within the last hour, and taken their flows along. For the
 * control loop.
 */
final class AbsentHosts {
    private final Map<String, Instant> absentSince = new HashMap<>();
    private Set<String> present = Set.of();

    /** Sets the nicknames of the current peers. */
    void update(Set<String> nicknames, Instant now) {
        present.forEach(host -> absentSince.put(host, now));
        absentSince.keySet().removeAll(nicknames);
        absentSince.values().removeIf(now.minusSeconds(FlowQuery.SINCE_SECONDS_MAX)::isAfter);
        present = nicknames;
    }

    List<Gap> gaps() {
        return absentSince.keySet().stream().map(host -> new Gap(host, "not connected")).toList();
    }
}
