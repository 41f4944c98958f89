package weave.tools.policy;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload;
import weave.gossip.mesh.ControlLoop;
import weave.tools.workload.WorkloadListener;
import weave.tools.workload.WorkloadRegistry;

/**
 * Supplies the workloads of other hosts from the registry. They vanish from it while their daemon
 * restarts, so each is retained for a grace period, unless another workload takes its address.
 */
final class MeshSource implements PolicySource {
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final WorkloadRegistry registry;
    private final ControlLoop loop;
    private final Optional<PolicySource> cluster;

    /** The end of each vanished workload's grace period. */
    private final Map<Workload, Long> vanished = new HashMap<>();

    private Set<Workload> announced = Set.of();
    private volatile List<Workload> workloads = List.of();

    /**
     * @param cluster the source of pods, if there is one. Gossip has pods without their labels, so
     *     this source then omits them
     */
    MeshSource(WorkloadRegistry registry, ControlLoop loop, Optional<PolicySource> cluster) {
        this.registry = registry;
        this.loop = loop;
        this.cluster = cluster;
    }

    @Override
    public void begin(Runnable changed) {
        registry.addListener(
                new WorkloadListener() {
                    @Override
                    public void remoteChanged() {
                        update(changed);
                    }
                });
        loop.execute(() -> update(changed));
    }

    private void update(Runnable changed) {
        Set<Workload> current =
                registry.snapshot().gossiped().stream()
                        .filter(one -> cluster.isEmpty() || !one.isPod())
                        .map(one -> workload(one).asOutsider(cluster.isPresent()))
                        .collect(Collectors.toSet());
        long now = loop.nanoTime();
        List<Workload> gone = announced.stream().filter(one -> !current.contains(one)).toList();
        gone.forEach(one -> vanished.put(one, now + GRACE_NANOS));
        announced = current;
        Set<AddressPrefix> taken = addresses(current.stream());
        vanished.entrySet()
                .removeIf(one ->
                        one.getValue() - now <= 0
                                || !Collections.disjoint(taken, one.getKey().addresses()));
        if (!gone.isEmpty() && !vanished.isEmpty()) {
            loop.schedule(GRACE_NANOS, () -> update(changed));
        }
        workloads = Stream.concat(current.stream(), vanished.keySet().stream()).toList();
        changed.run();
    }

    private static Set<AddressPrefix> addresses(Stream<Workload> holders) {
        return holders.flatMap(one -> one.addresses().stream()).collect(Collectors.toSet());
    }

    private static Workload workload(weave.tools.workload.Workload remote) {
        return new Workload(
                remote.isPod() ? remote.namespace() : PolicyControl.DEFAULT_NAMESPACE,
                HostSource.nameOr(remote.name(), remote.id()),
                remote.labels(),
                LocalEndpoint.prefixes(remote.addresses()),
                List.of());
    }

    @Override
    public boolean isOfOtherHosts() {
        return true;
    }

    @Override
    public Snapshot snapshot() {
        List<Workload> known = workloads;
        if (cluster.isPresent() && !known.isEmpty()) {
            // A pod that Weave Net attached is announced as a plain container.
            Set<AddressPrefix> ofPods = addresses(cluster.get().snapshot().workloads().stream());
            known =
                    known.stream()
                            .filter(one -> Collections.disjoint(ofPods, one.addresses()))
                            .toList();
        }
        return new Snapshot(List.of(), Map.of(), known);
    }
}
