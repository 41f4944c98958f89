package weave.tools.policy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload;
import weave.gossip.containers.ContainerDirectory;
import weave.gossip.containers.Entry;
import weave.gossip.mesh.ControlLoop;

/**
 * Knows the containers of all hosts, as their daemons tell the mesh. While a daemon starts anew,
 * nobody tells of its containers: so they are believed in for a while after they were last heard
 * of, as long as nobody else has their addresses.
 */
public final class MeshSource implements PolicySource {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final ContainerDirectory directory;
    private final ControlLoop loop;

    /** Who is not told of any more, by the time until which they are believed in. */
    private final Map<Workload, Long> missed = new HashMap<>();

    private Set<Workload> told = Set.of();
    private volatile Snapshot now = Snapshot.EMPTY;

    /**
     * @param loop on which the directory is used
     */
    public MeshSource(ContainerDirectory directory, ControlLoop loop) {
        this.directory = directory;
        this.loop = loop;
    }

    @Override
    public void begin(Runnable changed) {
        loop.execute(() -> {
            directory.onChange(() -> take(changed));
            take(changed);
        });
    }

    private void take(Runnable changed) {
        Set<Workload> all = new HashSet<>();
        Set<AddressPrefix> addresses = new HashSet<>();
        for (Entry entry : directory.all()) {
            Workload workload = workload(entry);
            all.add(workload);
            addresses.addAll(workload.addresses());
        }
        long time = loop.nanoTime();
        boolean isMissed = false;
        for (Workload before : told) {
            if (!all.contains(before)) {
                missed.put(before, time + PATIENCE_NANOS);
                isMissed = true;
            }
        }
        told = all;
        missed.entrySet()
                .removeIf(one ->
                        one.getValue() - time <= 0
                                || one.getKey().addresses().stream().anyMatch(addresses::contains));
        if (isMissed && !missed.isEmpty()) {
            loop.schedule(PATIENCE_NANOS, () -> take(changed));
        }
        List<Workload> known = new ArrayList<>(all);
        known.addAll(missed.keySet());
        now = new Snapshot(List.of(), Map.of(), known);
        changed.run();
    }

    private static Workload workload(Entry entry) {
        return new Workload(
                entry.namespace().isEmpty() ? PolicyControl.DEFAULT_NAMESPACE : entry.namespace(),
                entry.name().isEmpty() ? HostSource.shown(entry.ident()) : entry.name(),
                entry.labels(),
                entry.addresses().stream()
                        .flatMap(address -> AddressPrefix.parse(address).stream())
                        .toList(),
                List.of());
    }

    @Override
    public Snapshot snapshot() {
        return now;
    }

    @Override
    public Optional<String> trouble() {
        return Optional.empty();
    }

    @Override
    public void close() {
        // The directory ends with the mesh.
    }
}
