package weave.tools.observe.page;

import java.util.LinkedHashMap;
import java.util.Map;

/** Builds the page's state, a flat map from keys to small values. Not thread-safe. */
final class PageState {
    private static final double PERCENT = 100;
    private static final double TENTHS = 10;

    private final DaemonInfo info;
    private final MeshHistory history = new MeshHistory();
    private final LinkReportCache links = new LinkReportCache(history.hosts());
    private final FindingBuilder findings = new FindingBuilder(history);

    PageState(DaemonInfo info) {
        this.info = info;
    }

    /** Updates the history from a snapshot without building the state. */
    void observe(DaemonSnapshot snapshot) {
        history.update(snapshot);
        findings.update(snapshot);
    }

    /**
     * Builds the complete state. Hosts precede the values that refer to them; the order is
     * otherwise unspecified.
     *
     * @param snapshot must include the inventory
     */
    Map<String, Object> build(DaemonSnapshot snapshot) {
        history.update(snapshot);
        Map<String, Object> state = new LinkedHashMap<>();
        state.put("self", self(snapshot));
        for (HostTable.HostEntry host : history.hosts().all()) {
            state.put("host/" + host.name(), host(host));
        }
        new LinkStateBuilder(snapshot, history, links.update(snapshot)).addTo(state);
        ContainerStateBuilder.addTo(state, snapshot);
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

    private PageJson.Host host(HostTable.HostEntry host) {
        double percent = history.shares().of(host.name()) * PERCENT;
        return new PageJson.Host(
                host.id(),
                host.nickName(),
                host.weaved(),
                host.since(),
                host.gone(),
                Math.round(percent * TENTHS) / TENTHS);
    }
}
