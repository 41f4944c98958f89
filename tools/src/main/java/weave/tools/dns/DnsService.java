package weave.tools.dns;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import weave.gossip.dns.FileNameStore;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.server.DnsServer;
import weave.gossip.dns.server.UpstreamServers;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.store.StateStore;
import weave.tools.daemon.Inheritance;
import weave.tools.daemon.Inheritance.Resource;
import weave.tools.daemon.Service;
import weave.tools.daemon.StartTrouble;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.report.Report;
import weave.tools.dns.DnsConfig.Listening;
import weave.tools.host.ContainerNetworks;
import weave.tools.host.DockerBridge;
import weave.tools.host.monitor.HostState;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Threads;
import weave.tools.workload.Exposures;
import weave.tools.workload.addressing.AddressTwins;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.addressing.DnsListeners;
import weave.tools.workload.addressing.Liveness;
import weave.tools.workload.addressing.LocalDnsServer;
import weave.tools.workload.addressing.NameRegistry;
import weave.tools.workload.registry.EndpointListener;
import weave.tools.workload.registry.WorkloadRegistry;

/** The names of a node, and its DNS server. */
public final class DnsService implements Service {
    private static final Logger LOG = System.getLogger("weaved.dns");
    private static final long MILLIS_PER_SECOND = 1_000;
    private static final int DNS_PORT = 53;

    private final Nameserver names;
    private final DnsConfig config;
    private final Supplier<AddressTwins> twins;
    private final Liveness liveness;
    private final ClientTracker clients;
    private final String dockerBridge;
    private final List<String> gateways;
    private final NameRegistry registry;
    private final WorkloadNames workloadNames;
    private final Inheritance inherited;
    private final ListenAddresses bridgeAddresses;
    private final List<Cidr> exposedAtStart;

    /** Present if the server listens on the bridges; its own address is then on loopback. */
    private volatile Optional<BridgeListeners> bridgeListeners = Optional.empty();

    /** Empty before it begins, and if it cannot listen. */
    private volatile Optional<DnsServer> server = Optional.empty();

    private boolean hasSuccessor;
    private volatile Optional<String> trouble = Optional.empty();

    /**
     * Joins a mesh that is about to start.
     *
     * @param range the allocation range, whose addresses may always query; empty without IPAM
     */
    public DnsService(
            DnsConfig config,
            NodeConfig node,
            Optional<Cidr> range,
            Supplier<AddressTwins> twins,
            HostState host,
            MeshRouter mesh,
            NettyControlLoop loop,
            StateStore store,
            Liveness liveness,
            WorkloadRegistry workloads,
            UnaryOperator<String> hostnameRule,
            Inheritance inherited) {
        this.inherited = inherited;
        this.exposedAtStart =
                config.address().getAddress().isAnyLocalAddress()
                        ? List.of()
                        : Exposures.saved(store);
        this.names =
                new Nameserver(
                        mesh.name(),
                        config.domain(),
                        config.ttlSeconds(),
                        loop,
                        peer -> mesh.peers().find(peer).isPresent(),
                        () -> System.currentTimeMillis() / MILLIS_PER_SECOND,
                        new FileNameStore(store, loop));
        names.join(mesh);
        this.config = config;
        this.twins = twins;
        this.liveness = liveness;
        List<Cidr> allowed = new ArrayList<>(config.allowed());
        range.ifPresent(allowed::add);
        config.ipv6Block().ifPresent(allowed::add);
        var bridges = new ContainerNetworks(host, node.bridge(), node.dockerBridge());
        this.clients = new ClientTracker(workloads, new DnsClients(bridges, allowed));
        this.dockerBridge = node.dockerBridge();
        this.gateways = List.of(node.dockerBridge(), node.bridge());
        this.bridgeAddresses = new ListenAddresses(host, bridges, gateways, config.allowed());
        this.registry = new NameserverRegistry(loop, names, new ForContainers());
        this.workloadNames =
                new WorkloadNames(mesh.name(), names, loop, store, workloads, hostnameRule);
        workloads.addListener(workloadNames);
    }

    @Override
    public String name() {
        return "dns";
    }

