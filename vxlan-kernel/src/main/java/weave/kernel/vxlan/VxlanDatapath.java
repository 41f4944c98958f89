package weave.kernel.vxlan;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import weave.core.bulk.BulkTable;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.DirectChannel;
import weave.core.fastdp.DirectStatus;
import weave.core.fastdp.EspKernel;
import weave.core.fastdp.FrameCounts;
import weave.core.fastdp.KernelDatapath;
import weave.core.fastdp.KernelDatapathStatus;
import weave.core.fastdp.LostPeer;
import weave.core.fastdp.ProbeListener;
import weave.core.fastdp.UpcallPort;
import weave.core.overlay.OverlayTraffic;
import weave.core.udp.SocketFamily;
import weave.kernel.attach.ProgramKeeper;
import weave.kernel.vxlan.device.BridgeBypass;
import weave.kernel.vxlan.device.BridgeEvents;
import weave.kernel.vxlan.device.BridgeFollower;
import weave.kernel.vxlan.device.BridgePorts;
import weave.kernel.vxlan.device.BypassMode;
import weave.kernel.vxlan.device.Devices;
import weave.kernel.vxlan.device.PortControls;
import weave.kernel.vxlan.device.Refusals;
import weave.kernel.vxlan.device.StandIn;
import weave.kernel.vxlan.device.UpcallTap;
import weave.kernel.vxlan.device.VxlanConfig;
import weave.kernel.vxlan.maps.BulkMapping;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.KernelTasks;
import weave.kernel.vxlan.maps.MacEntries;
import weave.kernel.vxlan.maps.PeerEntries;
import weave.kernel.vxlan.maps.SettingsEntry;
import weave.kernel.vxlan.program.BypassLease;
import weave.kernel.vxlan.program.OuterClass;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfProgram;
import weave.linux.netlink.TcConstants;

/**
 * The fast datapath by VXLAN devices and tc-BPF programs. See docs/decisions/0016 and the drawing
 * in the package's description.
 */
public final class VxlanDatapath implements KernelDatapath, BridgeBypass {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    private static final int SWEEP_SECONDS = 60;

    private final VxlanConfig config;
    private final UpcallTap upcalls;
    private final DatapathMaps maps;
    private final BulkMapping bulk;
    private final Devices devices;
    private final SettingsEntry settings;
    private final StandIn standIn;
    private final PeerEntries peers;
    private final NeighbourTraffic traffic;
    private final MacEntries macs;
    private final MacRoom room;
    private final VxlanDevices vxlans;
    private final Refusals refusals = new Refusals();
    private final PortControls controls;
    private final BridgePorts bridgePorts;
    private final Uplinks uplinks;

    private final KernelTasks tasks = new KernelTasks();
    private final HostEntry host;
    private final UnattendedWatch unattended;
    private final PathMonitor paths;
    private final ProbeSocket probeSocket = new ProbeSocket();
    private final Optional<DirectRouting> routing;
    private final NeighbourPaths neighbourPaths;
    private final BigTcpSupport bigTcp;
    private final boolean hasIpv6 = SocketFamily.of(null).hasIpv6();
    private int bridgeTap;

    private BridgeFollower follower;

    private VxlanDatapath(VxlanConfig config, DatapathMaps maps, ProgramKeeper keeper) {
        this.config = config;
        this.maps = maps;
        OuterClass.write(maps.dscp(), config.dscp());
        renewLease();
        // First the things that a kernel may refuse.
        if (config.directRouting()) {
            maps.addRouting();
        }
        if (config.hasPassword()) {
            maps.addAdmitted();
        }
        devices = new Devices(config.bridge(), config.udpPort(), maps, keeper);
        upcalls = UpcallTap.open(config.upcallTap());
        bulk = new BulkMapping(maps);
        settings = new SettingsEntry(maps.settings());
        standIn = new StandIn(config, devices, maps.neighbours());
        peers = new PeerEntries(maps, ForwardingSnapshot.alone(config.self()));
        vxlans = new VxlanDevices(devices, peers, refusals, config.self());
        traffic = new NeighbourTraffic(peers);
        macs = new MacEntries(maps.macs());
        room = new MacRoom(macs, peers, devices.links());
        controls = new PortControls(devices.ports());
        bridgePorts =
                new BridgePorts(
                        config.bridge(),
                        config.bridgeTap(),
                        devices.ports(),
                        List.of(devices.tap(), new LocalMacs(macs, room)),
                        refusals,
                        controls);
        uplinks = new Uplinks(config, devices, settings, peers, refusals);
        host = new HostEntry(maps.host(), config.self(), config.hasPassword());
        PeerProber prober = new PeerProber(maps, config.self(), this::sendProbe);
        unattended = new UnattendedWatch(peers, prober, tasks, refusals, devices::portOf);
        paths = new PathMonitor(maps, peers, tasks, refusals, this::sendProbe);
        neighbourPaths =
                new NeighbourPaths(
                        peers, uplinks, peer -> directStatus(peer).equals(DirectStatus.ACTIVE));
        bigTcp = new BigTcpSupport(maps, peers, vxlans, neighbourPaths, config.udpPort());
        Runnable onChange = neighbourPaths::update;
        routing =
                maps.routing()
                        .map(own ->
                                new DirectRouting(
                                        config, own, peers, uplinks, tasks, probeSocket, onChange));
    }

