package weave.tools.weaved;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.core.dataplane.Dataplane;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.ipam.Ipv6Mapping;
import weave.gossip.membership.HostIdentity;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.store.StateStore;
import weave.kernel.link.Link;
import weave.tools.bigtcp.BigTcpOptions;
import weave.tools.bigtcp.BigTcpService;
import weave.tools.cni.CniService;
import weave.tools.daemon.Inheritance;
import weave.tools.daemon.Services;
import weave.tools.daemon.StateService;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.datapath.DatapathOptions;
import weave.tools.datapath.EndpointService;
import weave.tools.datapath.HostSide;
import weave.tools.datapath.LinkClaimService;
import weave.tools.datapath.NodeDatapath;
import weave.tools.discovery.DiscoveryOptions;
import weave.tools.discovery.DiscoveryService;
import weave.tools.discovery.ReclaimService;
import weave.tools.dns.DnsConfig;
import weave.tools.dns.DnsService;
import weave.tools.docker.DockerClient;
import weave.tools.docker.DockerLiveness;
import weave.tools.docker.DockerMonitor;
import weave.tools.docker.autoattach.AutoAttachService;
import weave.tools.docker.proxy.ProxyOptions;
import weave.tools.flows.FlowOptions;
import weave.tools.flows.FlowService;
import weave.tools.flows.directory.NetworkDirectory;
import weave.tools.host.SwitchPorts;
import weave.tools.ipam.IpamOptions;
import weave.tools.ipam.IpamService;
import weave.tools.ipam.IpamSettings;
import weave.tools.ipam.Ipv6Service;
import weave.tools.ipam.RangesOptions;
import weave.tools.ipam.RangesService;
import weave.tools.kubernetes.ClusterMetadataService;
import weave.tools.kubernetes.KubernetesService;
import weave.tools.kubernetes.cluster.ClusterPods;
import weave.tools.kubernetes.cluster.ClusterWatches;
import weave.tools.kubernetes.service.ServiceTranslation;
import weave.tools.kubernetes.setup.KubernetesOptions;
import weave.tools.membership.DialAddresses;
import weave.tools.membership.MembershipService;
import weave.tools.membership.join.JoinService;
import weave.tools.mesh.IdentityService;
import weave.tools.mesh.PeersService;
import weave.tools.mesh.diagnosis.NeighbourAddresses;
import weave.tools.mesh.diagnosis.NeighbourMtus;
import weave.tools.mesh.diagnosis.NodeFindings;
import weave.tools.mesh.hosts.HostService;
import weave.tools.mesh.roaming.RoamingService;
import weave.tools.mesh.traversal.TraversalOptions;
import weave.tools.mesh.traversal.TraversalService;
import weave.tools.mtu.HostMtu;
import weave.tools.mtu.MtuService;
import weave.tools.observe.page.LinksService;
import weave.tools.observe.page.PageService;
import weave.tools.observe.trace.PlaceResolver;
import weave.tools.observe.trace.ProbeService;
import weave.tools.policy.PolicyOptions;
import weave.tools.policy.PolicyService;
import weave.tools.routing.DirectRoutingService;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.AttachService;
import weave.tools.workload.BridgeInventory;
import weave.tools.workload.LocalSwitch;
import weave.tools.workload.PortReconciler;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.Liveness;
import weave.tools.workload.registry.DirectoryService;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Creates the services of the features, one statement for each. Final fields hold only what exists
 * before the first service. A service that needs another receives it as an argument, so the
 * compiler rejects a wrong order. Services begin in this order, and are closed in the opposite
 * order.
 */
final class NodeServices {
    private final Services services;
    private final Scheduler scheduler;
    private final DaemonConfig config;
    private final NodeConfig node;
    private final StateStore store;
    private final HostSide host;
    private final Dataplane dataplane;
    private final MeshRouter mesh;
    private final NettyControlLoop loop;
    private final Optional<IpamSettings> ipamSettings;
    private final Optional<Cidr> range;
    private final Optional<DnsConfig> dnsSettings;
    private final Optional<String> domain;
    private final Optional<DockerMonitor> monitor;
    private final WorkloadRegistry workloads;
    private final PortReconciler ports;
    private final Liveness liveness;
    private final Optional<ClusterWatches> cluster;
    private Optional<MtuService> mtuService = Optional.empty();
    private Optional<BigTcpService> bigTcp = Optional.empty();