    /** Only an address that the operator chose is a reason not to start. */
    @Override
    public void begin(Scheduler scheduler) {
        UpstreamServers upstream =
                config.upstream().isEmpty()
                        ? UpstreamServers.of(config.resolvConf())
                        : UpstreamServers.of(config.upstream());
        try {
            ServerOpener.Opened opened =
                    new ServerOpener(
                                    config,
                                    names.index(),
                                    upstream,
                                    clients::view,
                                    bridgeAddresses,
                                    inherited,
                                    isAtExposedAddress())
                            .open(scheduler);
            bridgeListeners = opened.bridges();
            server = Optional.of(opened.server());
            clients.begin(
                    scheduler,
                    opened.server(),
                    config.address().getPort(),
                    this::containerFacingAddresses);
            String where = bridgeListeners.isPresent() ? "the bridges" : address().orElseThrow();
            LOG.log(Level.INFO, "Listening for DNS at " + where + ", " + config.domain());
        } catch (IOException taken) {
            if (config.listening() == Listening.ADDRESS) {
                throw StartTrouble.explained("--dns-listen-address", taken);
            }
            trouble =
                    Optional.of(
                            taken.getMessage()
                                    + "; names are registered, but this host serves no DNS: set"
                                    + " another --dns-listen-address, or --no-dns");
            LOG.log(Level.WARNING, trouble.get());
        }
    }

    private boolean isAtExposedAddress() {
        Cidr address = Cidr.ofOne(config.address().getAddress());
        return !twins.get().among(exposedAtStart, address).isEmpty();
    }

    @Override
    public void handOver(Inheritance inheritance, Set<Resource> usable) {
        if (bridgeListeners.isPresent()) {
            hasSuccessor = usable.contains(Resource.DNS_BRIDGES);
            if (hasSuccessor) {
                bridgeListeners
                        .get()
                        .lendSockets(own -> inheritance.duplicate(Resource.DNS_BRIDGES, own));
            }
            return;
        }
        hasSuccessor = usable.contains(Resource.DNS);
        server.filter(_ -> hasSuccessor)
                .map(DnsServer::sockets)
                .ifPresent(
                        own -> inheritance.duplicate(Resource.DNS, List.of(own.tcp(), own.udp())));
    }

    /**
     * The addresses at which containers reach the server, the preferred one first. They are looked
     * up for each call: Docker creates its bridge after the daemon has started.
     *
     * @param bridges whose addresses count if the server listens on all
     * @throws UncheckedIOException if the host's addresses cannot be read
     */
    private List<InetAddress> addressesVia(List<String> bridges) {
        InetAddress listening = config.address().getAddress();
        if (!listening.isAnyLocalAddress()) {
            return listening.isLoopbackAddress() ? List.of() : List.of(listening);
        }
        List<InetAddress> addresses = new ArrayList<>();
        try {
            for (String bridge : bridges) {
                DockerBridge.address(bridge).map(InetAddress::ofLiteral).ifPresent(addresses::add);
            }
        } catch (SocketException e) {
            throw new UncheckedIOException(
                    "cannot read the host's addresses: " + e.getMessage(), e);
        }
        bridgeListeners.ifPresent(listeners -> {
            listeners.refresh();
            addresses.retainAll(listeners.served());
        });
        return addresses;
    }

    /** The IPv4 addresses that {@code weave dns-args} may give to containers. */
    private List<InetAddress> containerFacingAddresses() {
        return addressesVia(gateways).stream().filter(Inet4Address.class::isInstance).toList();
    }

    /** For Docker's network driver. */
    public EndpointListener endpoints() {
        return clients;
    }

    /** What registers names on this host, for threads that may wait. */
    public NameRegistry registry() {
        return registry;
    }

    /** Everybody's names; to be used on the control loop. */
    public Nameserver nameserver() {
        return names;
    }

    /** The address for the resolv.conf of Docker's containers; empty if they cannot query here. */
    public Optional<String> addressForContainers() {
        try {
            return listenAddress()
                    .flatMap(_ -> addressesVia(List.of(dockerBridge)).stream().findFirst())
                    .map(InetAddress::getHostAddress);
        } catch (UncheckedIOException _) {
            return Optional.empty();
        }
    }

    /**
     * Empty unless the server listens where a container's resolv.conf can point. A wildcard stands
     * for the exposed addresses.
     */
    public Optional<InetSocketAddress> listenAddress() {
        return configuredAddress()
                .filter(at -> at.getPort() == DNS_PORT && !at.getAddress().isLoopbackAddress())
                .filter(_ -> !isShutOut());
    }

    private Optional<InetSocketAddress> configuredAddress() {
        return server.map(dns -> bridgeListeners.isPresent() ? config.address() : dns.address());
    }

    /** Whether another program has the port on every address that the server needs. */
    private boolean isShutOut() {
        return bridgeListeners
                .filter(all -> all.served().isEmpty() && all.trouble().isPresent())
                .isPresent();
    }

    /** For network policy, which begins after this service. */
    public DnsListeners listeners() {
        return new ServedAddresses(
                bridgeAddresses.host(), this::listenAddress, () -> bridgeListeners);
    }

    private final class ForContainers implements LocalDnsServer {
        @Override
        public void addressesChanged() {
            bridgeListeners.ifPresent(BridgeListeners::refresh);
        }

