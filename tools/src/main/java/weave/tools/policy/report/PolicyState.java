package weave.tools.policy.report;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.policy.Network;
import weave.core.policy.Policies;
import weave.core.policy.PolicyCompiler;
import weave.core.policy.PolicyTables;
import weave.core.policy.PolicyTables.Sides;
import weave.core.policy.Workload;
import weave.tools.policy.source.LocalEndpoint;

/**
 * The policies enforced on this host.
 *
 * @param localByPort this host's containers, by port index
 * @param workloads all known workloads, local ones first
 * @param containers this host's containers, each with the policies that select it
 * @param unknown containers that have a local port but are not identified yet
 * @param trouble why the enforced state differs from the desired one; empty if it does not
 * @param applyNanos how long compiling and writing the policies took; 0 before the first time
 */
public record PolicyState(
        Policies policies,
        Map<Integer, Workload> localByPort,
        Collection<Workload> workloads,
        List<PolicyReport.Container> containers,
        List<LocalEndpoint> unknown,
        Optional<String> trouble,
        long applyNanos,
        Enforced enforced,
        PolicyAudit audit) {
    public static final PolicyState NONE =
            new PolicyState(
                    Policies.NONE, Map.of(), List.of(), List.of(), List.of(), Optional.empty(), 0);

    /**
     * What the kernel has, and the addresses that it was compiled for.
     *
     * @param subjects the sides of each port, by its index
     * @param keepsClientAddresses whether the host forwards to its containers without masquerading
     */
    public record Enforced(
            Network network,
            PolicyTables tables,
            Map<Integer, Sides> subjects,
            boolean keepsClientAddresses) {
        private static Enforced of(
                Policies policies, Map<Integer, Workload> local, Collection<Workload> workloads) {
            Network network = new Network(workloads, List.of(), List.of(), false);
            PolicyTables tables = PolicyCompiler.compile(policies, local.values(), network);
            Map<Integer, Sides> subjects = new HashMap<>();
            local.forEach((port, one) -> subjects.put(port, tables.containers().get(one)));
            return new Enforced(network, tables, subjects, false);
        }
    }

    /** Without audited policies. */
    public PolicyState(
            Policies policies,
            Map<Integer, Workload> localByPort,
            Collection<Workload> workloads,
            List<PolicyReport.Container> containers,
            List<LocalEndpoint> unknown,
            Optional<String> trouble,
            long applyNanos,
            Enforced enforced) {
        this(
                policies,
                localByPort,
                workloads,
                containers,
                unknown,
                trouble,
                applyNanos,
                enforced,
                PolicyAudit.none(policies));
    }

    /** Whether ports may read DNS answers. */
    public boolean readsNames() {
        return policies.hasDomainNames() || !audit.isEmpty();
    }

    /** The state in which the audited policies are enforced too. It compiles all policies. */
    PolicyState withAuditEnforced() {
        PolicyTables tables =
                PolicyCompiler.compile(
                        audit.ifEnforced(), localByPort.values(), enforced.network());
        Map<Integer, Sides> subjects = new HashMap<>(enforced.subjects());
        localByPort.forEach((port, one) -> subjects.put(port, tables.containers().get(one)));
        return new PolicyState(
                audit.ifEnforced(),
                localByPort,
                workloads,
                containers,
                unknown,
                trouble,
                applyNanos,
                new Enforced(enforced.network(), tables, subjects, enforced.keepsClientAddresses()),
                audit);
    }

    /** Compiles the tables, without nodes and services. */
    public PolicyState(
            Policies policies,
            Map<Integer, Workload> localByPort,
            Collection<Workload> workloads,
            List<PolicyReport.Container> containers,
            List<LocalEndpoint> unknown,
            Optional<String> trouble,
            long applyNanos) {
        this(
                policies,
                localByPort,
                workloads,
                containers,
                unknown,
                trouble,
                applyNanos,
                Enforced.of(policies, localByPort, workloads));
    }

    public PolicyState withTrouble(String message) {
        return new PolicyState(
                policies,
                localByPort,
                workloads,
                containers,
                unknown,
                Optional.of(message),
                applyNanos,
                enforced,
                audit);
    }
}
