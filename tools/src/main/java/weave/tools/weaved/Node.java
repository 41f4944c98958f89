package weave.tools.weaved;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import weave.core.control.ForwardingSnapshot;
import weave.core.control.ForwardingTable;
import weave.core.dataplane.Dataplane;
import weave.core.dataplane.DataplaneConfig;
import weave.core.engine.DataplaneCounter;
import weave.core.fastdp.KernelDatapath;
import weave.core.peer.PeerName;
import weave.core.port.TapPort;
import weave.gossip.ipam.Ipam;
import weave.gossip.membership.HostIdentity;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.MeshStatus;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.mesh.NettyTransport;
import weave.gossip.store.StateStore;
import weave.linux.LinuxException;
import weave.tools.daemon.Closer;
import weave.tools.daemon.Inheritance;
import weave.tools.daemon.Inheritance.Resource;
import weave.tools.daemon.NodeName;
import weave.tools.daemon.NodeState;
import weave.tools.daemon.PeerNames;
import weave.tools.daemon.ProcessMetrics;
import weave.tools.daemon.Services;
import weave.tools.daemon.StartTrouble;
import weave.tools.daemon.StateLock;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.FindingMetrics;
import weave.tools.daemon.report.DatapathReport;
import weave.tools.daemon.report.Report;
import weave.tools.daemon.report.ReportBuilder;
import weave.tools.datapath.DatapathConfig;
import weave.tools.datapath.DataplaneMetrics;
import weave.tools.datapath.FastDatapathMetrics;
import weave.tools.datapath.HostSide;
import weave.tools.datapath.RevokedTrust;
import weave.tools.datapath.uplink.UplinkMetrics;
import weave.tools.docker.plugin.PluginOptions;
import weave.tools.host.WeaveBridge;
import weave.tools.host.monitor.HostState;
import weave.tools.ipam.FreeRange;
import weave.tools.ipam.IpamOptions;
import weave.tools.membership.MemberFiles;
import weave.tools.membership.join.PeerBackup;
import weave.tools.mesh.KeyLog;
import weave.tools.mesh.MeshMetrics;
import weave.tools.mesh.NodeShortId;
import weave.tools.mesh.PasswordService;
import weave.tools.mesh.StartPeers;
import weave.tools.mesh.UnattendedAdmission;
import weave.tools.mesh.diagnosis.NeighbourAddresses;
import weave.tools.mesh.diagnosis.NodeFindings;
import weave.tools.mtu.HostMtu;
import weave.tools.policy.PolicyOptions;
import weave.tools.policy.source.Takeover;
import weave.tools.support.HostException;
import weave.tools.support.Version;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.task.Scheduler;

/**
 * A running weaved: what it is made of, in the order in which it is made. It is taken down in the
 * opposite order.
 *
 * <pre>
 *   lock ─ state ─ name ─ TAP, bridge ─ dataplane ─ control loop ─ mesh
 *                                               services ─ HTTP ─ peers
 * </pre>
 */