        @Override
        public InetAddress nameserver() {
            addressesChanged();
            return listenAddress().orElseThrow(this::unusable).getAddress();
        }

        private AttachException unusable() {
            String elsewhere =
                    "containers cannot query the DNS server at "
                            + address().orElse("")
                            + ", as they need port 53 of a reachable address: start weaved with"
                            + " --dns-listen-address=bridges";
            return new AttachException(AttachException.Kind.CONFLICT, trouble().orElse(elsewhere));
        }

        @Override
        public void requireListening(InetAddress address) {
            addressesChanged();
            Optional<String> failure = bridgeListeners.flatMap(all -> all.failure(address));
            if (failure.isPresent()) {
                throw new AttachException(AttachException.Kind.CONFLICT, failure.get());
            }
        }

        @Override
        public String domain() {
            return config.domain();
        }
    }

    @Override
    public void addRoutes(Routes routes) {
        Optional<String> fixed = address().filter(_ -> bridgeListeners.isEmpty());
        DnsRoutes.addTo(routes, names, fixed, liveness, workloadNames::addedByUser);
        if (server.isPresent() && config.address().getAddress().isAnyLocalAddress()) {
            addBlocking(routes, "/dns-gateway", this::gateway);
        }
        if (bridgeListeners.isPresent()) {
            addBlocking(routes, "/dns-address", this::gatewayOrWildcard);
            addBlocking(routes, "/dns-address-port", this::currentAddress);
        }
    }

    private static void addBlocking(Routes routes, String path, Supplier<Response> response) {
        Executor blocking = Threads.perJob("weaved-dns-gateway");
        routes.add("GET", path, _ -> CompletableFuture.supplyAsync(response, blocking));
    }

    /** A client that gets the wildcard asks for the gateway, and learns why there is none. */
    private Response gatewayOrWildcard() {
        Response gateway = gateway();
        return gateway.status() == Response.OK ? gateway : Response.text(Response.OK, "0.0.0.0");
    }

    private Response currentAddress() {
        bridgeListeners.ifPresent(BridgeListeners::refresh);
        return Response.text(Response.OK, address().orElseThrow());
    }

    private Response gateway() {
        try {
            List<InetAddress> addresses = addressesVia(gateways);
            if (!addresses.isEmpty()) {
                return Response.text(Response.OK, Cidr.text(forContainers(addresses.getFirst())));
            }
        } catch (SocketException | UncheckedIOException e) {
            return Response.refusal(Response.INTERNAL_SERVER_ERROR, e.getMessage());
        }
        Optional<String> failure = trouble();
        if (failure.isPresent()) {
            return Response.refusal(Response.CONFLICT, failure.get());
        }
        return Response.refusal(
                Response.CONFLICT,
                "containers have no address to reach the DNS server at: neither "
                        + String.join(" nor ", gateways)
                        + " has one; start Docker, run weave expose, or set --dns-listen-address");
    }

    /** The IPv6 twin if containers are IPv6-only, unless the bridge could not take it. */
    private InetAddress forContainers(InetAddress ipv4) throws SocketException {
        AddressTwins current = twins.get();
        InetAddress twin = current.ipv6(ipv4).filter(_ -> current.isIpv6Only()).orElse(ipv4);
        return NetworkInterface.getByInetAddress(twin) == null ? ipv4 : twin;
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(
                new DnsMetrics(names::ownCount, names::count, server.map(DnsServer::counters)));
    }

    @Override
    public Report addTo(Report report) {
        List<String> upstream =
                server.map(dns -> dns.upstream().stream().map(UpstreamServers::text).toList())
                        .orElse(List.of());
        return report.with(DnsReport.of(names, address().orElse(""), upstream));
    }

    @Override
    public Optional<String> trouble() {
        return trouble.or(() -> bridgeListeners.flatMap(BridgeListeners::trouble));
    }

    @Override
    public List<Finding> findings() {
        return clients.findings();
    }

    /** Where the server listens, the preferred address of several; empty if nowhere. */
    private Optional<String> address() {
        return bridgeListeners
                .flatMap(all ->
                        all.served().stream().filter(Inet4Address.class::isInstance).findFirst())
                .map(preferred -> new InetSocketAddress(preferred, config.address().getPort()))
                .or(() -> server.map(DnsServer::address))
                .map(NetUtil::toSocketAddressString);
    }

    @Override
    public void close() {
        bridgeListeners.ifPresent(BridgeListeners::close);
        server.filter(_ -> hasSuccessor).ifPresent(DnsServer::drain);
        clients.close();
        server.ifPresent(DnsServer::close);
    }
}
