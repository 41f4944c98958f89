package weave.tools.observe.page;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import weave.core.peer.PeerName;
import weave.gossip.mesh.MeshStatus;

/** Builds each host's {@code links/} value (abnormal connections) and {@code rates/} value. */
final class LinkStateBuilder {
    static final String SLEEVE = "sleeve";

    private final MeshStatus own;
    private final Map<PeerName, LinkReportCache.Summary> summaries;
    private final HostTable hosts;
    private final LinkTable links;

    /**
     * @param summaries by host
     */
    LinkStateBuilder(
            DaemonSnapshot snapshot,
            MeshHistory history,
            Map<PeerName, LinkReportCache.Summary> summaries) {
        this.own = snapshot.own();
        this.summaries = summaries;
        this.hosts = history.hosts();
        this.links = history.links();
    }

    void addTo(Map<String, Object> state) {
        for (HostTable.HostEntry host : hosts.all()) {
            if (host.isPresent()) {
                LinkReportCache.Summary summary = summaries.get(host.name());
                state.put("links/" + host.name(), value(host.id(), summary));
                if (summary != null && summary.report().hasFigures()) {
                    state.put("rates/" + host.name(), summary.rates());
                }
            }
        }
    }

    /**
     * @param summary of the host's link report; {@code null} if none was received
     */
    private PageJson.Links value(int host, LinkReportCache.Summary summary) {
        BitSet missing = links.missing(host);
        boolean isSparse = missing.cardinality() > links.present().cardinality() / 2;
        return new PageJson.Links(
                isSparse ? List.of() : list(missing),
                isSparse ? list(links.reported(host)) : List.of(),
                list(links.pending(host)),
                summary == null ? List.of() : summary.sleeve(),
                summary == null ? List.of() : summary.clear(),
                summary == null ? Map.of() : summary.why(),
                summary == null,
                isLimited(own, links, host));
    }

    /**
     * Whether a host is expected to have fewer connections than a full mesh. The settings of other
     * hosts are unknown, so they are assumed to equal ours.
     */
    static boolean isLimited(MeshStatus own, LinkTable links, int host) {
        int limit = own.connectionLimit();
        return !own.discovery() || limit > 0 && links.reported(host).cardinality() >= limit;
    }

    private static List<Integer> list(BitSet ids) {
        return ids.stream().boxed().toList();
    }
}