    /**
     * Takes over what a predecessor has left in the kernel, or begins anew. The bridge and its TAP
     * must exist.
     *
     * @throws LinuxException if this kernel cannot do it, with the reason
     */
    public static VxlanDatapath open(VxlanConfig config, ProgramKeeper keeper) {
        Optional<DatapathMaps> adopted =
                Devices.mapsLeft(config.bridge()).flatMap(DatapathMaps::adopt);
        if (adopted.isEmpty()) {
            Devices.removeAll(config.bridge());
        }
        DatapathMaps maps = adopted.orElseGet(DatapathMaps::create);
        VxlanDatapath datapath;
        try {
            datapath = new VxlanDatapath(config, maps, keeper);
        } catch (RuntimeException e) {
            maps.close();
            throw e;
        }
        try {
            datapath.prepare();
            LOG.log(
                    Level.INFO,
                    adopted.isPresent()
                            ? "fast datapath: took over the entries in the kernel"
                            : "fast datapath: VXLAN devices and BPF programs");
            return datapath;
        } catch (RuntimeException e) {
            datapath.close();
            throw e;
        }
    }

    /** Whether the daemon that left a datapath on this bridge had a password. */
    public static boolean hadPassword(String bridge) {
        return Devices.mapsLeft(bridge).filter(HostEntry::hasPassword).isPresent();
    }

    @Override
    public void guardBy(BpfProgram guard) {
        devices.guard().to(guard);
    }

    @Override
    public void removeGuard() {
        devices.guard().toPort();
    }

    @Override
    public void guardsChanged() {
        tasks.run(() -> bridgePorts.lookAtControl(TcConstants.TCM_IFINDEX_MAGIC_BLOCK));
    }

    /**
     * Removes everything that was put into the kernel for a bridge. Returns how many links had a
     * program.
     */
    public static int remove(String bridge) {
        return Devices.removeAll(bridge);
    }

    /**
     * Sets up the devices and programs. What the kernel cannot do fails here, before anybody relies
     * on the datapath.
     */
    private void prepare() {
        devices.links().setUp(devices.require(config.upcallTap()));
        devices.attachBridgePort(devices.require(config.bridgeTap()));
        refusals.attempt(
                "bypass the bridge for sleeve",
                () -> devices.attachTap(devices.require(config.bridgeTap())));
        standIn.adopt();
        bigTcp.probe(vxlans.forPort(config.udpPort()));
        uplinks.prepare();
        if (config.hasPassword()) {
            devices.replaceReceivingPrograms(config);
        }
    }

    public BigTcpSupport bigTcp() {
        return bigTcp;
    }

    @Override
    public String name() {
        return "vxlan";
    }

    @Override
    public void start(ScheduledExecutorService own) {
        tasks.start(own);
        // Both devices exist as long as this process, and the TAP is a port of the bridge by now.
        bridgeTap = devices.require(config.bridgeTap()).index();
        settings.devices(devices.require(config.upcallTap()).index(), bridgeTap);
        devices.begin();
        standIn.renew();
        follower =
                new BridgeFollower(
                        new BridgeEvents(
                                tasks, bridgePorts, this::lookAtLinks, this::routesChanged),
                        uplinks::flowRoutesChanged);
        follower.start();
        bridgePorts.look();
        renewLease();
        tasks.repeat(this::renewLease, RENEWAL_SECONDS);
        tasks.repeat(this::sweep, SWEEP_SECONDS);
        tasks.repeat(peers::dropAdopted, GRACE_SECONDS);
        tasks.repeat(peers::age, GRACE_SECONDS);
        unattended.update();
    }

    private void renewLease() {
        refusals.attempt("renew the bypass", () -> BypassLease.renew(maps, LEASE_SECONDS));
    }

    private void sendProbe(byte[] frame) {
        probeSocket.send(bridgeTap, frame);
    }

    @Override
    public boolean carriesIpv6() {
        return hasIpv6;
    }

    @Override
    public boolean hasProbes() {
        return true;
    }

    @Override
    public void probe(long peer, ProbeListener listener) {
        paths.watch(peer, listener);
    }

    @Override
    public void stopProbing(long peer) {
        paths.stopProbing(peer);
    }

    @Override
    public void holdPlainPath(long peer, String reason) {
        paths.holdPlainPath(peer, reason);
    }

    /** Empty unless it is enabled. */
    public Optional<DirectRouting> directRouting() {
        return routing;
    }

    @Override
    public boolean hasDirectRouting() {
        return routing.isPresent();
    }

    @Override
    public void routeDirectly(long peer, DirectChannel channel) {
        routing.orElseThrow().connect(peer, channel);
    }

    @Override
    public DirectStatus directStatus(long peer) {
        return routing.map(own -> own.status(peer))
                .orElse(uplinks.linkTo(peer).isUsable() ? DirectStatus.POSSIBLE : DirectStatus.OFF);
    }

