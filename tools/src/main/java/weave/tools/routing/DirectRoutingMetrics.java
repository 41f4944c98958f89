package weave.tools.routing;

import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import weave.core.fastdp.DirectStatus;
import weave.core.fastdp.DirectStatus.State;
import weave.core.overlay.OverlayTraffic;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** The connections in each state of direct routing, and its traffic. */
public record DirectRoutingMetrics(
        Supplier<Collection<DirectStatus>> connections, Supplier<OverlayTraffic> traffic)
        implements MetricGroup {
    private static final Series CONNECTIONS =
            Series.gauge(
                    "weave_direct_routing_connections",
                    "Connections by state of direct routing: active, pending, blocked or"
                            + " unavailable.",
                    "state");
    private static final Series BYTES =
            Series.counter(
                    "weave_direct_routing_bytes_total",
                    "Bytes sent or received without encapsulation. The fast datapath's counters"
                            + " include them.",
                    "direction");

    @Override
    public String title() {
        return "Direct routing";
    }

    @Override
    public void collect(Samples samples) {
        Collection<DirectStatus> all = connections.get();
        for (State state : List.of(State.ACTIVE, State.PENDING, State.BLOCKED, State.UNAVAILABLE)) {
            samples.add(
                    CONNECTIONS,
                    all.stream().filter(one -> one.state() == state).count(),
                    state.text());
        }
        OverlayTraffic routed = traffic.get();
        samples.add(BYTES, routed.bytesSent(), "sent");
        samples.add(BYTES, routed.bytesReceived(), "received");
    }
}
