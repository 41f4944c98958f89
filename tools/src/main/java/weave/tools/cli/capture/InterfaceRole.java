package weave.tools.cli.capture;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import weave.core.fastdp.VxlanLayout;
import weave.kernel.link.Link;
import weave.kernel.vxlan.device.VxlanNames;
import weave.tools.host.OdpNames;
import weave.tools.host.OwnLinks;
import weave.tools.host.WeaveBridge;

/** The role of a host interface, which determines the direction in which it is captured. */
enum InterfaceRole {
    /** Unrelated to the switch, or shows only frames that are leaving it. */
    NONE(false, false),
    /** A port of the switch: receives the frames of a container or another attached device. */
    PORT(true, false),
    /** The bridge itself: sends this host's frames. */
    HOST(false, true),
    /** A tunnel or TAP: receives frames from other hosts. */
    OTHER_HOSTS(true, false),
    /**
     * Passes a frame from another host to the daemon when the kernel does not know its destination.
     * If delivered, the frame re-enters through the TAP, so its first appearance is discarded.
     */
    UPCALL(false, true);

    private static final String BRIDGE = "bridge";

    /** Whether frames that the interface receives are captured. */
    final boolean isReceived;

    /** Whether frames that the interface sends are captured. */
    final boolean isSent;

    InterfaceRole(boolean isReceived, boolean isSent) {
        this.isReceived = isReceived;
        this.isSent = isSent;
    }

    /** Whether the frame's direction is captured for this role. */
    boolean captures(CapturedFrame frame) {
        return frame.isSent() ? isSent : isReceived;
    }

    /**
     * Classifies all interfaces of the host.
     *
     * @param bridge the name of the bridge, or of the Open vSwitch datapath that replaces it
     * @param port the mesh port
     * @return the roles by interface index
     */
    static Map<Integer, InterfaceRole> of(List<Link> links, String bridge, int port) {
        Link own =
                links.stream().filter(link -> link.name().equals(bridge)).findFirst().orElse(null);
        Map<Integer, InterfaceRole> roles = new HashMap<>();
        if (own != null) {
            boolean hasPair = isBridgePort(links, OdpNames.of(bridge).bridgeEnd(), own);
            List<String> tunnels = VxlanNames.devices(port + VxlanLayout.PORT_OFFSET);
            for (Link link : links) {
                // The veth pair leads to Open vSwitch, whose tunnel would show the same frames.
                boolean isTunnel =
                        tunnels.contains(link.name()) && !(hasPair && link.masterIndex() != 0);
                roles.put(link.index(), isTunnel ? OTHER_HOSTS : of(link, own));
            }
        }
        return roles;
    }

    private static boolean isBridgePort(List<Link> links, String name, Link bridge) {
        return links.stream()
                .anyMatch(link -> link.name().equals(name) && link.masterIndex() == bridge.index());
    }

    private static InterfaceRole of(Link link, Link bridge) {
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
        boolean isPort =
                bridge.kind().equals(BRIDGE)
                        ? link.masterIndex() == bridge.index()
                        : link.masterIndex() != 0 && OwnLinks.isPort(link);
        return isPort ? PORT : NONE;
    }
}
