package weave.tools.policy.source;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.AddressRanges;
import weave.gossip.ipam.Cidr;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.registry.WorkloadSnapshot;

/**
 * Supplies the overlay's address ranges to network policy: the configured ones, and the subnets of
 * local workloads whose addresses were chosen outside them.
 *
 * @param configured the allocation range and the IPv6 prefix
 * @param isInCluster whether pods are Kubernetes pods. Their subnets do not count: the author of
 *     one could otherwise make the rules of all treat any range as part of the overlay
 */
public record RangeSource(
        List<Cidr> configured, Supplier<WorkloadSnapshot> registry, boolean isInCluster)
        implements PolicySource {
    @Override
    public void begin(Scheduler scheduler, Runnable changed) {
        // Local changes reach PolicyControl directly.
    }

    @Override
    public Snapshot snapshot() {
        return Snapshot.EMPTY;
    }

    @Override
    public AddressRanges ranges() {
        Stream<Cidr> chosen =
                registry.get().local().stream()
                        .filter(one -> !(isInCluster && one.isPod()))
                        .flatMap(one -> one.addresses().stream())
                        .filter(one ->
                                configured.stream().noneMatch(Cidr.ofOne(one.address())::isWithin));
        return new AddressRanges(
                Stream.concat(configured.stream(), chosen)
                        .flatMap(one -> AddressPrefix.parse(one.toString()).stream())
                        .distinct()
                        .toList(),
                List.of());
    }
}
