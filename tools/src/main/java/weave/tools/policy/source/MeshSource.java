package weave.tools.policy.source;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;
import weave.core.policy.Workload;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;
import weave.tools.policy.file.PolicyNamespaces;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Threads;
import weave.tools.workload.registry.RemoteHosts;
import weave.tools.workload.registry.WorkloadListener;
import weave.tools.workload.registry.WorkloadRegistry;
import weave.tools.workload.registry.WorkloadSnapshot;

/**
 * Supplies the workloads of other hosts: those that the registry has from gossip, and the {@link
 * RetainedWorkloads}. It saves both, so that the next daemon's first tables have them too.
 */
public final class MeshSource implements PolicySource {
    /** While workloads are retained: how often their peers are checked for a missing daemon. */
    private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(10);

    /** Changes within this time are saved together; a larger directory is saved less often. */
    private static final Duration SAVE_DELAY = Duration.ofMillis(100);

    private static final Duration SAVE_DELAY_PER_WORKLOAD = Duration.ofMillis(1);

    private final WorkloadRegistry registry;
    private final ControlLoop loop;
    private final Optional<PolicySource> cluster;
    private final Supplier<List<Node>> nodes;
    private final SavedWorkloads file;
    private final RemoteHosts peers;
    private final HostGroups groups;

    // Guarded by this.
    private final RetainedWorkloads retention;
    private long version;
    private boolean isSaveScheduled;
    private boolean isClosed;
    private Cancellable review = () -> {};

    private volatile Known known = new Known(List.of(), List.of());

    private record Known(List<Workload> announced, List<Workload> retained) {}

    /**
     * What the source works with besides the registry.
     *
     * @param saved the previous daemon's workloads
     * @param nodes all hosts
     */
    public record Memory(
            SavedWorkloads file,
            List<SavedWorkloads.Entry> saved,
            RemoteHosts peers,
            Supplier<List<Node>> nodes) {}

    /**
     * @param cluster the source of pods, if there is one. Gossip has pods without their labels, so
     *     this source then omits them
     */
    public MeshSource(
            WorkloadRegistry registry,
            ControlLoop loop,
            Optional<PolicySource> cluster,
            HostGroups groups,
            Memory memory) {
        this.groups = groups;
        this.registry = registry;
        this.loop = loop;
        this.cluster = cluster;
        this.nodes = memory.nodes();
        this.file = memory.file();
        this.peers = memory.peers();
        this.retention = new RetainedWorkloads(peers, memory.saved(), loop.nanoTime());
        publish(List.of());
    }

    @Override
    public void begin(Scheduler scheduler, Runnable changed) {
        registry.addListener(
                new WorkloadListener() {
                    @Override
                    public void remoteChanged() {
                        update(changed);
                    }

                    @Override
                    public void localChanged(
                            Optional<weave.tools.workload.registry.Workload> before,
                            Optional<weave.tools.workload.registry.Workload> after) {
                        if (!known.retained.isEmpty()) {
                            loop.execute(() -> update(changed));
                        }
                    }
                });
        loop.execute(() -> {
            peers.onRevocation(() -> update(changed));
            groups.onChange(() -> regroup(changed));
            regroup(changed);
        });
    }

    private void regroup(Runnable changed) {
        update(changed);
        synchronized (this) {
            publish(registry.snapshot().gossiped());
        }
        changed.run();
    }

    private void update(Runnable changed) {
        if (updateRetention(changed)) {
            changed.run();
        }
    }

    private synchronized boolean updateRetention(Runnable changed) {
        if (isClosed) {
            return false;
        }
        WorkloadSnapshot current = registry.snapshot();
        boolean isChanged = retention.update(current, loop.nanoTime());
        if (isChanged) {
            publish(current.gossiped());
        }
        boolean isRetaining = !retention.retained().isEmpty();
        if (isChanged || isRetaining) {
            version++;
        }
        scheduleSave(current.gossiped().size());
        // Without retained workloads, the timer only renews the file's time.
        long delay = retention.nanosToExpiry(loop.nanoTime());
        review.cancel();
        review =
                loop.schedule(
                        isRetaining ? Math.min(delay, REVIEW_INTERVAL.toNanos()) : delay,
                        () -> update(changed));
        return isChanged;
    }

