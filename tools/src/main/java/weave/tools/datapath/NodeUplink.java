package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import weave.core.dataplane.Dataplane;
import weave.core.overlay.Overlay;
import weave.gossip.mesh.ControlLoop;
import weave.tools.daemon.Service;
import weave.tools.daemon.Services;
import weave.tools.daemon.report.ServiceReport;
import weave.tools.datapath.uplink.HostUplink;
import weave.tools.datapath.uplink.UplinkDevice;
import weave.tools.datapath.uplink.UplinkReport;
import weave.tools.datapath.uplink.UplinkSettings;
import weave.tools.support.HostException;
import weave.xdp.port.UplinkShare;

/**
 * Whether this node has an uplink.
 *
 * @param uplink empty if all datagrams go by the kernel's sockets
 * @param reason why there is none although one was asked for; empty if that is not so
 */
public record NodeUplink(Optional<HostUplink> uplink, String reason) {
    private static final Logger LOG = System.getLogger("weaved");

    /**
     * Opens it where it is wanted, or where {@code auto} finds that it wins: that is on a network
     * card which shares memory with us. Virtual devices are not even tried: what they gain by
     * super-frames in the kernel is more than what they could gain here.
     *
     * @throws HostException if the operator wants what this host cannot do
     */
    static NodeUplink open(DatapathConfig config) {
        if (config.datapath().uplink().isEmpty()) {
            return none("");
        }
        UplinkSettings settings = config.datapath().uplink().get();
        boolean isAuto = config.datapath().choice() == DatapathSettings.Choice.AUTO;
        UplinkDevice device = UplinkDevice.find(settings.device(), config.bridge());
        String obstacle = device.obstacle(settings);
        if (!obstacle.isEmpty()) {
            if (settings.isModeForced() && !isAuto) {
                throw new HostException(
                        "AF_XDP on "
                                + device.name()
                                + ": "
                                + obstacle
                                + "; remove --xdp-mode to fall back to UDP sockets");
            }
            return none(obstacle);
        }
        if (isAuto && !device.isCard()) {
            return none(device.name() + " is not a PCI NIC");
        }
        try {
            return new NodeUplink(
                    Optional.of(
                            HostUplink.open(
                                    device,
                                    settings,
                                    config.node().host(),
                                    config.node().port(),
                                    isForVxlan(config),
                                    config.tuning())),
                    "");
        } catch (HostException refused) {
            if (!isAuto) {
                throw refused;
            }
            return none(refused.getMessage());
        }
    }

    private static NodeUplink none(String reason) {
        if (!reason.isEmpty()) {
            LOG.log(Level.WARNING, "Uplink: not used: " + reason);
        }
        return new NodeUplink(Optional.empty(), reason);
    }

    /** Has status and {@code weave check} show what is wrong with it. */
    public void addTo(Services services, DatapathConfig config) {
        if (uplink.isPresent()) {
            watch(services, "uplink", uplink.get()::trouble);
            watch(services, ServiceReport.UPLINK_LOSS, uplink.get()::loss);
        } else if (config.datapath().choice() != DatapathSettings.Choice.AUTO
                && !reason.isEmpty()) {
            watch(services, "uplink", () -> Optional.of("not used: " + reason));
        }
    }

    private static void watch(Services services, String name, Supplier<Optional<String>> source) {
        services.add(name, () -> Optional.of(new TroubleSource(name, source)));
    }

    private record TroubleSource(String name, Supplier<Optional<String>> source)
            implements Service {
        @Override
        public Optional<String> trouble() {
            return source.get();
        }
    }

    /** Sleeve, which learns of next hops where there is an uplink. */
    public Overlay followed(Overlay sleeve, Dataplane dataplane, ControlLoop control) {
        return uplink.map(up -> up.follow(sleeve, dataplane, control)).orElse(sleeve);
    }

    /** Logs with whom frames go in VXLAN. */
    public void logVxlan(DatapathConfig config, boolean isEncrypted) {
        if (uplink.isPresent()) {
            LOG.log(Level.INFO, "Uplink: fastdp: " + vxlan(config, isEncrypted));
        }
    }

    /** With whom frames go in VXLAN. */
    private static String vxlan(DatapathConfig config, boolean isEncrypted) {
        if (isBesideKernel(config)) {
            return "carried by the kernel; AF_XDP carries sleeve";
        }
        if (!config.datapath().fastdp()) {
            return "off, as configured";
        }
        if (!NodeDatapath.isPortAbove(config)) {
            return "off, there is no port above " + config.node().port();
        }
        if (!isEncrypted) {
            return "used with peers that have a kernel datapath";
        }
        return (hasTrustedSubnets(config) ? "in trusted subnets only" : "off")
                + ": AF_XDP bypasses the kernel's ESP encryption";
    }

    /** What reports tell of it; empty for nothing. On the control thread. */
    public Map<String, Object> report(DatapathConfig config, boolean isEncrypted) {
        return uplink.map(up -> UplinkReport.of(up.status(), vxlan(config, isEncrypted)))
                .orElse(reason.isEmpty() ? Map.of() : UplinkReport.absent(reason));
    }

    /** Whether the host goes without a kernel datapath because of it. */
    boolean replacesKernel(DatapathConfig config) {
        return uplink.isPresent() && !isBesideKernel(config);
    }

    private static boolean isBesideKernel(DatapathConfig config) {
        return config.datapath().choice() == DatapathSettings.Choice.VXLAN;
    }

    /** Whether user space receives VXLAN. */
    public boolean takesVxlan(DatapathConfig config) {
        return uplink.isPresent() && isForVxlan(config);
    }

    private static boolean isForVxlan(DatapathConfig config) {
        return config.datapath().fastdp()
                && !isBesideKernel(config)
                && NodeDatapath.isPortAbove(config)
                && (!config.node().isEncrypted() || hasTrustedSubnets(config));
    }

    /** Whether a daemon that encrypts may have unencrypted neighbours for VXLAN. */
    public static boolean hasTrustedSubnets(DatapathConfig config) {
        return !config.node().trustedSubnets().texts().isEmpty();
    }

    /** For the queues of the dataplane, which are to be as many; empty for any number. */
    public List<UplinkShare> ofQueues() {
        return uplink.map(HostUplink::shares).orElse(List.of());
    }
}
