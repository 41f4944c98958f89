package weave.tools.cli.capture;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import weave.core.fastdp.VxlanLayout;
import weave.kernel.link.Link;
import weave.kernel.vxlan.VxlanDatapath;
import weave.tools.host.OdpNames;
import weave.tools.host.OwnLinks;
import weave.tools.host.WeaveBridge;

/** What a frame at an interface of the host means. */
enum Entrance {
    /** It has nothing to do with the switch, or is on its way out. */
    NONE(false, false),
    /** A container, or whatever else somebody has plugged in, sends it. */
    PORT(true, false),
    /** This host sends it. */
    HOST(false, true),
    /** It comes from another host. */
    OTHER_HOSTS(true, false),
    /**
     * The kernel does not know whom a frame from another host is for, and hands it to the daemon.
     * It comes again by the TAP, if at all, so the first time does not count.
     */
    UPCALL(false, true);

    private static final String BRIDGE = "bridge";

    /** Whether frames count that the interface receives. */
    final boolean isReceived;

    /** Whether frames count that it sends. */
    final boolean isSent;

    Entrance(boolean isReceived, boolean isSent) {
        this.isReceived = isReceived;
        this.isSent = isSent;
    }

    /** Whether a frame at such an interface has come there as it means. */
    boolean counts(Frame frame) {
        return frame.isSent() ? isSent : isReceived;
    }

    /**
     * Looks at all interfaces of the host.
     *
     * @param bridge what containers are on: a bridge, or Open vSwitch's datapath in its place
     * @param port of the mesh
     * @return by their indexes
     */
    static Map<Integer, Entrance> of(List<Link> links, String bridge, int port) {
        Link own =
                links.stream().filter(link -> link.name().equals(bridge)).findFirst().orElse(null);
        Map<Integer, Entrance> entrances = new HashMap<>();
        if (own != null) {
            boolean hasPair = isThere(links, OdpNames.of(bridge).bridgeEnd(), own);
            List<String> tunnels = VxlanDatapath.deviceNames(port + VxlanLayout.PORT_OFFSET);
            for (Link link : links) {
                // Behind the pair is Open vSwitch, whose tunnel would show the same frames.
                boolean isTunnel =
                        tunnels.contains(link.name()) && !(hasPair && link.masterIndex() != 0);
                entrances.put(link.index(), isTunnel ? OTHER_HOSTS : of(link, own));
            }
        }
        return entrances;
    }

    private static boolean isThere(List<Link> links, String name, Link bridge) {
        return links.stream()
                .anyMatch(link -> link.name().equals(name) && link.masterIndex() == bridge.index());
    }

    private static Entrance of(Link link, Link bridge) {
        if (link.index() == bridge.index()) {
            return HOST;
        }
        if (link.name().equals(WeaveBridge.upcallTapName(bridge.name()))) {
            return UPCALL;
        }
        if (link.name().equals(WeaveBridge.tapName(bridge.name()))
                || link.name().equals(OdpNames.of(bridge.name()).bridgeEnd())) {
            return OTHER_HOSTS;
        }
        boolean isPlugged =
                bridge.kind().equals(BRIDGE)
                        ? link.masterIndex() == bridge.index()
                        : link.masterIndex() != 0 && OwnLinks.isPort(link);
        return isPlugged ? PORT : NONE;
    }
}
