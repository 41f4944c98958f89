package weave.tools.support.metrics;

import java.util.List;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.tools.daemon.ProcessMetrics;
import weave.tools.daemon.findings.FindingMetrics;
import weave.tools.datapath.DataplaneMetrics;
import weave.tools.datapath.FastDatapathMetrics;
import weave.tools.datapath.uplink.UplinkMetrics;
import weave.tools.dns.DnsMetrics;
import weave.tools.ipam.IpamMetrics;
import weave.tools.kubernetes.ClusterMetrics;
import weave.tools.mesh.MeshMetrics;
import weave.tools.policy.PolicyMetrics;
import weave.tools.workload.ContainerMetrics;

/** Every group of metrics, for its series only: none can collect values. */
public final class AllMetrics {
    public static final List<MetricGroup> GROUPS =
            List.of(
                    new FindingMetrics(List::of),
                    new MeshMetrics(() -> null),
                    new DataplaneMetrics(() -> null),
                    new FastDatapathMetrics(() -> null),
                    new UplinkMetrics(() -> null),
                    new IpamMetrics(PeerName.NONE, () -> null),
                    new DnsMetrics(() -> 0, () -> 0, Optional.empty()),
                    new ClusterMetrics(() -> null),
                    new PolicyMetrics(() -> null),
                    new ContainerMetrics(List::of),
                    new ProcessMetrics());

    private AllMetrics() {}
}
