package weave.tools.ipam;

import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamConfig;
import weave.gossip.ipam.IpamInit;
import weave.tools.workload.addressing.Ipv6Settings;

/**
 * What the flags say about addresses.
 *
 * @param chosen whether somebody gave the range
 * @param showsCallers whether containers of this host see who calls them from outside
 * @param restrictsRemoval whether an ordinary member needs {@code weave rmpeer --force}
 */
public record IpamSettings(
        Cidr range,
        boolean chosen,
        Cidr defaultSubnet,
        IpamInit init,
        boolean showsCallers,
        boolean restrictsRemoval,
        Ipv6Settings ipv6) {
    public static final String RANGE_DEFAULT = "10.32.0.0/12";

    /** Whether the first quorum depends on the number of direct peers. */
    public boolean derivesQuorum() {
        return init.mode() == IpamInit.Mode.CONSENSUS && init.count() == 0;
    }

    public IpamConfig config(PeerName name, String nickname) {
        return new IpamConfig(name, nickname, range, defaultSubnet, init);
    }
}
