package weave.tools.observe.page;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import weave.core.peer.PeerName;
import weave.gossip.mesh.MeshStatus;

/** What each host tells of its connections: where they are not as usual, and what they carry. */
final class LinkValues {
    static final String SLEEVE = "sleeve";

    private final MeshStatus own;
    private final Map<PeerName, ToldLinks.Told> told;
    private final HostBook hosts;
    private final LinkTable links;

    /**
     * @param told by hosts
     */
    LinkValues(Known known, Story story, Map<PeerName, ToldLinks.Told> told) {
        this.own = known.own();
        this.told = told;
        this.hosts = story.hosts();
        this.links = story.links();
    }

    void addTo(Map<String, Object> state) {
        for (HostBook.Seen host : hosts.all()) {
            if (host.isThere()) {
                ToldLinks.Told its = told.get(host.name());
                state.put("links/" + host.name(), value(host.id(), its));
                if (its != null && its.heard().hasFigures()) {
                    state.put("rates/" + host.name(), its.rates());
                }
            }
        }
    }

    /**
     * @param its what the host has told; {@code null} if nothing
     */
    private Values.Links value(int host, ToldLinks.Told its) {
        BitSet missing = links.missing(host);
        boolean isLonely = missing.cardinality() > links.present().cardinality() / 2;
        return new Values.Links(
                isLonely ? List.of() : list(missing),
                isLonely ? list(links.told(host)) : List.of(),
                list(links.pending(host)),
                its == null ? List.of() : its.sleeve(),
                its == null ? List.of() : its.clear(),
                its == null ? Map.of() : its.why(),
                its == null,
                isLimited(own, links, host));
    }

    /**
     * Whether a host is to have fewer connections than others. Of the others' settings nothing is
     * known; they are taken to be like ours.
     */
    static boolean isLimited(MeshStatus own, LinkTable links, int host) {
        int limit = own.connectionLimit();
        return !own.discovery() || limit > 0 && links.told(host).cardinality() >= limit;
    }

    private static List<Integer> list(BitSet ids) {
        return ids.stream().boxed().toList();
    }
}