    @Override
    public Optional<BulkTable> bulkTable() {
        return Optional.of(bulk.table());
    }

    @Override
    public boolean hasCounts() {
        return true;
    }

    @Override
    public Optional<FrameCounts> counts(long peer) {
        return peers.countsOf(peer);
    }

    @Override
    public void onLostPeers(Consumer<List<LostPeer>> listener) {
        unattended.onReport(listener);
    }

    @Override
    public void resume(long peer) {
        unattended.resume(peer);
    }

    @Override
    public void retire() {
        host.markStopped();
    }

    @Override
    public void bypass(BypassMode mode) {
        bridgePorts.bypass(mode);
        // Before the start this is discarded; the start reads the links itself.
        tasks.run(this::lookAtLinks);
    }

    @Override
    public boolean lookForGuests() {
        if (tasks.isStarted() && controls.haveGuestsChanged()) {
            guardsChanged();
        }
        return controls.arePresent();
    }

    /**
     * Sets whether frames to neighbours may bypass the host's packet filter and IPsec. At first
     * they may not, and frames that are to be encrypted never do. May be called on any thread.
     */
    public void direct(boolean allowed) {
        uplinks.direct(allowed);
        tasks.run(uplinks::lookAtRoutes);
    }

    @Override
    public UpcallPort upcalls() {
        return upcalls;
    }

    @Override
    public void neighbour(
            long peer, InetAddress ip, InetAddress localIp, int udpPort, boolean encrypted) {
        int mark = encrypted ? EspKernel.MARK : 0;
        refusals.attempt(
                VxlanDevices.receiving(udpPort),
                () -> peers.neighbour(peer, ip, localIp, vxlans.forPort(udpPort).index(), mark));
        uplinks.neighbour(peer, ip, localIp, udpPort, encrypted);
        neighbourPaths.update();
    }

    @Override
    public void carry(long peer, boolean carries) {
        peers.carry(peer, carries);
        neighbourPaths.update();
    }

    @Override
    public void carryPastIpStack(long peer) {
        peers.setCarries(peer, DatapathMaps.CARRYING_DIRECTLY);
        room.relearnBehind(peer);
        neighbourPaths.update();
    }

    @Override
    public void limit(long peer, int mtu) {
        if (peers.limit(peer, mtu)) {
            room.relearnBehind(peer);
        }
    }

    @Override
    public void standBy(long peer) {
        peers.standBy(peer);
        neighbourPaths.update();
    }

    @Override
    public void forget(long peer) {
        peers.removal().forget(peer, tasks);
        uplinks.forget(peer);
        paths.forget(peer);
        unattended.update();
    }

    @Override
    public void drop(long peer) {
        peers.removal().remove(peer);
    }

    @Override
    public Set<InetAddress> addresses() {
        return peers.removal().addresses();
    }

    @Override
    public void verifySenders() {
        peers.removal().removeAll();
        macs.removeRemote(_ -> true);
        devices.verifySenders(config);
        host.markEncrypted();
    }

    @Override
    public void routes(ForwardingSnapshot snapshot) {
        boolean[] reassigned = peers.routes(snapshot);
        int self = peers.shortIdOf(config.self());
        if (self != ForwardingSnapshot.NO_SHORT_ID) {
            settings.self(self);
        }
        if (reassigned != null) {
            macs.removeRemote(shortId -> reassigned[shortId]);
        }
        neighbourPaths.update();
        unattended.update();
    }

    @Override
    public void learned(long mac, long peer) {
        int shortId = peers.shortIdOf(peer);
        if (shortId != ForwardingSnapshot.NO_SHORT_ID) {
            refusals.attempt("program MACs", () -> room.putRemote(mac, shortId));
        }
    }

    @Override
    public OverlayTraffic traffic(long peer) {
        return traffic.of(peer, System.nanoTime());
    }

    @Override
    public KernelDatapathStatus status() {
        List<String> details = new ArrayList<>(uplinks.list());
        details.addAll(controls.list());
        details.addAll(paths.list());
        List<String> troubles = new ArrayList<>(room.troubles());
        troubles.addAll(refusals.list());
        return new KernelDatapathStatus(name(), vxlans.names(), macs.count(), details, troubles);
    }

    private void routesChanged() {
        uplinks.lookAtRoutes();
        routing.ifPresent(DirectRouting::addressesChanged);
        neighbourPaths.update();
    }

    private void lookAtLinks() {
        bridgePorts.lookAtLinks();
        standIn.keep();
        uplinks.look();
        vxlans.restore();
        neighbourPaths.update();
    }

    private void sweep() {
        room.sweep();
        lookAtLinks();
    }

    @Override
    public void close() {
        tasks.close();
        // A successor gets the whole lease for its start.
        renewLease();
        if (follower != null) {
            follower.close();
        }
        probeSocket.close();
        bridgePorts.close();
        uplinks.close();
        devices.close();
        settings.close();
        peers.close();
        macs.close();
        bulk.close();
        maps.close();
        upcalls.close();
    }
}
