package weave.tools.observe.page;

import java.util.BitSet;
import weave.gossip.mesh.AddressText;
import weave.gossip.topology.Connections;

/**
 * The address families in which the hosts have connections, by the IDs of the {@link HostTable}.
 */
final class HostFamilies {
    private final BitSet onlyIpv4 = new BitSet();
    private final BitSet onlyIpv6 = new BitSet();

    void add(int host, Connections connections) {
        boolean hasIpv4 = false;
        boolean hasIpv6 = false;
        for (int i = 0; i < connections.size(); i++) {
            hasIpv4 |= connections.isIpv4(i);
            hasIpv6 |= !connections.isIpv4(i) && AddressText.isIpv6(connections.address(i));
        }
        onlyIpv4.set(host, hasIpv4 && !hasIpv6);
        onlyIpv6.set(host, hasIpv6 && !hasIpv4);
    }

    /** The hosts that use only the family that this one does not use, as a new set. */
    BitSet disjointFrom(int host) {
        if (onlyIpv4.get(host)) {
            return (BitSet) onlyIpv6.clone();
        }
        return onlyIpv6.get(host) ? (BitSet) onlyIpv4.clone() : new BitSet();
    }
}
