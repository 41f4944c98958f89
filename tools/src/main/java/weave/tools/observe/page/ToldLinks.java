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
 * What hosts have told of their links, as the page has it: worked out once for each time that they
 * tell, as those of 300 hosts are 90,000. For one thread at a time.
 */
final class ToldLinks {
    /** The packets that are lost are not counted. */
    private static final long LOSS_UNKNOWN = -1;

    private final HostBook hosts;
    private Map<PeerName, Told> told = Map.of();

    /**
     * By number.
     *
     * @param heard what it was worked out from
     * @param rates the round trip in microseconds, received and sent bytes a second, and what is
     *     lost
     */
    record Told(
            LinkExchange.Heard heard,
            List<Integer> sleeve,
            List<Integer> clear,
            Map<String, String> why,
            Map<String, List<Long>> rates) {}

    ToldLinks(HostBook hosts) {
        this.hosts = hosts;
    }

    /** By host. */
    Map<PeerName, Told> follow(Known known) {
        Map<PeerName, Told> now = new HashMap<>();
        known.links()
                .forEach((host, heard) -> {
                    Told before = told.get(host);
                    boolean isSame = before != null && before.heard() == heard;
                    now.put(host, isSame ? before : workOut(heard));
                });
        told = now;
        return now;
    }

    private Told workOut(LinkExchange.Heard heard) {
        Told its =
                new Told(
                        heard,
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new TreeMap<>(),
                        new TreeMap<>());
        for (Link link : heard.links()) {
            int id = hosts.id(link.neighbour());
            if (id != 0) {
                add(its, id, link);
            }
        }
        return its;
    }

    private static void add(Told its, int id, Link link) {
        if (link.way() == Link.Way.USER_SPACE) {
            its.sleeve().add(id);
        }
        if (link.isClear()) {
            its.clear().add(id);
        }
        if (!link.why().isEmpty()) {
            its.why().put(Integer.toString(id), link.why());
        }
        if (link.roundTripMicros() != 0 || link.received() != 0 || link.sent() != 0) {
            its.rates()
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