    /**
     * @param mesh has not started yet
     */
    NodeServices(
            Services services,
            Scheduler scheduler,
            DaemonConfig config,
            StateStore store,
            HostSide host,
            Dataplane dataplane,
            MeshRouter mesh,
            NettyControlLoop loop) {
        this.services = services;
        this.scheduler = scheduler;
        this.config = config;
        this.node = config.node();
        this.store = store;
        this.host = host;
        this.dataplane = dataplane;
        this.mesh = mesh;
        this.loop = loop;
        ipamSettings = config.of(IpamOptions.class);
        range = ipamSettings.map(IpamSettings::range);
        dnsSettings = config.enabledDns();
        domain = dnsSettings.map(DnsConfig::domain);
        // A rehearsal has no datapath, and must leave Docker alone.
        Optional<DockerClient> docker =
                host.datapath()
                        .filter(_ -> !(node.docker() instanceof HttpAddress.Off))
                        .map(_ -> new DockerClient(node.docker()));
        cluster = config.api().map(ClusterWatches::new);
        monitor = docker.map(DockerMonitor::new);
        workloads = new WorkloadRegistry(host.state(), mesh.name(), node.bridge(), monitor);
        ports = new PortReconciler(host.state());
        liveness =
                docker.<Liveness>map(client -> new DockerLiveness(client, loop))
                        .orElse(Liveness.unknown());
    }

    /**
     * @param isReady whether the daemon is ready; called on the control loop
     * @return the findings of all services and of the mesh
     */
    NodeFindings addAll(
            Optional<HostIdentity> member,
            NeighbourAddresses neighbours,
            HostMtu mtu,
            BooleanSupplier isReady,
            Inheritance inherited) {
        services.add("state", () -> Optional.of(new StateService(store)));
        var membership = services.require(MembershipService.NAME, () -> membership(member));
        IdentityService identity = new IdentityService(node, mesh);
        services.require("identity", () -> Optional.of(identity));
        var discovery = services.require(DiscoveryService.NAME, this::discovery);
        var ipam = services.add("ipam", () -> ipam(identity, discovery));
        services.add(ReclaimService.NAME, () -> ipam.flatMap(own -> reclaim(discovery, own)));
        services.add(RangesService.NAME, () -> ipam.flatMap(this::ranges));
        AddressPool pool = ipam.map(IpamService::pool).orElse(AddressPool.none());
        services.add(Ipv6Service.NAME, () -> ipam.map(_ -> new Ipv6Service(pool, node, mesh)));
        Optional<Supplier<IpamStatus>> ring = ipam.map(service -> service::status);
        var mtus = new NeighbourMtus(() -> config.overlayMtu(mtu.bytes()), dataplane.fixedMtus());
        var findings = new NodeFindings(mesh, loop, services, isReady, neighbours, mtus, ring);
        var dns = services.add("dns", () -> dns(pool, inherited));
        var directory = services.add("directory", this::directory);
        services.add(DirectRoutingService.NAME, this::directRouting);
        services.add(LinkClaimService.NAME, () -> linkClaims(mtu));
        mtuService = services.add(MtuService.NAME, () -> mtuService(mtu));
        bigTcp = services.add(BigTcpService.NAME, this::bigTcp);
        var translation = services.add(ServiceTranslation.NAME, this::translation);
        services.require("endpoints", this::endpoints);
        var hosts = services.require("hosts", () -> hosts(ring));
        var policy =
                hosts.flatMap(all ->
                        new PolicyServices(config, store, all, cluster, mesh, loop, workloads)
                                .addTo(services, scheduler, programs(), directory, dns));
        var metadata =
                services.add(
                        ClusterMetadataService.NAME,
                        () -> cluster.flatMap(all -> metadata(all.pods(), translation)));
        services.add(
                FlowService.NAME, () -> hosts.map(all -> flows(all, metadata, policy, findings)));
        var attach =
                localSwitch(policy, mtu)
                        .flatMap(target ->
                                new ContainerServices(
                                                config, target, store, loop, monitor, pool, dns,
                                                workloads, ports)
                                        .addTo(services, host.watch()));
        services.add("docker events", () -> monitor);
        var peers = services.add("peers", () -> Optional.of(new PeersService(mesh, loop, store)));
        services.add(JoinService.NAME, () -> peers.map(direct -> join(ipam, direct, mtu)));
        services.add(TraversalService.NAME, this::traversal)
                .ifPresent(
                        nat -> membership.orElseThrow().usePublicAddresses(nat::publicAddresses));
        services.add(RoamingService.NAME, this::roaming);
        services.require("kubernetes", () -> kubernetes(ipam, translation, findings));
        services.add("probes", () -> attach.map(here -> probes(here, dns, ring)));
        var links = services.add("links", this::links);
        var sources =
                new PageService.Sources(
                        isReady,
                        findings::list,
                        workloads,
                        dns.map(DnsService::nameserver),
                        ring,
                        links,
                        () -> attach.map(here -> here.exposures().list()).orElse(List.of()));
        services.add("page", () -> PageService.of(node, range, domain, mesh, loop, sources));
        return findings;
    }

