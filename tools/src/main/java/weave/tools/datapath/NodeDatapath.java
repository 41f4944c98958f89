package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.fastdp.KernelDatapath;
import weave.core.fastdp.VxlanLayout;
import weave.core.peer.PeerName;
import weave.kernel.attach.ProgramKeeper;
import weave.kernel.endpoint.maps.PathTraffic;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.odp.OdpDatapath;
import weave.kernel.odp.OdpSettings;
import weave.kernel.vxlan.VxlanDatapath;
import weave.kernel.vxlan.device.SleeveBypass;
import weave.kernel.vxlan.device.VxlanConfig;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.host.BridgeType;
import weave.tools.host.InterfaceSettings;
import weave.tools.host.OdpNames;
import weave.tools.host.SwitchPorts;
import weave.tools.host.WeaveBridge;
import weave.tools.host.WeaveDatapath;
import weave.tools.host.monitor.HostMonitor;
import weave.tools.support.HostException;

/**
 * What of the kernel carries frames, and what leads from the bridge to it.
 *
 * @param kernel empty if user space carries all frames
 * @param type how containers are plugged together
 * @param ports how they are plugged in
 * @param bridgePort the port of the bridge behind which all other hosts are
 * @param bypass the path that skips the bridge
 * @param endpoints the programs at the containers' ports
 */