public final class Node implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");
    private static final long MESH_STOP_SECONDS = 5;
    private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final DaemonConfig settings;
    private final NodeConfig config;
    private final DatapathConfig datapathConfig;
    private final PasswordService passwords;
    private final Closer closer = new Closer();
    private final Scheduler scheduler;
    private final Services services;
    private final CompletableFuture<Ending> ending = new CompletableFuture<>();

    /** The closer's entries that stay open while a successor starts. */
    private final Set<AutoCloseable> forwarding = new HashSet<>();

    private final Inheritance inherited;
    private StateLock lock;
    private NettyTransport transport;
    private StateStore store;
    private PeerName name;
    private Optional<HostIdentity> identity;
    private PeerBackup peerBackup;
    private HostSide host;
    private ForwardingTable routes;
    private Dataplane dataplane;
    private NettyControlLoop loop;
    private MeshRouter mesh;
    private NodeServices features;
    private NeighbourAddresses neighbours;
    private HostMtu mtu;
    private NodeFindings findings;
    private Optional<KeyLog> keyLog = Optional.empty();
    private volatile boolean ready;

    private Node(Scheduler scheduler, DaemonConfig settings, Inheritance inherited) {
        this.scheduler = scheduler;
        this.services = new Services(scheduler);
        this.inherited = inherited;
        this.settings = settings;
        this.config = settings.node();
        this.datapathConfig = settings.datapath();
        this.passwords = new PasswordService(config);
    }

    /**
     * Starts one.
     *
     * @throws HostException if the host is not as needed
     * @throws IOException if an address or a file cannot be had
     */
    public static Node start(Scheduler scheduler, DaemonConfig config) throws IOException {
        return start(scheduler, config, new Inheritance());
    }

    /** Starts one with the descriptors of a predecessor, and takes those that it uses. */
    static Node start(Scheduler scheduler, DaemonConfig config, Inheritance inherited)
            throws IOException {
        return start(scheduler, config, inherited, Node::openHost);
    }

    /** Starts one that does not touch the host: {@code port} takes the place of TAP and bridge. */
    public static Node rehearse(Scheduler scheduler, DaemonConfig config, TapPort port)
            throws IOException {
        return start(
                scheduler,
                config,
                new Inheritance(),
                node -> HostSide.rehearsed(node.closer.add(port), node.datapathConfig.tuning()));
    }

    private static Node start(
            Scheduler scheduler,
            DaemonConfig config,
            Inheritance inherited,
            Function<Node, HostSide> openHost)
            throws IOException {
        Node node = new Node(scheduler, config, inherited);
        // A predecessor keeps its descriptors open, so they would count as conflicts.
        boolean isSuccessor = inherited.overlaps() || !inherited.peek(Resource.MESH).isEmpty();
        try {
            node.findName();
            node.mtu = new HostMtu(node.config, node.store, HostState.KERNEL);
            node.host = openHost.apply(node);
            node.startDataplane();
            node.makeMesh();
            node.addServices();
            if (!inherited.overlaps()) {
                node.startMesh();
            }
            node.services.begin();
            node.serveHttp();
            node.connectPeers();
            node.services.awaitReady();
            return node;
        } catch (HostException refused) {
            node.closer.giveUp();
            throw isSuccessor ? refused : Taken.explained(node.config, refused);
        } catch (IOException | RuntimeException e) {
            node.closer.giveUp();
            throw e;
        } catch (Error e) {
            // The threads that have started would keep a half-made daemon running.
            node.closer.giveUp();
            throw new IllegalStateException("the start failed: " + e, e);
        }
    }

    /**
     * Whether the node does its work: the control loop answers, and every thread of the dataplane
     * begins another duty cycle, each within that time.
     */
    public boolean isAlive(Duration patience) throws InterruptedException {
        try {
            CompletableFuture.runAsync(() -> {}, loop)
                    .get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException | RejectedExecutionException _) {
            return false;
        }
        return dataplane.isTurning(patience);
    }

    /** The means to hand this node over. */
    NodeHandover handover() {
        return new NodeHandover(
                closer, lock, forwarding, store, host, services, loop, transport, mesh);
    }

    /** Completes with the result of {@link #awaitEnding}. */
    CompletableFuture<Ending> ending() {
        return ending;
    }

    /** Waits until the node cannot go on, or shall not; it is then the caller's to close. */
    public Ending awaitEnding() {
        return ending.join();
    }

    private void findName() throws IOException {
        NodeState.makeFolder(config.databasePrefix());
        lock =
                closer.add(
                        StateLock.take(
                                config.databasePrefix(),
                                "stop it first, or choose another --db-prefix"));
        HostReset.forget(config);
        store = NodeState.open(config.databasePrefix());
        store.damage().ifPresent(damage -> LOG.log(Level.WARNING, damage));
        new Takeover(store).detect(config.databasePrefix());
        PeerNames.Found found = NodeName.find(config, store);
        name = found.name();
        identity = MemberFiles.of(config).identityFor(name, config.isKubernetesNode());
        NodeState.persist(store, name);
        peerBackup = new PeerBackup(config.identity(), store);
        LOG.log(Level.INFO, "Peer name " + name + " (" + found.origin() + ")");
    }

    private HostSide openHost() {
        RevokedTrust.enforce(datapathConfig, store, inherited.overlaps());
        FreeRange.require(settings.of(IpamOptions.class), config);
        var tap = forwarding(HostSide.openTap(datapathConfig, inherited.take(Resource.TAP)));
        DatapathConfig withMtu = datapathConfig.withMtu(mtu::bytes);
        return HostSide.open(scheduler, withMtu, name, tap, closer, this::endForWantOf);
    }

    private <T extends AutoCloseable> T forwarding(T resource) {
        forwarding.add(resource);
        return closer.add(resource);
    }

    private void startDataplane() {
        routes = new ForwardingTable(ForwardingSnapshot.alone(name.value()));
        DataplaneConfig dataplaneConfig =
                new DataplaneConfig(
                        name,
                        config.host(),
                        config.port(),
                        host.uplink().takesVxlan(datapathConfig),
                        mtu.bytes(),
                        NodeState.countersFile(config.databasePrefix()),
                        host.tuning(),
                        config.timeScale());
        try {
            var uplinks = host.uplink().ofQueues();
            KernelDatapath kernel = host.kernel().orElse(null);
            dataplane =
                    forwarding(
                            inherited.overlaps()
                                    ? Dataplane.prepare(
                                            dataplaneConfig, host.tap(), uplinks, routes, kernel)
                                    : Dataplane.start(
                                            dataplaneConfig, host.tap(), uplinks, routes, kernel));
        } catch (UncheckedIOException refused) {
            throw StartTrouble.ofCounters(refused);
        } catch (LinuxException refused) {
            throw StartTrouble.ofSockets(config, refused);
        }
        dataplane.onPortLost(_ -> loseTap(host.tapName()));
        dataplane.onUpcallsLost(_ -> loseTap(WeaveBridge.upcallTapName(config.bridge())));
    }

    private void loseTap(String deleted) {
        endForWantOf("TAP " + deleted + " is gone: another process deleted it");
    }

    private void endForWantOf(String what) {
        ending.complete(new Ending(what + "; stopping, start weaved again", false));
    }

    private void makeMesh() {
        keyLog = KeyLog.of(config);
        loop = forwarding(NettyControlLoop.open());
        transport =
                new NettyTransport(
                        loop,
                        () ->
                                inherited.take(Resource.MESH).stream()
                                        .mapToInt(fd -> fd)
                                        .findFirst());
        neighbours = new NeighbourAddresses(config.port());
        NodeShortId shortId = new NodeShortId(store, name);
        NodeOverlays overlays = new NodeOverlays(datapathConfig, host, dataplane, loop, keyLog);
        overlays.addTo(services);
        mesh =
                new MeshRouter(
                        config.mesh(name, shortId.current(), overlays.sessions()),
                        loop,
                        host.screening(transport),
                        overlays.list(sleeve -> mtu.observing(neighbours.recording(sleeve))),
                        routes,
                        new SecureRandom());
        overlays.follow(mesh, this::endForWantOf);
        passwords.protect(mesh, loop);
        mesh.onShortIdsInvalidated(() -> shortId.change(mesh.shortId()));
        forwarding(this::stopMesh);
        host.datapath()
                .ifPresent(datapath ->
                        closer.add(datapath.bypass().follow(scheduler, this::framesCarried)));
    }

    private void keepUnattendedPeers() {
        var _ = new UnattendedAdmission(mesh, loop, store, passwords, dataplane.fastDatapath());
    }

    private long framesCarried() {
        return dataplane.read(DataplaneCounter.FRAMES_CAPTURED)
                + dataplane.read(DataplaneCounter.FRAMES_RECEIVED);
    }

    /** The services of what is open already, then those of the features. */
    private void addServices() {
        closer.add(services);
        var plugin = settings.of(PluginOptions.class);
        var policy = settings.of(PolicyOptions.class);
        var secrets = new HardeningService.Secrets(mesh::isEncrypted, passwords::hasAny);
        services.add(
                "hardening",
                () -> Optional.of(HardeningService.of(config, plugin, policy, secrets)));
        services.require("passwords", () -> Optional.of(passwords));
        services.add("key log", () -> keyLog);
        host.uplink().addTo(services, datapathConfig);
        services.require("confinement", host::confinement);
        features =
                new NodeServices(services, scheduler, settings, store, host, dataplane, mesh, loop);
        findings = features.addAll(identity, neighbours, mtu, this::isReady, inherited);
        // After the roster has been loaded: it decides at once, on the control loop.
        host.kernel().ifPresent(_ -> keepUnattendedPeers());
        if (settings.of(IpamOptions.class).isEmpty()) {
            expireHostsWithoutIpam();
        }
    }

    private void expireHostsWithoutIpam() {
        Cancellable expiry =
                CompletableFuture.supplyAsync(
                                () -> Ipam.expireHosts(mesh, loop, Optional.empty()), loop)
                        .join();
        closer.add(() -> loop.execute(expiry::cancel));
    }

    /** Traffic stops from here until the neighbours are connected, so little is left to do. */
    private void replacePredecessor() {
        inherited.stopPredecessor();
        try {
            dataplane.begin();
        } catch (LinuxException refused) {
            throw StartTrouble.ofSockets(config, refused);
        }
        startMesh();
    }

    private void startMesh() {
        if (inherited.hasNeighbours()) {
            loop.execute(() ->
                    mesh.handovers().succeed().thenRun(() -> inherited.rejoined().complete(null)));
        }
        try {
            mesh.start();
        } catch (IOException refused) {
            throw StartTrouble.explained("--port", refused);
        }
    }

    private void serveHttp() {
        new NodeHttp(config, loop, services, closer)
                .serve(scheduler, metrics(), this::report, findings, this::stop);
    }

    private void connectPeers() throws IOException {
        peerBackup.begin();
        List<String> chosen = new StartPeers(store).choose(config.peers(), config.resume());
        if (inherited.overlaps()) {
            replacePredecessor();
        }
        loop.execute(() -> {
            ready = true;
            mesh.begin(chosen);
            inherited.awaitNeighbours(loop);
        });
    }

    /** Told by an operator; what was asked is answered before the end comes. */
    private void stop(boolean reset) {
        LOG.log(
                Level.INFO,
                reset
                        ? "stopping and removing all state on request (weave reset)"
                        : "stopping on request (weave stop)");
        if (reset) {
            findings.announceReset();
        }
        loop.schedule(ANSWER_NANOS, () -> ending.completeAsync(() -> stopped(reset)));
    }

    private Ending stopped(boolean reset) {
        services.retire();
        host.kernel().ifPresent(KernelDatapath::retire);
        try {
            new StartPeers(store).forgetStart();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot write the state: " + e.getMessage());
        }
        return new Ending(null, reset);
    }

    /** On the control loop. */
    private boolean isReady() {
        return ready && services.areReady();
    }

    /** On the control loop. */
    private Report report() {
        MeshStatus status = mesh.status();
        DatapathReport way =
                DatapathReport.of(
                        host.tapName(),
                        dataplane.status(),
                        host.kernel().map(KernelDatapath::status).orElse(null),
                        features.datapathLines(),
                        host.uplink().report(datapathConfig, mesh.isEncrypted()),
                        status,
                        features.namesByMac(),
                        Instant.now());
        return services.addTo(ReportBuilder.build(isReady(), Version.current(), status, way))
                .withFindings(findings.list());
    }

    private List<MetricGroup> metrics() {
        List<MetricGroup> groups = new ArrayList<>();
        groups.add(new FindingMetrics(findings::list));
        groups.add(new MeshMetrics(mesh::status));
        groups.add(new DataplaneMetrics(dataplane::status));
        host.kernel().ifPresent(kernel -> groups.add(new FastDatapathMetrics(kernel::status)));
        host.uplink().uplink().ifPresent(up -> groups.add(new UplinkMetrics(up::status)));
        groups.addAll(services.metrics());
        groups.add(new ProcessMetrics());
        return groups;
    }

    private void stopMesh() throws Exception {
        CompletableFuture.runAsync(mesh::stop, loop).get(MESH_STOP_SECONDS, TimeUnit.SECONDS);
    }

    /** Leaves the bridge, and the containers on it, as they are. */
    @Override
    public void close() {
        closer.close();
    }
}
