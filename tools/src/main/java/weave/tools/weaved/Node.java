package weave.tools.weaved;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import weave.core.control.ForwardingSnapshot;
import weave.core.control.ForwardingTable;
import weave.core.dataplane.Dataplane;
import weave.core.dataplane.DataplaneConfig;
import weave.core.engine.DataplaneCounter;
import weave.core.fastdp.EspKernel;
import weave.core.fastdp.KernelDatapath;
import weave.core.overlay.EspKeys;
import weave.core.overlay.Overlay;
import weave.core.peer.PeerName;
import weave.core.port.TapPort;
import weave.gossip.crypto.HkdfEspKeys;
import weave.gossip.crypto.NegotiatedFrameCiphers;
import weave.gossip.crypto.SessionListener;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.MeshStatus;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.mesh.NettyTransport;
import weave.gossip.store.StateStore;
import weave.linux.LinuxException;
import weave.tools.cni.CniService;
import weave.tools.cni.PodNames;
import weave.tools.daemon.Closer;
import weave.tools.daemon.NodeName;
import weave.tools.daemon.NodeState;
import weave.tools.daemon.PeerNames;
import weave.tools.daemon.ProcessMetrics;
import weave.tools.daemon.Services;
import weave.tools.daemon.StartTrouble;
import weave.tools.daemon.StateLock;
import weave.tools.daemon.StateService;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.FindingMetrics;
import weave.tools.daemon.report.DatapathReport;
import weave.tools.daemon.report.Report;
import weave.tools.daemon.report.ReportBuilder;
import weave.tools.datapath.DataplaneMetrics;
import weave.tools.datapath.EspRulesService;
import weave.tools.datapath.FastDatapathMetrics;
import weave.tools.datapath.HostSide;
import weave.tools.datapath.NodeDatapath;
import weave.tools.datapath.NodeEncryption;
import weave.tools.datapath.RevokedTrust;
import weave.tools.datapath.uplink.UplinkMetrics;
import weave.tools.dns.DnsService;
import weave.tools.docker.autoattach.AutoAttachService;
import weave.tools.docker.plugin.PluginService;
import weave.tools.docker.proxy.ProxyService;
import weave.tools.host.HostException;
import weave.tools.host.WeaveBridge;
import weave.tools.host.firewall.EspFirewall;
import weave.tools.ipam.FreeRange;
import weave.tools.ipam.IpamService;
import weave.tools.kubernetes.KubernetesService;
import weave.tools.mesh.IdentityService;
import weave.tools.mesh.KeyLogService;
import weave.tools.mesh.MeshMetrics;
import weave.tools.mesh.NodeShortId;
import weave.tools.mesh.PasswordService;
import weave.tools.mesh.PeersService;
import weave.tools.mesh.StartPeers;
import weave.tools.mesh.diagnosis.NeighbourAddresses;
import weave.tools.mesh.diagnosis.NodeFindings;
import weave.tools.observe.page.LinksService;
import weave.tools.observe.page.PageService;
import weave.tools.observe.trace.ProbeService;
import weave.tools.policy.PolicyService;
import weave.tools.support.Version;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.workload.AddressPool;
import weave.tools.workload.AttachService;
import weave.tools.workload.DirectoryService;
import weave.tools.workload.NameRegistry;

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

    private final NodeConfig config;
    private final PasswordService passwords;
    private final Closer closer = new Closer();
    private final Services services = new Services();
    private final PodNames pods = new PodNames();
    private final CompletableFuture<Ending> ending = new CompletableFuture<>();
    private StateStore store;
    private PeerName name;
    private HostSide host;
    private ForwardingTable routes;
    private Dataplane dataplane;
    private NettyControlLoop loop;
    private MeshRouter mesh;
    private NodeParts parts;
    private NeighbourAddresses neighbours;
    private NodeFindings findings;
    private Optional<KeyLogService> keyLog = Optional.empty();
    private volatile boolean ready;

    private Node(NodeConfig config) {
        this.config = config;
        this.passwords = new PasswordService(config);
    }

    /**
     * Starts one.
     *
     * @throws HostException if the host is not as needed
     * @throws IOException if an address or a file cannot be had
     */
    public static Node start(NodeConfig config) throws IOException {
        return start(
                config,
                node -> {
                    RevokedTrust.enforce(config, node.store);
                    FreeRange.require(config);
                    return HostSide.open(config, node.name, node.closer, node::endForWantOf);
                });
    }

    /** Starts one that does not touch the host: {@code port} takes the place of TAP and bridge. */
    public static Node rehearse(NodeConfig config, TapPort port) throws IOException {
        return start(config, node -> HostSide.rehearsed(node.closer.add(port), config.tuning()));
    }

    private static Node start(NodeConfig config, Function<Node, HostSide> openHost)
            throws IOException {
        Node node = new Node(config);
        try {
            node.findName();
            node.host = openHost.apply(node);
            node.startDataplane();
            node.makeMesh();
            node.addServices();
            node.startMesh();
            node.services.begin();
            node.serveHttp();
            node.connectPeers();
            node.services.awaitReady();
            return node;
        } catch (HostException refused) {
            node.closer.giveUp();
            throw Taken.explained(config, refused);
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

    /** Waits until the node cannot go on, or shall not; it is then the caller's to close. */
    public Ending awaitEnding() {
        return ending.join();
    }

    private void findName() throws IOException {
        NodeState.makeFolder(config.databasePrefix());
        closer.add(StateLock.take(config.databasePrefix(), "choose another --db-prefix"));
        HostReset.forget(config);
        store = NodeState.open(config.databasePrefix());
        store.damage().ifPresent(damage -> LOG.log(Level.WARNING, damage));
        PeerNames.Found found = NodeName.find(config, store);
        name = found.name();
        NodeState.persist(store, name);
        LOG.log(Level.INFO, "Peer name " + name + " (" + found.origin() + ")");
    }

    private void startDataplane() {
        routes = new ForwardingTable(ForwardingSnapshot.alone(name.value()));
        DataplaneConfig dataplaneConfig =
                new DataplaneConfig(
                        name,
                        config.host(),
                        config.port(),
                        host.uplink().takesVxlan(config),
                        config.mtu(),
                        NodeState.countersFile(config.databasePrefix()),
                        host.tuning(),
                        config.timeScale());
        try {
            dataplane =
                    closer.add(
                            Dataplane.start(
                                    dataplaneConfig,
                                    host.tap(),
                                    host.uplink().ofQueues(),
                                    routes,
                                    host.kernel().orElse(null)));
        } catch (UncheckedIOException refused) {
            throw StartTrouble.ofCounters(refused);
        } catch (LinuxException refused) {
            throw StartTrouble.ofSockets(config, refused);
        }
        dataplane.onPortLost(_ -> loseTap(host.tapName()));
        dataplane.onUpcallsLost(_ -> loseTap(WeaveBridge.upcallTapName(config.bridge())));
    }

    private void loseTap(String deleted) {
        endForWantOf("TAP " + deleted + " is gone: somebody deleted it");
    }

    private void endForWantOf(String what) {
        ending.complete(new Ending(what + "; stopping, start weaved again", false));
    }

    private void makeMesh() {
        NegotiatedFrameCiphers ciphers = NodeEncryption.ciphers(config);
        keyLog = KeyLogService.open(config);
        loop = closer.add(NettyControlLoop.open());
        neighbours = new NeighbourAddresses(config.port());
        NodeShortId shortId = new NodeShortId(store, name);
        mesh =
                new MeshRouter(
                        config.mesh(
                                name,
                                shortId.current(),
                                keyLog.map(KeyLogService::sessions).orElse(SessionListener.NONE)),
                        loop,
                        host.screening(new NettyTransport(loop)),
                        overlays(ciphers),
                        routes,
                        new SecureRandom());
        passwords.protect(mesh, loop);
        mesh.onShortIdsInvalidated(() -> shortId.change(mesh.shortId()));
        closer.add(this::stopMesh);
        host.datapath()
                .ifPresent(datapath -> closer.add(datapath.bypass().follow(this::framesCarried)));
        parts = NodeParts.of(config, name, store, host, dataplane, loop, mesh);
    }

    private long framesCarried() {
        return dataplane.read(DataplaneCounter.FRAMES_CAPTURED)
                + dataplane.read(DataplaneCounter.FRAMES_RECEIVED);
    }

    /** In the order of preference. */
    private List<Overlay> overlays(NegotiatedFrameCiphers ciphers) {
        Overlay plain = neighbours.recording(dataplane.sleeve(ciphers, loop));
        Overlay sleeve = host.uplink().followed(plain, dataplane, loop);
        if (host.kernel().isEmpty()) {
            host.datapath().ifPresent(_ -> NodeEncryption.clear(config));
            return host.uplink().overlays(config, dataplane, sleeve, loop);
        }
        EspFirewall espRules = new EspFirewall(config.bridge());
        services.add("encryption", () -> Optional.of(new EspRulesService(espRules)));
        EspKernel esp =
                NodeEncryption.open(config, espRules)
                        .map(kernel -> keyLog.map(log -> log.heard(kernel)).orElse(kernel))
                        .orElse(null);
        EspKeys keys = new HkdfEspKeys(new SecureRandom());
        Overlay fastDatapath =
                dataplane.fastDatapath(esp, keys, config.datapath().espRekey(), loop);
        return List.of(fastDatapath, sleeve);
    }

    /** Each begins when the mesh listens; containers need addresses and names. */
    private void addServices() {
        closer.add(services);
        services.add("hardening", () -> Optional.of(HardeningService.of(config)));
        services.require("passwords", () -> Optional.of(passwords));
        services.add("key log", () -> keyLog);
        host.uplink().addTo(services, config);
        services.require("confinement", host::confinement);
        services.add("state", () -> Optional.of(new StateService(store)));
        IdentityService identity = new IdentityService(parts);
        services.require("identity", () -> Optional.of(identity));
        var addresses = services.add("ipam", () -> IpamService.join(parts, identity, pods::in));
        Optional<Supplier<IpamStatus>> ring = addresses.map(ipam -> ipam::status);
        findings = new NodeFindings(parts, services, this::isReady, neighbours, ring);
        var names = services.add("dns", () -> DnsService.join(parts));
        AddressPool pool = addresses.map(IpamService::pool).orElse(AddressPool.none());
        NameRegistry registry = names.map(DnsService::registry).orElse(NameRegistry.none());
        var directory =
                services.add("directory", () -> Optional.of(DirectoryService.join(parts)))
                        .map(DirectoryService::directory);
        var policies = services.require("policy", () -> PolicyService.of(parts, directory));
        policies.ifPresent(policy -> parts = parts.guarded(policy::guarding));
        var containers =
                services.require(
                        "containers",
                        () -> AttachService.of(parts, pool, registry, services.containers()));
        services.add(
                "cni",
                () ->
                        containers.map(here ->
                                new CniService(parts, here, pool, pods, services.containers())));
        services.add(
                "plugin", () -> PluginService.of(parts, pool, registry, services.containers()));
        services.add(
                        "docker",
                        () ->
                                containers.flatMap(
                                        here -> AutoAttachService.of(parts, here.attacher())))
                .map(AutoAttachService::changes)
                .ifPresent(changes -> services.add("proxy", () -> ProxyService.of(parts, changes)));
        services.add("peers", () -> Optional.of(new PeersService(parts)));
        services.require(
                "kubernetes",
                () ->
                        KubernetesService.of(
                                parts, addresses.map(IpamService::heritage), findings::list));
        services.add("probes", () -> containers.map(here -> new ProbeService(parts, here::isHere)));
        var links = services.add("links", () -> Optional.of(new LinksService(parts)));
        var sources =
                new PageService.Sources(
                        this::isReady,
                        findings::list,
                        directory,
                        names.map(DnsService::nameserver),
                        ring,
                        policies.map(policy -> policy::everybody),
                        links,
                        () -> containers.map(here -> here.exposures().list()).orElse(List.of()));
        services.add("page", () -> PageService.of(parts, sources));
    }

    private void startMesh() {
        try {
            mesh.start();
        } catch (IOException refused) {
            throw StartTrouble.explained("--port", refused);
        }
    }

    private void serveHttp() {
        new NodeHttp(parts, services, closer).serve(metrics(), this::report, findings, this::stop);
    }

    private void connectPeers() throws IOException {
        List<String> chosen = new StartPeers(store).choose(config.peers(), config.resume());
        loop.execute(() -> {
            ready = true;
            mesh.begin(chosen);
        });
    }

    /** Told by an operator; what was asked is answered before the end comes. */
    private void stop(boolean reset) {
        LOG.log(Level.INFO, reset ? "told to stop and remove everything" : "told to stop");
        if (reset) {
            findings.announceReset();
        }
        loop.schedule(ANSWER_NANOS, () -> ending.completeAsync(() -> stopped(reset)));
    }

    private Ending stopped(boolean reset) {
        services.retire();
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
                        host.datapath().map(NodeDatapath::ways).orElse(Map.of()),
                        host.uplink().report(config),
                        status,
                        pods.byMac(),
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
