package weave.tools.policy;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Service;
import weave.core.policy.Workload;
import weave.tools.daemon.findings.Finding;

/**
 * Where policies come from, or who they speak of. One that cannot be read at present goes on with
 * what it knew. Any thread may ask.
 */
public interface PolicySource extends AutoCloseable {
    /**
     * What is wished and who is known.
     *
     * @param policies in no order
     * @param namespaces the labels of each
     * @param workloads all that have addresses, wherever they run
     * @param services whose addresses hosts rewrite
     */
    record Snapshot(
            List<NamespacePolicy> policies,
            Map<String, Map<String, String>> namespaces,
            Collection<Workload> workloads,
            Collection<Service> services) {
        /** Without services. */
        public Snapshot(
                List<NamespacePolicy> policies,
                Map<String, Map<String, String>> namespaces,
                Collection<Workload> workloads) {
            this(policies, namespaces, workloads, List.of());
        }

        public static final Snapshot NOTHING = new Snapshot(List.of(), Map.of(), List.of());

        /** What several sources know together. */
        static Snapshot of(List<Snapshot> all) {
            Map<String, Map<String, String>> namespaces = new HashMap<>();
            all.forEach(one -> namespaces.putAll(one.namespaces));
            return new Snapshot(
                    all.stream().flatMap(one -> one.policies.stream()).toList(),
                    namespaces,
                    all.stream().flatMap(one -> one.workloads.stream()).toList(),
                    all.stream().flatMap(one -> one.services.stream()).toList());
        }
    }

    /**
     * Begins to look.
     *
     * @param changed is called after each change, on any thread, and returns at once
     */
    void begin(Runnable changed);

    /**
     * Whether it knows all there is. What is in force stays so until every source does: half of the
     * policies could open what the others close.
     */
    default boolean isReady() {
        return true;
    }

    /** What it knows; never changed afterwards. */
    Snapshot now();

    /**
     * Finds out who has just been plugged in, or is about to be. May wait for seconds.
     *
     * @param tenant as whoever plugs it in describes it
     * @return empty if that is nobody of whom this source knows
     */
    default Optional<Workload> identify(Tenant tenant) {
        return Optional.empty();
    }

    /** What is wrong with it, in one line; empty if nothing is. */
    Optional<String> trouble();

    /** Problems with single policies; returns at once. */
    default List<Finding> findings() {
        return List.of();
    }

    @Override
    void close();
}
