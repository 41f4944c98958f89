package weave.core.policy;

import java.util.List;
import java.util.Optional;

/**
 * The other end of a connection.
 *
 * @param address the one that is used, or a range that all policies treat alike
 * @param workload the owner of the address; empty for hosts and unknown addresses
 * @param nodeAddresses if the address is a node's bridge address, the addresses of that node
 */
public record Remote(
        AddressPrefix address, Optional<Workload> workload, List<AddressPrefix> nodeAddresses) {
    /** An address that is not a bridge address. */
    public Remote(AddressPrefix address, Optional<Workload> workload) {
        this(address, workload, List.of());
    }

    /** Its ports that have a name. */
    List<Workload.NamedPort> ports() {
        return workload.map(Workload::ports).orElse(List.of());
    }
}