    private void publish(List<weave.tools.workload.registry.Workload> announced) {
        List<weave.tools.workload.registry.Workload> retained = retention.retained();
        registry.setRetained(retained);
        known = new Known(withoutDisputedGroups(workloads(announced)), workloads(retained));
    }

    private List<Workload> workloads(List<weave.tools.workload.registry.Workload> remote) {
        return remote.stream()
                .filter(one -> cluster.isEmpty() || !one.isPod())
                .map(one -> workload(one).asOutsider(cluster.isPresent()))
                .distinct()
                .toList();
    }

    /** An address that hosts of different groups announce may be any of theirs. */
    private static List<Workload> withoutDisputedGroups(List<Workload> all) {
        Map<AddressPrefix, Optional<Set<String>>> agreed = new HashMap<>();
        for (Workload one : all) {
            for (AddressPrefix address : one.addresses()) {
                agreed.merge(
                        address,
                        one.hostGroups(),
                        (first, second) -> first.equals(second) ? first : Optional.empty());
            }
        }
        return all.stream()
                .map(one ->
                        one.addresses().stream().map(agreed::get).allMatch(Optional::isPresent)
                                ? one
                                : one.inGroups(Optional.empty()))
                .toList();
    }

    private void scheduleSave(int count) {
        if (!isSaveScheduled) {
            isSaveScheduled = true;
            loop.schedule(
                    SAVE_DELAY.plus(SAVE_DELAY_PER_WORKLOAD.multipliedBy(count)).toNanos(),
                    () -> Threads.start("weaved-workloads", () -> save(false)));
        }
    }

    /** The lock on the file makes {@link #close} wait for a write that has begun. */
    private void save(boolean isLast) {
        synchronized (file) {
            long saving;
            List<SavedWorkloads.Entry> entries;
            synchronized (this) {
                if (isClosed) {
                    return;
                }
                isClosed = isLast;
                isSaveScheduled = false;
                saving = version;
                entries = retention.entries(loop.nanoTime());
            }
            file.write(saving, entries);
        }
    }

    private Workload workload(weave.tools.workload.registry.Workload remote) {
        return new Workload(
                remote.isPod() ? remote.namespace() : PolicyNamespaces.DEFAULT,
                HostSource.nameOr(remote.name(), remote.id()),
                remote.labels(),
                LocalEndpoint.prefixes(remote.addresses()),
                List.of(),
                false,
                remote.host().flatMap(groups::of));
    }

    @Override
    public Optional<Set<String>> hostGroups() {
        return Optional.of(groups.own());
    }

    @Override
    public boolean isOfOtherHosts() {
        return true;
    }

    @Override
    public Snapshot snapshot() {
        Known now = known;
        List<Workload> all = Stream.concat(now.announced.stream(), undisputed(now)).toList();
        if (cluster.isPresent() && !all.isEmpty()) {
            // A pod that Weave Net attached is announced as a plain container.
            Set<AddressPrefix> ofPods =
                    cluster.get().snapshot().workloads().stream()
                            .flatMap(one -> one.addresses().stream())
                            .collect(Collectors.toSet());
            all =
                    all.stream()
                            .filter(one -> Collections.disjoint(ofPods, one.addresses()))
                            .toList();
        }
        return new Snapshot(List.of(), Map.of(), all);
    }

    /** An attachment applies before the control loop has seen it, and so does a host's address. */
    private Stream<Workload> undisputed(Known now) {
        if (now.retained.isEmpty()) {
            return Stream.empty();
        }
        Set<AddressPrefix> taken = new HashSet<>();
        nodes.get().forEach(node -> taken.addAll(node.bridgeAddresses()));
        registry.snapshot()
                .local()
                .forEach(one -> taken.addAll(LocalEndpoint.prefixes(one.addresses())));
        return now.retained.stream().filter(one -> Collections.disjoint(taken, one.addresses()));
    }

    /** Saves the latest workloads for a successor. */
    @Override
    public void close() {
        save(true);
    }
}
