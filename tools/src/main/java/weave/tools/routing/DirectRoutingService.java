package weave.tools.routing;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.fastdp.DirectStatus;
import weave.core.fastdp.KernelDatapath;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.kernel.vxlan.DirectRouting;
import weave.kernel.vxlan.VxlanDatapath;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadListener;
import weave.tools.workload.registry.WorkloadRegistry;

/** Supplies {@link DirectRouting} with the local workloads' addresses, and reports its problems. */
public final class DirectRoutingService implements Service, WorkloadListener {
    public static final String NAME = "routing";

    private final Optional<DirectRouting> routing;
    private final WorkloadRegistry workloads;

    /**
     * @param kernel the datapath that the host has chosen; only VXLAN can route directly
     */
    public DirectRoutingService(Optional<KernelDatapath> kernel, WorkloadRegistry workloads) {
        this.routing =
                kernel.filter(VxlanDatapath.class::isInstance)
                        .map(VxlanDatapath.class::cast)
                        .flatMap(VxlanDatapath::directRouting);
        this.workloads = workloads;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void begin(Scheduler scheduler) {
        workloads.addListener(this);
        routing.ifPresent(own -> own.follow(this::macsByAddress));
    }

    @Override
    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
        routing.ifPresent(DirectRouting::addressesChanged);
    }

    /** If two workloads have one address, the second one's packets use VXLAN. */
    private Map<Integer, Long> macsByAddress() {
        Map<Integer, Long> macs = new HashMap<>();
        for (Workload workload : workloads.snapshot().local()) {
            for (Workload.Interface own : workload.interfaces()) {
                own.addresses().stream()
                        .filter(Cidr::isIpv4)
                        .forEach(cidr -> macs.putIfAbsent((int) cidr.number(), own.mac()));
            }
        }
        return macs;
    }

    @Override
    public List<Finding> findings() {
        if (routing.isEmpty()) {
            return List.of(
                    Finding.warn(
                            Reasons.DIRECT_ROUTING_UNAVAILABLE,
                            "--direct-routing",
                            "direct routing needs the VXLAN datapath, which this host does not use",
                            "set --datapath=vxlan, or remove --direct-routing"));
        }
        List<Map.Entry<Long, DirectStatus>> blocked =
                routing.get().statuses().entrySet().stream()
                        .filter(entry -> entry.getValue().state() == DirectStatus.State.BLOCKED)
                        .toList();
        if (blocked.isEmpty()) {
            return List.of();
        }
        // One finding: a network that filters usually does so between all hosts.
        String peers =
                PeerName.format(blocked.getFirst().getKey())
                        + (blocked.size() == 1 ? "" : " and " + (blocked.size() - 1) + " more");
        return List.of(
                Finding.warn(
                        Reasons.DIRECT_ROUTING_BLOCKED,
                        "--direct-routing",
                        "traffic to "
                                + peers
                                + " uses VXLAN, because "
                                + blocked.getFirst().getValue().reason(),
                        "allow container addresses on the hosts' network, or remove"
                                + " --direct-routing"));
    }

    @Override
    public List<MetricGroup> metrics() {
        return routing.stream()
                .<MetricGroup>map(own ->
                        new DirectRoutingMetrics(() -> own.statuses().values(), own::traffic))
                .toList();
    }
}