    /** The names of containers, by their MAC addresses. */
    Map<Long, String> namesByMac() {
        return CniService.namesByMac(workloads);
    }

    /** The features' lines of {@code weave status dataplane}. Called on the control loop. */
    Map<String, String> datapathLines() {
        Map<String, String> lines = new LinkedHashMap<>();
        host.datapath().ifPresent(datapath -> lines.putAll(datapath.ways()));
        mtuService.ifPresent(service -> lines.put("MTU", service.status()));
        bigTcp.ifPresent(service -> lines.put("BIG TCP", service.status()));
        return lines;
    }

    private JoinService join(Optional<IpamService> ipam, PeersService peers, HostMtu mtu) {
        Optional<Cidr> prefix = ipamSettings.flatMap(settings -> settings.ipv6().prefix());
        return new JoinService(node, mtu::bytes, mesh, ipam.map(IpamService::ipam), prefix, peers);
    }

    private Optional<MembershipService> membership(Optional<HostIdentity> identity) {
        var addresses =
                new DialAddresses(
                        node, host.state(), config.of(TraversalOptions.class).advertised());
        return Optional.of(new MembershipService(node, identity, mesh, loop, scheduler, addresses));
    }

    private Optional<LinkClaimService> linkClaims(HostMtu mtu) {
        Predicate<Link> keepsMtu = link -> mtu.former().contains(link.mtu()) || hasOwnMtu(link);
        var containers = new LinkClaimService.Ports(workloads::ports, keepsMtu, ports::repairNow);
        String odp = config.of(DatapathOptions.class).odpName();
        return host.watch().map(_ -> new LinkClaimService(node, odp, host, mtu::bytes, containers));
    }

    private boolean hasOwnMtu(Link port) {
        return CniService.hasOwnMtu(node.bridge(), port.name());
    }

    private Optional<MtuService> mtuService(HostMtu mtu) {
        return host.datapath()
                .map(_ -> new MtuService(mtu, node, host.state(), dataplane, this::hasOwnMtu));
    }

    private Optional<BigTcpService> bigTcp() {
        Function<PeerName, String> names =
                name ->
                        name
                                + mesh.peers()
                                        .find(name)
                                        .map(peer -> "(" + peer.nickName() + ")")
                                        .orElse("");
        return host.datapath()
                .map(datapath ->
                        new BigTcpService(
                                config.of(BigTcpOptions.class),
                                node,
                                host.state(),
                                datapath.kernel(),
                                store,
                                names));
    }

    private Optional<TraversalService> traversal() {
        return Optional.of(
                new TraversalService(
                        host.state(), config.of(TraversalOptions.class), node, mesh, loop));
    }

    private Optional<RoamingService> roaming() {
        return Optional.of(new RoamingService(host.state(), node.host(), mesh.connector(), loop));
    }

    private Optional<DiscoveryService> discovery() {
        return config.of(DiscoveryOptions.class)
                .map(settings -> new DiscoveryService(settings, mesh::list, loop, store));
    }

    private Optional<IpamService> ipam(
            IdentityService identity, Optional<DiscoveryService> discovery) {
        return ipamSettings.map(settings ->
                new IpamService(
                        settings,
                        node,
                        mesh,
                        loop,
                        store,
                        identity,
                        liveness,
                        inventory(),
                        ports,
                        host.hasAdoptedBridge(),
                        CniService.displayNames(workloads),
                        () -> discovery.map(DiscoveryService::haveAllAnswered).orElse(true)));
    }

    private Optional<ReclaimService> reclaim(
            Optional<DiscoveryService> discovery, IpamService ipam) {
        return discovery.flatMap(sources -> ReclaimService.of(sources, ipam, mesh, loop));
    }

    private Optional<RangesService> ranges(IpamService ipam) {
        return config.of(RangesOptions.class).map(ipam::ranges);
    }

    private BridgeInventory inventory() {
        return host.datapath().isPresent()
                ? BridgeInventory.read(host.state(), node.bridge())
                : BridgeInventory.EMPTY;
    }

    private Optional<DnsService> dns(AddressPool pool, Inheritance inherited) {
        return dnsSettings.map(settings ->
                new DnsService(
                        settings,
                        node,
                        range,
                        pool::twins,
                        host.state(),
                        mesh,
                        loop,
                        store,
                        liveness,
                        workloads,
                        AutoAttachService.hostnameRule(config.of(ProxyOptions.class), domain),
                        inherited));
    }

