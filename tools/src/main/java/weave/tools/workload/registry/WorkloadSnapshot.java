package weave.tools.workload.registry;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;

/**
 * All workloads at one moment. Immutable; no method blocks. Local workloads are indexed at once.
 * Those of the whole mesh, which may be many, are merged by the first reader.
 */
public final class WorkloadSnapshot {
    static final WorkloadSnapshot EMPTY =
            new WorkloadSnapshot(new TreeMap<>(), List::of, List.of(), List.of());

    private final SortedMap<String, Workload> local;
    private final Map<InetAddress, Workload> localByAddress = new HashMap<>();
    private final Supplier<List<Workload>> gossiped;
    private final List<Workload> retained;
    private final Collection<weave.core.policy.Workload> pods;
    private final Supplier<List<Workload>> all = new Lazy<>(this::merge);
    private final Supplier<Map<InetAddress, Workload>> byAddress = new Lazy<>(() -> index(all()));

    private WorkloadSnapshot(
            SortedMap<String, Workload> local,
            Supplier<List<Workload>> gossiped,
            List<Workload> retained,
            Collection<weave.core.policy.Workload> pods) {
        this.local = local;
        this.gossiped = gossiped;
        this.retained = retained;
        this.pods = pods;
        for (Workload one : local.values()) {
            one.otherAddresses().forEach(address -> localByAddress.putIfAbsent(address, one));
            one.addresses().forEach(cidr -> localByAddress.put(cidr.address(), one));
        }
    }

    WorkloadSnapshot withLocal(Workload workload) {
        SortedMap<String, Workload> changed = new TreeMap<>(local);
        changed.compute(workload.id(), (_, _) -> workload.interfaces().isEmpty() ? null : workload);
        return new WorkloadSnapshot(changed, gossiped, retained, pods);
    }

    WorkloadSnapshot withGossiped(Supplier<List<Workload>> announced) {
        return new WorkloadSnapshot(local, new Lazy<>(announced), retained, pods);
    }

    WorkloadSnapshot withPods(Collection<weave.core.policy.Workload> ofCluster) {
        return new WorkloadSnapshot(local, gossiped, retained, ofCluster);
    }

    WorkloadSnapshot withRetained(List<Workload> unannounced) {
        return new WorkloadSnapshot(local, gossiped, List.copyOf(unannounced), pods);
    }

    /** The workloads of this host, by id, without the API server's data. */
    public List<Workload> local() {
        return List.copyOf(local.values());
    }

    public Optional<Workload> local(String id) {
        return Optional.ofNullable(local.get(id));
    }

    public List<Interface> localInterfaces() {
        return local.values().stream().flatMap(one -> one.interfaces().stream()).toList();
    }

    /** The local workloads that share a port. */
    public List<Workload> localAt(int port) {
        return local.values().stream()
                .filter(one -> one.interfaces().stream().anyMatch(own -> own.port() == port))
                .toList();
    }

    /** Whether a workload of any host has this MAC. */
    boolean hasMac(long mac) {
        return Stream.concat(local.values().stream(), gossiped().stream())
                .flatMap(one -> one.interfaces().stream())
                .anyMatch(own -> own.mac() == mac);
    }

    /** The local workload with this address, on the weave network or any other. */
    public Optional<Workload> localByAddress(InetAddress address) {
        return Optional.ofNullable(localByAddress.get(address));
    }

    /** The workloads of other hosts as they announce them: pods have no labels. */
    public List<Workload> gossiped() {
        return gossiped.get();
    }

    /**
     * With network policy, the workloads that other hosts announced earlier, also to the previous
     * daemon, and that may still exist. Any other claim to one of their addresses is stronger.
     */
    public List<Workload> retained() {
        return retained;
    }

    /** The workloads of all hosts, local ones first, with the API server's data. */
    public List<Workload> all() {
        return all.get();
    }

    /** The workload of any host with this address on the weave network; a local one first. */
    public Optional<Workload> byAddress(InetAddress address) {
        return Optional.ofNullable(byAddress.get().get(address));
    }

    /**
     * Lists each pod once. A pod that Weave Net attached is announced without its name, and is
     * recognised by its address. So is any remote pod: another cluster may use the same name.
     */
    private List<Workload> merge() {
        List<Workload> ofCluster = pods.stream().map(WorkloadSnapshot::pod).toList();
        Map<String, Workload> podsByName = new HashMap<>();
        ofCluster.forEach(pod -> podsByName.put(pod.displayName(), pod));
        Map<InetAddress, Workload> podsByAddress = index(ofCluster);
        List<Workload> merged = new ArrayList<>(local.values());
        merged.addAll(gossiped());
        Set<String> listed = new HashSet<>();
        for (int i = 0; i < merged.size(); i++) {
            Workload one = merged.get(i);
            Optional<Workload> pod =
                    one.isPod() && i < local.size()
                            ? Optional.ofNullable(podsByName.get(one.displayName()))
                            : holder(podsByAddress, one)
                                    .filter(it ->
                                            !one.isPod()
                                                    || it.displayName().equals(one.displayName()));
            if (pod.isPresent()) {
                merged.set(
                        i, one.called(pod.get().namespace(), pod.get().name(), pod.get().labels()));
                listed.add(pod.get().displayName());
            }
        }
        ofCluster.stream().filter(pod -> !listed.contains(pod.displayName())).forEach(merged::add);
        return List.copyOf(merged);
    }

    private static Optional<Workload> holder(Map<InetAddress, Workload> index, Workload one) {
        return one.addresses().stream()
                .flatMap(cidr -> Optional.ofNullable(index.get(cidr.address())).stream())
                .findFirst();
    }

    private static Workload pod(weave.core.policy.Workload pod) {
        List<Cidr> addresses =
                pod.addresses().stream()
                        .map(address -> Cidr.ofOne(Cidr.literal(address.toString())))
                        .toList();
        return new Workload(
                pod.fullName(),
                Optional.empty(),
                pod.namespace(),
                pod.name(),
                pod.labels(),
                List.of(new Interface(Source.KUBERNETES, 0, 0, addresses)),
                Optional.empty());
    }

    private static Map<InetAddress, Workload> index(List<Workload> workloads) {
        Map<InetAddress, Workload> index = new HashMap<>();
        for (Workload one : workloads) {
            one.addresses().forEach(cidr -> index.putIfAbsent(cidr.address(), one));
        }
        return index;
    }

    /** Computed on first use. Concurrent readers compute it twice rather than wait. */
    private static final class Lazy<T> implements Supplier<T> {
        private final Supplier<T> compute;
        private volatile T value;

        Lazy(Supplier<T> compute) {
            this.compute = compute;
        }

        @Override
        public T get() {
            T known = value;
            if (known == null) {
                known = compute.get();
                value = known;
            }
            return known;
        }
    }
}
