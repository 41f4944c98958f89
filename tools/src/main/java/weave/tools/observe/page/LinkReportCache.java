package weave.tools.observe.page;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import weave.core.peer.PeerName;
import weave.gossip.links.Link;
import weave.gossip.links.LinkExchange;

/**
 * Converts the hosts' link reports to the page's format. Each report is converted only once,
 * because 300 hosts report 90,000 links. Not thread-safe.
 */
final class LinkReportCache {
    /** Packet loss is not measured. */
    private static final long LOSS_UNKNOWN = -1;

    private final HostTable hosts;
    private Map<PeerName, Summary> summaries = Map.of();

    /**
     * One host's links, by host ID.
     *
     * @param report the report that this summarises
     * @param rates round-trip time in microseconds, bytes per second received and sent, and loss
     */
    record Summary(
            LinkExchange.Heard report,
            List<Integer> sleeve,
            List<Integer> clear,
            Map<String, String> why,
            Map<String, List<Long>> rates) {}

    LinkReportCache(HostTable hosts) {
        this.hosts = hosts;
    }

    /** Returns the current summary of each host. */
    Map<PeerName, Summary> update(DaemonSnapshot snapshot) {
        Map<PeerName, Summary> now = new HashMap<>();
        snapshot.links()
                .forEach((host, report) -> {
                    Summary before = summaries.get(host);
                    boolean isSame = before != null && before.report() == report;
                    now.put(host, isSame ? before : summarise(report));
                });
        summaries = now;
        return now;
    }

    private Summary summarise(LinkExchange.Heard report) {
        Summary summary =
                new Summary(
                        report,
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new TreeMap<>(),
                        new TreeMap<>());
        for (Link link : report.links()) {
            int id = hosts.id(link.neighbour());
            if (id != 0) {
                add(summary, id, link);
            }
        }
        return summary;
    }

    private static void add(Summary summary, int id, Link link) {
        if (link.way() == Link.Way.USER_SPACE) {
            summary.sleeve().add(id);
        }
        if (link.isClear()) {
            summary.clear().add(id);
        }
        if (!link.why().isEmpty()) {
            summary.why().put(Integer.toString(id), link.why());
        }
        if (link.roundTripMicros() != 0 || link.received() != 0 || link.sent() != 0) {
            summary.rates()
                    .put(
                            Integer.toString(id),
                            List.of(
                                    link.roundTripMicros(),
                                    link.received(),
                                    link.sent(),
                                    LOSS_UNKNOWN));
        }
    }
}
