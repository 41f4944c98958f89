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
 * What is in force on this host.
 *
 * @param here the containers of this host, by their ports
 * @param everybody all that are known, those of this host first
 * @param concerned the containers of this host, with the policies about each
 * @param unknown who has a port here and is not known yet
 * @param trouble why it is not as wished; empty if it is
 * @param tookNanos how long it took to bring it into force
 */
public record PolicyState(
        Policies policies,
        Map<Integer, Workload> here,
        Collection<Workload> everybody,
        List<PolicyReport.Container> concerned,
        List<Tenant> unknown,
        Optional<String> trouble,
        long tookNanos) {
    static final PolicyState NONE =
            new PolicyState(
                    Policies.NONE, Map.of(), List.of(), List.of(), List.of(), Optional.empty(), 0);

    /** Who has each address; the first one where several do. */
    Map<AddressPrefix, Workload> byAddress() {
        Map<AddressPrefix, Workload> all = new HashMap<>();
        everybody.forEach(one -> one.addresses().forEach(its -> all.putIfAbsent(its, one)));
        return all;
    }

    PolicyState with(String why) {
        return new PolicyState(
                policies, here, everybody, concerned, unknown, Optional.of(why), tookNanos);
    }
}
