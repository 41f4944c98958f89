package weave.tools.flows.model;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The flows of the mesh in a period. Times are in milliseconds since the Unix epoch.
 *
 * @param from later than requested if no host has recorded for that long
 * @param flows denied ones first, then those that would be, then by bytes
 * @param hosts how many hosts have reported flows
 * @param gaps the hosts whose flows are missing or incomplete
 * @param omitted how many flows exceeded the size of a report
 * @param lostPackets packets that are in no flow, because a table was full
 * @param inventory all running containers; only with {@link FlowQuery#hasInventory}
 * @param namespaces the labels of each namespace; only with {@link FlowQuery#hasDetails}
 */
public record FlowReport(
        long from,
        long to,
        List<Flow> flows,
        int hosts,
        List<Gap> gaps,
        long omitted,
        long lostPackets,
        List<FlowEnd> inventory,
        Map<String, Map<String, String>> namespaces) {
    /** Why a host's flows are missing or incomplete. */
    public record Gap(String host, String reason) {}

    /** The same report with only some of its flows. */
    public FlowReport filter(Predicate<Flow> isWanted) {
        return new FlowReport(
                from,
                to,
                flows.stream().filter(isWanted).toList(),
                hosts,
                gaps,
                omitted,
                lostPackets,
                inventory,
                namespaces);
    }
}