    private Optional<DirectoryService> directory() {
        return Optional.of(DirectoryService.join(mesh, loop, workloads));
    }

    private Optional<DirectRoutingService> directRouting() {
        return host.datapath()
                .filter(_ -> config.of(DatapathOptions.class).directRouting())
                .map(datapath -> new DirectRoutingService(datapath.kernel(), workloads));
    }

    /** It begins before the endpoint programs, whose predecessors may be translating. */
    private Optional<ServiceTranslation> translation() {
        Optional<EndpointService> programs = host.datapath().map(NodeDatapath::endpoints);
        return config.of(KubernetesOptions.class)
                .flatMap(settings ->
                        programs.map(own ->
                                new ServiceTranslation(
                                        host.state(),
                                        settings,
                                        cluster.orElseThrow().services(),
                                        workloads,
                                        own)));
    }

    private Optional<EndpointService> endpoints() {
        Optional<EndpointService> endpoints = host.datapath().map(NodeDatapath::endpoints);
        if (config.of(FlowOptions.class).isOn()) {
            endpoints.ifPresent(EndpointService::enableFlows);
        }
        return endpoints;
    }

    private EndpointService programs() {
        return host.datapath().orElseThrow().endpoints();
    }

    private Optional<Ipv6Mapping> mapping(Cidr range) {
        return ipamSettings.flatMap(settings -> settings.ipv6().mapping(range));
    }

    private Optional<HostService> hosts(Optional<Supplier<IpamStatus>> ring) {
        boolean hasPolicy = config.of(PolicyOptions.class).isOn();
        return host.datapath()
                .map(_ ->
                        new HostService(
                                host.state(),
                                node,
                                mesh,
                                loop,
                                store,
                                ring,
                                this::mapping,
                                hasPolicy));
    }

    private Optional<ClusterMetadataService> metadata(
            ClusterPods pods, Optional<ServiceTranslation> translation) {
        boolean hasPolicy = config.of(PolicyOptions.class).ofCluster();
        return host.datapath()
                .filter(_ -> config.of(FlowOptions.class).isOn())
                .map(_ -> new ClusterMetadataService(pods, translation, workloads, hasPolicy));
    }

    private FlowService flows(
            HostService hosts,
            Optional<ClusterMetadataService> metadata,
            Optional<PolicyService> policy,
            NodeFindings findings) {
        var directory = NetworkDirectory.of(mesh, workloads, hosts, metadata);
        var inputs =
                new FlowService.Inputs(
                        programs(),
                        workloads,
                        directory,
                        policy,
                        findings.absentHosts()::recentlyLost);
        return new FlowService(
                config.of(FlowOptions.class), node.nickname(), mesh, loop, scheduler, inputs);
    }

    /** Services add ports only through this, so none can join the switch without network policy. */
    private Optional<LocalSwitch> localSwitch(Optional<PolicyService> policy, HostMtu mtu) {
        return host.datapath()
                .map(datapath -> {
                    SwitchPorts plain = datapath.ports();
                    SwitchPorts guarded =
                            policy.map(service -> service.guarding(plain)).orElse(plain);
                    return new LocalSwitch(
                            node.bridge(),
                            datapath.type(),
                            mtu::bytes,
                            guarded,
                            host.state(),
                            node.firewall(host.state()));
                });
    }

    private Optional<KubernetesService> kubernetes(
            Optional<IpamService> ipam,
            Optional<ServiceTranslation> translation,
            NodeFindings findings) {
        config.podNetwork().saveTo(store);
        return config.of(KubernetesOptions.class)
                .map(settings ->
                        new KubernetesService(
                                settings,
                                cluster.orElseThrow(),
                                node,
                                mesh,
                                loop,
                                store,
                                range,
                                range.flatMap(this::mapping),
                                ipam.map(IpamService::reclaim),
                                config.of(PolicyOptions.class).ofCluster(),
                                translation,
                                findings::list));
    }

    private ProbeService probes(
            AttachService attach, Optional<DnsService> dns, Optional<Supplier<IpamStatus>> ring) {
        var names = dns.map(DnsService::nameserver);
        var resolver =
                new PlaceResolver(node.bridge(), dataplane, workloads, names, ring, attach::isHere);
        return new ProbeService(mesh, loop, resolver, attach.attacher());
    }

    private Optional<LinksService> links() {
        return Optional.of(new LinksService(mesh, loop));
    }
}
