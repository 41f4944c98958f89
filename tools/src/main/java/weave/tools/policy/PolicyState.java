package weave.tools.policy;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Policies;
import weave.core.policy.Workload;

/**
 * The policies enforced on this host.
 *
 * @param localByPort this host's containers, by port index
 * @param workloads all known workloads, local ones first
 * @param containers this host's containers, each with the policies that select it
 * @param unknown containers that have a local port but are not identified yet
 * @param trouble why the enforced state differs from the desired one; empty if it does not
 * @param applyNanos how long compiling and writing the policies took
 */
public record PolicyState(
        Policies policies,
        Map<Integer, Workload> localByPort,
        Collection<Workload> workloads,
        List<PolicyReport.Container> containers,
        List<LocalEndpoint> unknown,
        Optional<String> trouble,
        long applyNanos) {
    static final PolicyState NONE =
            new PolicyState(
                    Policies.NONE, Map.of(), List.of(), List.of(), List.of(), Optional.empty(), 0);

    /** The owner of each address; the first workload wins if several have it. */
    Map<AddressPrefix, Workload> byAddress() {
        Map<AddressPrefix, Workload> all = new HashMap<>();
        workloads.forEach(one -> one.addresses().forEach(its -> all.putIfAbsent(its, one)));
        return all;
    }

    PolicyState withTrouble(String message) {
        return new PolicyState(
                policies,
                localByPort,
                workloads,
                containers,
                unknown,
                Optional.of(message),
                applyNanos);
    }
}
