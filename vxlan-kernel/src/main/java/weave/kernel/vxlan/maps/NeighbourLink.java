package weave.kernel.vxlan.maps;

import java.io.IOException;
import java.util.Optional;
import weave.core.fastdp.DirectStatus;
import weave.kernel.link.Link;
import weave.kernel.netfilter.BridgeNetfilter;
import weave.kernel.uplink.UplinkPath;

/**
 * The link on which this host can route directly to a neighbour.
 *
 * @param mac this host's on that link; 0 if there is an obstacle
 * @param obstacle why there is no such link; empty if there is one
 */
public record NeighbourLink(int index, long mac, int remoteIp, Optional<DirectStatus> obstacle) {
    public static final NeighbourLink NO_ROUTE = none("no Ethernet route leads to the peer");

    public static NeighbourLink none(String reason) {
        return none(DirectStatus.unavailable(reason));
    }

    public static NeighbourLink none(DirectStatus obstacle) {
        return new NeighbourLink(0, 0, 0, Optional.of(obstacle));
    }

    /** The link of the kernel's route to the neighbour, if that allows direct routing. */
    public static NeighbourLink of(UplinkPath path, int remoteIp) {
        Link link = path.link();
        if (path.gateway().isPresent()) {
            return none("the peer is on another subnet");
        }
        if (isFilteredBridge(link)) {
            return none(link.name() + " is a bridge with bridge-nf-call-iptables on");
        }
        return new NeighbourLink(link.index(), link.mac(), remoteIp, Optional.empty());
    }

    /** There, conntrack and NAT would process received packets before the BPF program does. */
    private static boolean isFilteredBridge(Link link) {
        try {
            return link.kind().equals("bridge") && BridgeNetfilter.of(link.name()).iptables();
        } catch (IOException unreadable) {
            return true;
        }
    }

    public boolean isUsable() {
        return obstacle.isEmpty();
    }
}
