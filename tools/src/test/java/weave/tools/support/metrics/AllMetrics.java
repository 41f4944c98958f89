package weave.tools.support.metrics;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import weave.core.overlay.OverlayTraffic;
import weave.core.peer.PeerName;
import weave.tools.bigtcp.BigTcpMetrics;
import weave.tools.daemon.ProcessMetrics;
import weave.tools.daemon.findings.FindingMetrics;
import weave.tools.datapath.BypassMetrics;
import weave.tools.datapath.ConnectionTableMetrics;
import weave.tools.datapath.DataplaneMetrics;
import weave.tools.datapath.FastDatapathMetrics;
import weave.tools.datapath.uplink.UplinkMetrics;
import weave.tools.dns.DnsMetrics;
import weave.tools.flows.FlowMetrics;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.ipam.IpamMetrics;
import weave.tools.ipam.RangesMetrics;
import weave.tools.kubernetes.ClusterMetrics;
import weave.tools.kubernetes.service.TranslationMetrics;
import weave.tools.membership.MembershipMetrics;
import weave.tools.mesh.MeshMetrics;
import weave.tools.policy.PolicyMetrics;
import weave.tools.routing.DirectRoutingMetrics;
import weave.tools.workload.ContainerMetrics;

/** Every group of metrics, for its series only: none can collect values. */
public final class AllMetrics {
    public static final List<MetricGroup> GROUPS =
            List.of(
                    new FindingMetrics(List::of),
                    new MeshMetrics(() -> null),
                    new MembershipMetrics(Optional::empty),
                    new DataplaneMetrics(() -> null),
                    new FastDatapathMetrics(() -> null),
                    new DirectRoutingMetrics(List::of, () -> OverlayTraffic.NONE),
                    new BigTcpMetrics(() -> null, () -> 0),
                    new BypassMetrics(() -> null, () -> null),
                    new ConnectionTableMetrics(() -> null),
                    new UplinkMetrics(() -> null),
                    new IpamMetrics(PeerName.NONE, () -> null),
                    new RangesMetrics(() -> 0, () -> 0),
                    flows(),
                    new DnsMetrics(() -> 0, () -> 0, Optional.empty()),
                    new ClusterMetrics(() -> null),
                    new TranslationMetrics(() -> null),
                    new PolicyMetrics(() -> null),
                    new ContainerMetrics(List::of),
                    new ProcessMetrics());

    private AllMetrics() {}

    /** The series in a group's fields, in the order of their declaration. */
    public static List<Series> seriesOf(MetricGroup group) {
        return Stream.of(group.getClass().getDeclaredFields())
                .map(field -> valueOf(field, group))
                .<Object>flatMap(value ->
                        value instanceof Map<?, ?> map ? map.values().stream() : Stream.of(value))
                .filter(Series.class::isInstance)
                .map(Series.class::cast)
                .toList();
    }

    private static Object valueOf(Field field, MetricGroup group) {
        try {
            field.setAccessible(true);
            return field.get(group);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static FlowMetrics flows() {
        FlowMetrics flows = new FlowMetrics();
        flows.add(FlowEnd.OVERFLOW, FlowEnd.OVERFLOW, true, false, FlowCounts.ZERO);
        return flows;
    }
}
