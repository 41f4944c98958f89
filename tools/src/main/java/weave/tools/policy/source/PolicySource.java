package weave.tools.policy.source;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.policy.AddressPrefix;
import weave.core.policy.AddressRanges;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Network;
import weave.core.policy.Node;
import weave.core.policy.Policies;
import weave.core.policy.Service;
import weave.core.policy.TieredPolicy;
import weave.core.policy.Workload;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.file.AuditedPolicies;
import weave.tools.policy.file.LoadedPolicies;
import weave.tools.support.task.Scheduler;

/**
 * A source of policies, or of the workloads they select. A source that is temporarily unreadable
 * keeps serving its last data. Thread-safe.
 */
public interface PolicySource extends AutoCloseable {
    /**
     * The desired policies and the known workloads.
     *
     * @param policies in no particular order
     * @param namespaces the labels of each namespace
     * @param workloads all workloads that have addresses, on any host
     * @param services the services whose addresses hosts translate
     * @param nodes the hosts of the network, including this one
     * @param tiered the ClusterNetworkPolicies, in no particular order
     * @param audited the policies that are in neither list, because they are not to be enforced
     */
    record Snapshot(
            List<NamespacePolicy> policies,
            Map<String, Map<String, String>> namespaces,
            Collection<Workload> workloads,
            Collection<Service> services,
            List<Node> nodes,
            List<TieredPolicy> tiered,
            AuditedPolicies audited) {
        /** Without audited policies. */
        public Snapshot(
                List<NamespacePolicy> policies,
                Map<String, Map<String, String>> namespaces,
                Collection<Workload> workloads,
                Collection<Service> services,
                List<Node> nodes,
                List<TieredPolicy> tiered) {
            this(policies, namespaces, workloads, services, nodes, tiered, AuditedPolicies.NONE);
        }

        /** Without tiers. */
        public Snapshot(
                List<NamespacePolicy> policies,
                Map<String, Map<String, String>> namespaces,
                Collection<Workload> workloads,
                Collection<Service> services,
                List<Node> nodes) {
            this(policies, namespaces, workloads, services, nodes, List.of());
        }

        /** Without nodes. */
        public Snapshot(
                List<NamespacePolicy> policies,
                Map<String, Map<String, String>> namespaces,
                Collection<Workload> workloads,
                Collection<Service> services) {
            this(policies, namespaces, workloads, services, List.of());
        }

        /** Without services. */
        public Snapshot(
                List<NamespacePolicy> policies,
                Map<String, Map<String, String>> namespaces,
                Collection<Workload> workloads) {
            this(policies, namespaces, workloads, List.of());
        }

        public static final Snapshot EMPTY = new Snapshot(List.of(), Map.of(), List.of());

        /** The policies of a file. */
        public static Snapshot of(LoadedPolicies file) {
            return new Snapshot(
                    file.policies(),
                    Map.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    file.tiered(),
                    file.audited());
        }

        /** Combines the snapshots of several sources. */
        public static Snapshot merge(List<Snapshot> all) {
            Map<String, Map<String, String>> namespaces = new HashMap<>();
            all.forEach(one -> namespaces.putAll(one.namespaces));
            return new Snapshot(
                    all.stream().flatMap(one -> one.policies.stream()).toList(),
                    namespaces,
                    all.stream().flatMap(one -> one.workloads.stream()).toList(),
                    all.stream().flatMap(one -> one.services.stream()).toList(),
                    NodeJoin.of(all.stream().map(Snapshot::nodes).toList()),
                    all.stream().flatMap(one -> one.tiered.stream()).toList(),
                    all.stream()
                            .map(Snapshot::audited)
                            .reduce(AuditedPolicies.NONE, AuditedPolicies::plus));
        }
    }

    /**
     * Starts watching for changes.
     *
     * @param changed called after each change, on any thread; must not block
     */
    void begin(Scheduler scheduler, Runnable changed);

    /**
     * Whether the source has loaded all its data. The enforced policies do not change until every
     * source has: a partial set could allow traffic that the full set blocks.
     */
    default boolean isReady() {
        return true;
    }

    /** The current data, immutable. */
    Snapshot snapshot();

    /**
     * Identifies a container that has just been attached, or is about to be. May block for seconds.
     *
     * @param endpoint the container as reported by the component that attaches it
     * @return empty if this source does not know the container
     */
    default Optional<Workload> identify(LocalEndpoint endpoint) {
        return Optional.empty();
    }

    /** Whether its workloads are all remote, even if one has the name of a local workload. */
    default boolean isOfOtherHosts() {
        return false;
    }

    /** This host's settings, if the source describes this host. */
    default Optional<HostBehaviour> hostBehaviour() {
        return Optional.empty();
    }

    /** This host's groups, if the source knows them. The first source that does counts. */
    default Optional<Set<String>> hostGroups() {
        return Optional.empty();
    }

    /** Why no container may be attached now, in one line; empty if one may. Does not block. */
    default Optional<String> attachObstacle() {
        return Optional.empty();
    }

    /** The address families for which {@link weave.core.policy.Network#isFinalAtBridge} holds. */
    default Set<AddressPrefix> finalAtBridge() {
        return Set.of();
    }

    /** The address ranges of the network that this source knows. */
    default AddressRanges ranges() {
        return AddressRanges.NONE;
    }

    /** The DNS servers that this source trusts; asked only while ports read DNS answers. */
    default Optional<TrustedResolvers> resolvers(Network network) {
        return Optional.empty();
    }

    /** The hosts that would enforce an audited policy. Does not block. */
    default List<String> hostsWithoutAudit() {
        return List.of();
    }

    /** Called with the enforced and audited policies of each update; must not block. */
    default void applied(Policies policies) {}

    /** The source's current error in one line; empty if there is none. */
    default Optional<String> trouble() {
        return Optional.empty();
    }

    /** Problems with individual policies; does not block. */
    default List<Finding> findings() {
        return List.of();
    }

    @Override
    default void close() {}
}