public record NodeDatapath(
        Optional<KernelDatapath> kernel,
        BridgeType type,
        SwitchPorts ports,
        String bridgePort,
        NodeBypass bypass,
        EndpointService endpoints) {
    private static final Logger LOG = System.getLogger("weaved");

    private static final int PORT_MAX = 65_535;

    /**
     * Prepares the best that works, or takes over what a predecessor has left. The bridge is there.
     *
     * @param tap of the engine
     * @param hasUplink whether user space goes past the kernel, which then carries nothing itself
     * @throws HostException if the operator wants what this kernel cannot do
     */
    static NodeDatapath onBridge(
            HostMonitor host, DatapathConfig config, PeerName self, String tap, boolean hasUplink) {
        DatapathSettings.Choice choice =
                hasUplink ? DatapathSettings.Choice.XDP : config.datapath().choice();
        List<String> refusals = new ArrayList<>();
        ProgramKeeper keeper = new ProgramKeeper();
        if (choice == DatapathSettings.Choice.VXLAN) {
            // Its ports would be in the way.
            removeOdp(config);
        }
        if (choice == DatapathSettings.Choice.AUTO || choice == DatapathSettings.Choice.VXLAN) {
            Optional<NodeDatapath> vxlan = vxlan(host, config, self, tap, keeper, refusals);
            if (vxlan.isPresent()) {
                removeOdp(config);
                return chosen(vxlan.get());
            }
        }
        removeVxlan(config);
        if (choice == DatapathSettings.Choice.AUTO || choice == DatapathSettings.Choice.ODP) {
            Optional<KernelDatapath> odp = odp(config, tap, refusals);
            if (odp.isPresent()) {
                String bridgeEnd = OdpNames.of(config.bridge()).bridgeEnd();
                return chosen(
                        bridged(
                                host,
                                config,
                                odp,
                                BridgeType.BRIDGED_FASTDP,
                                bridgeEnd,
                                WatchedBypass.none(config),
                                keeper));
            }
        }
        removeOdp(config);
        String reason = String.join("; ", refusals);
        switch (choice) {
            case XDP ->
                    LOG.log(
                            Level.INFO,
                            "Datapath: user space, with AF_XDP for peers reached through the"
                                    + " uplink");
            case SLEEVE -> LOG.log(Level.INFO, "Datapath: sleeve, as configured");
            case AUTO -> LOG.log(Level.WARNING, "Datapath: sleeve only: " + reason);
            default -> throw new HostException("--datapath: " + reason);
        }
        return bridged(
                host,
                config,
                Optional.empty(),
                BridgeType.BRIDGE,
                tap,
                WatchedBypass.ofUserSpace(host, config, tap, keeper),
                keeper);
    }

    private static NodeDatapath bridged(
            HostMonitor host,
            DatapathConfig config,
            Optional<KernelDatapath> kernel,
            BridgeType type,
            String port,
            NodeBypass bypass,
            ProgramKeeper keeper) {
        return of(host, config, kernel, type, SwitchPorts.ofBridge(), port, bypass, keeper);
    }

    private static NodeDatapath of(
            HostMonitor host,
            DatapathConfig config,
            Optional<KernelDatapath> kernel,
            BridgeType type,
            SwitchPorts ports,
            String port,
            NodeBypass bypass,
            ProgramKeeper keeper) {
        EndpointService endpoints = new EndpointService(host, config, bypass, keeper);
        return new NodeDatapath(kernel, type, endpoints.tracking(ports), port, bypass, endpoints);
    }

    private static NodeDatapath chosen(NodeDatapath datapath) {
        LOG.log(
                Level.INFO,
                "Datapath: "
                        + datapath.kernel.orElseThrow().name()
                        + ", with sleeve as the fallback");
        return datapath;
    }

    /**
     * The same without a bridge: the datapath is there, with the host and maybe containers on it.
     *
     * @throws HostException if the kernel refuses
     */
    static NodeDatapath inPlaceOfBridge(HostMonitor host, DatapathConfig config, String tap) {
        removeVxlan(config);
        // Its tunnels would be in the way.
        removeOdp(config);
        try {
            openTap(tap, config.mtu().getAsInt());
            OdpDatapath odp =
                    new OdpDatapath(
                            new OdpSettings(
                                    config.bridge(),
                                    tap,
                                    Optional.empty(),
                                    config.mtu().getAsInt(),
                                    config.tuning().dscp(),
                                    config.node().isEncrypted()));
            return chosen(
                    of(
                            host,
                            config,
                            Optional.of(odp),
                            BridgeType.FASTDP,
                            portsOf(odp),
                            tap,
                            WatchedBypass.none(config),
                            new ProgramKeeper()));
        } catch (LinuxException refused) {
            throw new HostException("--no-bridged-fastdp: " + refused.getMessage(), refused);
        }
    }

    private static SwitchPorts portsOf(OdpDatapath odp) {
        return new SwitchPorts() {
            @Override
            public void add(Links links, Link port, Link bridge, boolean hairpin, String who) {
                odp.addContainer(port.name());
                links.plugIn(port, who);
            }

            @Override
            public boolean isReady(Link port) {
                return port.hasCarrier();
            }
        };
    }

    private static Optional<NodeDatapath> vxlan(
            HostMonitor host,
            DatapathConfig config,
            PeerName self,
            String tap,
            ProgramKeeper keeper,
            List<String> refusals) {
        if (!isPortAbove(config)) {
            refusals.add("no vxlan: there is no port above " + config.node().port());
            return Optional.empty();
        }
        try {
            VxlanDatapath vxlan =
                    VxlanDatapath.open(
                            new VxlanConfig(
                                    self.value(),
                                    config.bridge(),
                                    tap,
                                    WeaveBridge.upcallTapName(config.bridge()),
                                    config.node().port() + VxlanLayout.PORT_OFFSET,
                                    config.tuning().dscp(),
                                    config.datapath().directRouting(),
                                    config.node().isEncrypted()),
                            keeper);
            return Optional.of(
                    bridged(
                            host,
                            config,
                            Optional.of(vxlan),
                            BridgeType.BRIDGE,
                            tap,
                            WatchedBypass.ofVxlan(host, config, vxlan),
                            keeper));
        } catch (LinuxException refused) {
            refusals.add("no vxlan: " + refused.getMessage());
            return Optional.empty();
        }
    }

    /** Whether there is one for VXLAN. */
    static boolean isPortAbove(DatapathConfig config) {
        return config.node().port() < PORT_MAX;
    }

    private static Optional<KernelDatapath> odp(
            DatapathConfig config, String tap, List<String> refusals) {
        String reason = reasonAgainstOdp(config);
        if (!reason.isEmpty()) {
            refusals.add(reason);
            return Optional.empty();
        }
        try {
            OdpNames names = OdpNames.of(config.bridge());
            connect(names, tap, config.mtu().getAsInt());
            return Optional.of(
                    new OdpDatapath(
                            new OdpSettings(
                                    config.datapath().odpName(),
                                    tap,
                                    Optional.of(names.datapathEnd()),
                                    config.mtu().getAsInt(),
                                    config.tuning().dscp(),
                                    config.node().isEncrypted())));
        } catch (LinuxException refused) {
            refusals.add("no odp: " + refused.getMessage());
            return Optional.empty();
        }
    }

    /** Why Open vSwitch cannot be used here; empty if it can. */
    static String reasonAgainstOdp(DatapathConfig config) {
        if (!isPortAbove(config)) {
            return "no odp: there is no port above " + config.node().port();
        }
        return OdpDatapath.isSupported() ? "" : "no odp: the kernel has no Open vSwitch";
    }

    /** The pair between bridge and datapath; the TAP is on the datapath, and not on the bridge. */
    private static void connect(OdpNames names, String tap, int mtu) {
        try (Links links = new Links()) {
            names.connect(links, mtu);
            openTap(tap, mtu);
        }
    }

    /** Makes it ready to be a port of a datapath, and of nothing else. */
    private static void openTap(String tap, int mtu) {
        try (Links links = new Links()) {
            Link port =
                    links.byName(tap)
                            .orElseThrow(() -> new LinuxException("find " + tap, Errno.ENODEV));
            if (port.masterIndex() != 0) {
                links.clearMaster(port);
            }
            InterfaceSettings.ofPort(tap);
            links.setMtu(port, mtu);
            links.setUp(port);
        }
    }

    /** Which way frames go, and why, as status shows it; nothing where there is no choice. */
    public Map<String, String> ways() {
        if (!type.isBridged()) {
            return Map.of(NodeBypass.CONTAINERS, "on the datapath, without a bridge");
        }
        Map<String, String> ways = new LinkedHashMap<>(bypass.paths());
        if (!ways.isEmpty()) {
            shares(endpoints.traffic()).ifPresent(text -> ways.put("Traffic", text));
            endpoints.tableStatus().ifPresent(text -> ways.put("Table", text));
        }
        return ways;
    }

    private static Optional<String> shares(PathTraffic traffic) {
        double total = (double) traffic.directBytes() + traffic.bridgedBytes();
        if (total == 0) {
            return Optional.empty();
        }
        long direct = Math.round(100 * (traffic.directBytes() / total));
        return Optional.of(
                direct + "% of received bytes past the bridge, " + (100 - direct) + "% over it");
    }

    /** What nobody tells any more would go on as it was. */
    private static void removeVxlan(DatapathConfig config) {
        try {
            VxlanDatapath.remove(config.bridge());
        } catch (LinuxException refused) {
            LOG.log(
                    Level.DEBUG,
                    "cannot check for an existing VXLAN datapath: " + refused.getMessage());
        }
    }

    private static void removeOdp(DatapathConfig config) {
        try {
            takeOdpAway(config);
        } catch (LinuxException refused) {
            LOG.log(
                    Level.DEBUG,
                    "cannot check for an existing Open vSwitch datapath: " + refused.getMessage());
        }
    }

    /**
     * Stops the kernel from forwarding by the last run's entries.
     *
     * @throws HostException if the kernel refuses
     */
    public static void silence(DatapathConfig config) {
        try {
            VxlanDatapath.remove(config.bridge());
            takeOdpAway(config);
            if (WeaveDatapath.isThere(config.bridge())) {
                OdpDatapath.removeTunnels(config.bridge());
            }
        } catch (LinuxException refused) {
            throw new HostException(
                    "cannot remove the fast datapath of the last run: " + refused.getMessage(),
                    refused);
        }
    }

    /**
     * Takes away everything that any run has put into the kernel, but for what containers are on.
     *
     * @throws LinuxException if the kernel refuses
     */
    public static void remove(DatapathConfig config) {
        SleeveBypass.remove(config.bridge());
        VxlanDatapath.remove(config.bridge());
        takeOdpAway(config);
    }

    private static void takeOdpAway(DatapathConfig config) {
        String name = config.datapath().odpName();
        try (Links links = new Links()) {
            // To ask the kernel would load its module where nobody needs it.
            if (links.byName(name).isPresent() && OdpDatapath.isSupported()) {
                OdpDatapath.remove(name);
            }
            links.byName(OdpNames.of(config.bridge()).bridgeEnd()).ifPresent(links::delete);
        }
    }
}
