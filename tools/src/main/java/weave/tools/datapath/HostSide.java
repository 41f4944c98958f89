package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import weave.core.engine.Limits;
import weave.core.fastdp.KernelDatapath;
import weave.core.fastdp.VxlanLayout;
import weave.core.peer.PeerName;
import weave.core.port.TapPort;
import weave.core.tuning.Tuning;
import weave.gossip.mesh.Transport;
import weave.kernel.link.Links;
import weave.linux.LinuxException;
import weave.tools.daemon.Closer;
import weave.tools.daemon.StartTrouble;
import weave.tools.host.BridgeWatch;
import weave.tools.host.ContainerSwitch;
import weave.tools.host.OwnLinks;
import weave.tools.host.WeaveBridge;
import weave.tools.host.monitor.HostMonitor;
import weave.tools.host.monitor.HostState;
import weave.tools.support.task.Scheduler;

/**
 * What a node has on its host: the TAP from which frames come, what containers are plugged into,
 * and what of the kernel or the network card carries frames.
 *
 * @param tapName the name of the TAP
 * @param tap one port for each queue
 * @param tuning as the operator has it, with no more queues than the uplink can serve
 * @param state the monitor, except in a rehearsal
 * @param datapath empty in a rehearsal, which leaves the host alone
 * @param watch looks after the bridge and what is on it; empty in a rehearsal
 * @param confinement empty if containers may reach the mesh's ports
 * @param hasAdoptedBridge whether the bridge existed before this start
 */
public record HostSide(
        String tapName,
        List<TapPort> tap,
        Tuning tuning,
        NodeUplink uplink,
        HostState state,
        Optional<NodeDatapath> datapath,
        Optional<BridgeWatch> watch,
        Optional<ConfinementService> confinement,
        boolean hasAdoptedBridge) {
    private static final Logger LOG = System.getLogger("weaved");

    /**
     * Opens the TAP. It comes first: if another daemon has it, that one's bridge is left alone.
     *
     * @param inherited the queues of a predecessor with the same tuning; empty to create the TAP
     */
    public static Tap openTap(DatapathConfig config, List<Integer> inherited) {
        return new Tap(WeaveBridge.tapName(config.bridge()), config.tuning(), inherited);
    }

    /**
     * Opens the rest.
     *
     * @param tap opened by {@link #openTap}
     * @param closer is given all that has to be closed
     * @param onLost told, in a line, of what cannot be restored while the daemon runs
     * @throws weave.tools.support.HostException if the host is not as needed
     */
    public static HostSide open(
            Scheduler scheduler,
            DatapathConfig config,
            PeerName self,
            Tap tap,
            Closer closer,
            Consumer<String> onLost) {
        String tapName = WeaveBridge.tapName(config.bridge());
        Tuning tuning = config.tuning();
        NodeUplink uplink = NodeUplink.open(config);
        uplink.uplink().ifPresent(closer::add);
        int served = uplink.ofQueues().size();
        if (served > 0 && served < tap.queues.size()) {
            // Each queue of the dataplane serves one of the card at least.
            tuning = tuning.withQueues(served);
            tap.reopen(tuning);
        }
        boolean isAdopted = Links.isThere(config.bridge());
        HostMonitor monitor = closer.add(new HostMonitor(scheduler));
        // Before the datapath: its VXLAN device is the first to listen.
        Optional<ConfinementService> confinement =
                ConfinementService.open(monitor, config.node(), closer);
        if (confinement.isPresent() && !isAdopted) {
            closer.addUndoing(() -> ConfinementService.remove(config.bridge()));
        }
        ContainerSwitch bridge = NodeBridge.claim(config, self);
        closer.addUndoing(bridge::unclaim);
        NodeDatapath datapath =
                openDatapath(monitor, config, self, tapName, uplink, closer, bridge);
        OwnLinks links =
                new OwnLinks(config.bridge(), config.node().port() + VxlanLayout.PORT_OFFSET);
        BridgeWatch watch =
                closer.add(
                        BridgeWatch.start(monitor, bridge, datapath.bridgePort(), links, onLost));
        return new HostSide(
                tapName,
                tap.queues,
                tuning,
                uplink,
                monitor,
                Optional.of(datapath),
                Optional.of(watch),
                confinement,
                isAdopted);
    }

    /** A port alone, without touching the host. */
    public static HostSide rehearsed(TapPort port, Tuning tuning) {
        return new HostSide(
                port.name(),
                List.of(port),
                tuning,
                new NodeUplink(Optional.empty(), ""),
                HostState.KERNEL,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false);
    }

    private static NodeDatapath openDatapath(
            HostMonitor monitor,
            DatapathConfig config,
            PeerName self,
            String tap,
            NodeUplink uplink,
            Closer closer,
            ContainerSwitch bridge) {
        NodeEncryption.keepOrRemoveDatapath(config);
        NodeDatapath datapath =
                bridge instanceof WeaveBridge
                        ? NodeDatapath.onBridge(
                                monitor, config, self, tap, uplink.replacesKernel(config))
                        : NodeDatapath.inPlaceOfBridge(monitor, config, tap);
        LOG.log(Level.INFO, "Bridge type is " + datapath.type().text());
        closer.add(datapath.bypass());
        inheritHostProgram(config.bridge(), datapath.bridgePort());
        bridge.attach(datapath.bridgePort());
        LOG.log(Level.INFO, "Bridge " + config.bridge() + ", MTU " + config.mtu().getAsInt());
        return datapath;
    }

    private static void inheritHostProgram(String bridge, String port) {
        try {
            BridgeGuard.inherit(bridge, port);
        } catch (LinuxException refused) {
            // Without CAP_BPF nothing can be inspected; network policy then fails to start.
            LOG.log(Level.DEBUG, "cannot keep the endpoint program: " + refused.getMessage());
        }
    }

    /** The transport for the mesh: with {@code --refuse-container-peers} it refuses containers. */
    public Transport screening(Transport transport) {
        return confinement.map(one -> one.screening(transport)).orElse(transport);
    }

    /** What of the kernel carries frames; empty if user space carries them all. */
    public Optional<KernelDatapath> kernel() {
        return datapath.flatMap(NodeDatapath::kernel);
    }

    /** The TAP while it may have to be opened again with another number of queues. */
    public static final class Tap implements AutoCloseable {
        private final String name;
        private List<TapPort> queues = List.of();

        Tap(String name, Tuning tuning, List<Integer> inherited) {
            this.name = name;
            if (inherited.isEmpty()) {
                open(tuning);
            } else {
                queues =
                        inherited.stream()
                                .map(fd ->
                                        TapPort.adopt(fd, name, tuning, Limits.FRAME_SLOT_LENGTH))
                                .toList();
            }
        }

        void reopen(Tuning tuning) {
            close();
            open(tuning);
        }

        private void open(Tuning tuning) {
            try {
                queues = TapPort.open(name, tuning, Limits.FRAME_SLOT_LENGTH);
            } catch (LinuxException refused) {
                throw StartTrouble.ofTap(name, refused);
            }
        }

        @Override
        public void close() {
            queues.forEach(TapPort::close);
            queues = List.of();
        }
    }
}
