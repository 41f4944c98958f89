package weave.tools.observe.page;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import weave.core.peer.PeerName;
import weave.gossip.ipam.IpamStatus;

/** Builds the page's state, a flat map from keys to small values. Not thread-safe. */
final class PageState {
    private static final double PERCENT = 100;
    private static final double TENTHS = 10;

    private final DaemonInfo info;
    private final MeshHistory history = new MeshHistory();
    private final LinkStateBuilder links = new LinkStateBuilder(history);
    private final FindingBuilder findings = new FindingBuilder(history);
    private final LostWorkloads lost = new LostWorkloads();

    PageState(DaemonInfo info) {
        this.info = info;
    }

    /** Updates the history from a snapshot without building the state. */
    void observe(DaemonSnapshot snapshot) {
        history.update(snapshot);
        lost.update(snapshot, history.hosts());
        findings.update(snapshot);
    }

    /**
     * Builds the complete state. Hosts precede the values that refer to them; the order is
     * otherwise unspecified.
     *
     * @param snapshot must include the DNS names
     */
    Map<String, Object> build(DaemonSnapshot snapshot) {
        history.update(snapshot);
        lost.update(snapshot, history.hosts());
        Map<String, Object> state = new LinkedHashMap<>();
        state.put("self", self(snapshot));
        Map<PeerName, Double> shares = snapshot.addresses().map(PageState::shares).orElse(Map.of());
        for (HostTable.HostEntry host : history.hosts().all()) {
            state.put("host/" + host.name(), host(host, shares.getOrDefault(host.name(), 0.0)));
        }
        links.addTo(state, snapshot);
        ContainerStateBuilder.addTo(state, snapshot, lost.all());
        findings.update(snapshot).forEach((key, finding) -> state.put("finding/" + key, finding));
        history.events().addTo(state);
        return state;
    }

    private PageJson.Self self(DaemonSnapshot snapshot) {
        return new PageJson.Self(
                snapshot.own().name().toString(),
                info.version(),
                snapshot.own().encryption(),
                info.range(),
                info.domain(),
                info.bridge(),
                snapshot.isReady(),
                info.sinceMillis());
    }

    /** Each host's share of the allocation range, from 0 to 1. */
    private static Map<PeerName, Double> shares(IpamStatus ring) {
        Map<PeerName, Double> shares = new HashMap<>();
        for (IpamStatus.Entry entry : ring.entries()) {
            shares.merge(entry.peer(), (double) entry.size() / ring.universe().size(), Double::sum);
        }
        return shares;
    }

    private static PageJson.Host host(HostTable.HostEntry host, double share) {
        return new PageJson.Host(
                host.id(),
                host.nickName(),
                host.weaved(),
                host.since(),
                host.gone(),
                Math.round(share * PERCENT * TENTHS) / TENTHS);
    }
}
