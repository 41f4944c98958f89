package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.Predicate;
import weave.core.peer.PeerName;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.odp.OdpDatapath;
import weave.linux.LinuxException;
import weave.tools.host.BridgeType;
import weave.tools.host.ContainerSwitch;
import weave.tools.host.OdpNames;
import weave.tools.host.WeaveBridge;
import weave.tools.host.WeaveDatapath;
import weave.tools.support.HostException;

/** What containers are plugged into: a bridge, or Open vSwitch's datapath in its place. */
public final class NodeBridge {
    private static final Logger LOG = System.getLogger("weaved");

    private NodeBridge() {}

    /**
     * Makes what the operator wants, or takes over what a predecessor has left of that type.
     *
     * @throws HostException if what is there is of another type, or the kernel cannot do it
     */
    static ContainerSwitch claim(DatapathConfig config, PeerName self) {
        boolean isBridged = config.datapath().bridged() || !isPossible(config);
        existing(config)
                .filter(type -> type.isBridged() != isBridged)
                .ifPresent(type -> {
                    throw new HostException(mismatch(config, type));
                });
        return isBridged
                ? WeaveBridge.claim(config.bridge(), self, config.mtu())
                : WeaveDatapath.claim(config.bridge(), self, config.mtu().getAsInt());
    }

    /** Whether this kernel can do without a bridge; told if not. */
    private static boolean isPossible(DatapathConfig config) {
        String reason = NodeDatapath.reasonAgainstOdp(config);
        if (reason.isEmpty()) {
            return true;
        }
        if (config.datapath().choice() == DatapathSettings.Choice.ODP) {
            throw new HostException("--no-bridged-fastdp: " + reason);
        }
        LOG.log(Level.WARNING, "--no-bridged-fastdp: " + reason + ": using a bridge instead");
        return false;
    }

    /** The type of what is there. */
    private static Optional<BridgeType> existing(DatapathConfig config) {
        try (Links links = new Links()) {
            Optional<Link> present = links.byName(config.bridge());
            if (present.isEmpty()) {
                return Optional.empty();
            }
            if (WeaveDatapath.isThere(config.bridge())) {
                return Optional.of(BridgeType.FASTDP);
            }
            String end = OdpNames.of(config.bridge()).bridgeEnd();
            return Optional.of(
                    links.byName(end).isPresent() ? BridgeType.BRIDGED_FASTDP : BridgeType.BRIDGE);
        } catch (LinuxException refused) {
            throw new HostException(config.bridge() + ": " + refused.getMessage(), refused);
        }
    }

    /** As Weave Net says it, and what can be done. */
    private static String mismatch(DatapathConfig config, BridgeType existing) {
        boolean isSleeve = config.datapath().choice() == DatapathSettings.Choice.SLEEVE;
        BridgeType bridged = isSleeve ? BridgeType.BRIDGE : BridgeType.BRIDGED_FASTDP;
        BridgeType requested = existing.isBridged() ? BridgeType.FASTDP : bridged;
        return ("Existing bridge type \"%s\" is different than requested \"%s\". Please do 'weave"
                        + " reset' and try again, or start %s --no-bridged-fastdp to keep it")
                .formatted(
                        existing.text(),
                        requested.text(),
                        existing.isBridged() ? "without" : "with");
    }

    /**
     * Removes a datapath in a bridge's place, with the host's ends of containers' interfaces.
     *
     * @param isPort selects those
     * @throws LinuxException if the kernel refuses
     */
    public static void removeDatapath(DatapathConfig config, Predicate<Link> isPort) {
        try (Links links = new Links()) {
            if (!WeaveDatapath.isThere(config.bridge())) {
                return;
            }
            int index = links.byName(config.bridge()).map(Link::index).orElse(-1);
            for (Link link : links.all()) {
                if (link.masterIndex() == index && isPort.test(link)) {
                    links.delete(link);
                }
            }
            OdpDatapath.remove(config.bridge());
        }
    }
}
