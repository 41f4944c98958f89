package weave.core.policy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A host of the network. Its traffic reaches containers from a bridge address, so an {@code
 * ipBlock} that matches one of its addresses matches its bridge addresses too.
 *
 * @param name the Kubernetes node name, or else the peer's nickname
 * @param addresses by which the cluster or the other peers know it
 * @param bridgeAddresses its addresses on the overlay; empty if it has none or they are unknown
 * @param bridgeMac with its first byte in bits 40 to 47; empty if unknown
 * @param interfaceAddresses for this host, the addresses of its interfaces that containers can
 *     reach; empty for other hosts
 * @param isLocal whether it is this host
 * @param labels by which {@link Peer.Nodes} selects it; empty if no selector may
 */
public record Node(
        String name,
        List<AddressPrefix> addresses,
        List<AddressPrefix> bridgeAddresses,
        OptionalLong bridgeMac,
        List<AddressPrefix> interfaceAddresses,
        boolean isLocal,
        Optional<Map<String, String>> labels) {
    /** A host that no selector matches. */
    public Node(
            String name,
            List<AddressPrefix> addresses,
            List<AddressPrefix> bridgeAddresses,
            OptionalLong bridgeMac,
            List<AddressPrefix> interfaceAddresses,
            boolean isLocal) {
        this(
                name,
                addresses,
                bridgeAddresses,
                bridgeMac,
                interfaceAddresses,
                isLocal,
                Optional.empty());
    }

    /** Whether any of the three lists has this address. */
    public boolean has(AddressPrefix address) {
        return addresses.contains(address)
                || bridgeAddresses.contains(address)
                || interfaceAddresses.contains(address);
    }
}
