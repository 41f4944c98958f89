package weave.core.policy;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The other end of a connection.
 *
 * @param address the one that is used, or a range that all policies treat alike
 * @param workload the owner of the address; empty for hosts and unknown addresses
 * @param nodeAddresses if the address is a node's bridge address, the addresses of that node
 * @param nodeLabels if the address is a node's address or bridge address, that node's labels
 * @param isUnknownPod whether it is an overlay address without a known owner
 * @param domainNames the normalised names under which the container has resolved the address
 */
public record Remote(
        AddressPrefix address,
        Optional<Workload> workload,
        List<AddressPrefix> nodeAddresses,
        Optional<Map<String, String>> nodeLabels,
        boolean isUnknownPod,
        List<String> domainNames) {
    /** An address that no selector of nodes and no domain name matches. */
    public Remote(
            AddressPrefix address, Optional<Workload> workload, List<AddressPrefix> nodeAddresses) {
        this(address, workload, nodeAddresses, Optional.empty(), false, List.of());
    }

    /** An address that is not a bridge address. */
    public Remote(AddressPrefix address, Optional<Workload> workload) {
        this(address, workload, List.of());
    }

    /** The same with domain names; see {@link Network#isLearnable}. */
    public Remote named(List<String> names) {
        return new Remote(address, workload, nodeAddresses, nodeLabels, isUnknownPod, names);
    }

    /** Its ports that have a name. */
    List<Workload.NamedPort> ports() {
        return workload.map(Workload::ports).orElse(List.of());
    }
}
