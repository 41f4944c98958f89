package weave.tools.observe.trace;

import java.net.InetAddress;
import java.util.Optional;
import java.util.OptionalLong;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Neighbours;
import weave.linux.LinuxException;

/** The bridge's ARP and neighbour cache: the addresses that this host itself has contacted. */
final class BridgeNeighbours {
    private BridgeNeighbours() {}

    /** The MAC address for an IP address; empty if it is not cached or the lookup fails. */
    static OptionalLong macOf(String bridge, InetAddress address) {
        try (Links links = new Links();
                Neighbours neighbours = new Neighbours()) {
            Optional<Link> link = links.byName(bridge);
            return link.isEmpty() ? OptionalLong.empty() : neighbours.macOf(link.get(), address);
        } catch (LinuxException refused) {
            return OptionalLong.empty();
        }
    }
}
