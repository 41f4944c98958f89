package weave.tools.dns;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.gossip.dns.FileNameStore;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.server.DnsServer;
import weave.gossip.dns.server.UpstreamServers;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.Service;
import weave.tools.daemon.StartTrouble;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.report.Report;
import weave.tools.host.ContainerNetworks;
import weave.tools.ipam.IpamSettings;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.weaved.NodeParts;
import weave.tools.workload.ContainerListener;
import weave.tools.workload.ContainerNames;
import weave.tools.workload.Liveness;
import weave.tools.workload.NameRegistry;

/** The names of a node, and its DNS server. */
public final class DnsService implements Service {
    private static final Logger LOG = System.getLogger("weaved.dns");
    private static final long MILLIS_PER_SECOND = 1_000;

    private final Nameserver names;
    private final DnsConfig config;
    private final Liveness liveness;
    private final DnsClients clients;
    private final List<String> gateways;
    private final NameRegistry registry;
    private final ContainerNames ofContainers;

    /** Empty before it begins, and if its address is taken. */
    private Optional<DnsServer> server = Optional.empty();

    private Optional<String> trouble = Optional.empty();

    private DnsService(Nameserver names, NodeParts parts) {
        this.names = names;
        this.config = parts.config().dns();
        this.liveness = parts.liveness();
        this.clients = clients(parts.config());
        this.gateways = List.of(parts.config().dockerBridge(), parts.config().bridge());
        this.registry = new NameserverRegistry(parts.loop(), names);
        this.ofContainers = new ContainerNames(registry, parts.docker().orElse(null));
    }

    /**
     * Joins the names of a mesh that is about to start.
     *
     * @return empty if names are switched off
     */
    public static Optional<DnsService> join(NodeParts parts) {
        DnsConfig config = parts.config().dns();
        if (!config.enabled()) {
            return Optional.empty();
        }
        Nameserver names =
                new Nameserver(
                        parts.name(),
                        config.domain(),
                        config.ttlSeconds(),
                        parts.loop(),
                        peer -> parts.mesh().peers().find(peer).isPresent(),
                        () -> System.currentTimeMillis() / MILLIS_PER_SECOND,
                        new FileNameStore(parts.store(), parts.loop()));
        names.join(parts.mesh());
        return Optional.of(new DnsService(names, parts));
    }

    private static DnsClients clients(NodeConfig config) {
        List<Cidr> always = new ArrayList<>(config.dns().allowed());
        config.ipam().map(IpamSettings::range).ifPresent(always::add);
        return new DnsClients(
                new ContainerNetworks(config.bridge(), config.dockerBridge()), always);
    }

    @Override
    public String name() {
        return "dns";
    }

    /**
     * Begins to answer. Port 53 of all addresses is often taken; where nobody asked for it, that is
     * no reason not to start.
     */
    @Override
    public void begin() {
        UpstreamServers upstream =
                config.upstream().isEmpty()
                        ? UpstreamServers.of(config.resolvConf())
                        : UpstreamServers.of(config.upstream());
        try {
            server =
                    Optional.of(
                            DnsServer.listen(
                                    config.address(),
                                    config.domain(),
                                    names.index(),
                                    upstream,
                                    config.upstreamTimeout(),
                                    clients));
            LOG.log(
                    Level.INFO,
                    "Listening for DNS at " + address().orElseThrow() + ", " + config.domain());
        } catch (IOException taken) {
            if (config.addressGiven()) {
                throw StartTrouble.explained("--dns-listen-address", taken);
            }
            trouble =
                    Optional.of(
                            taken.getMessage()
                                    + "; names are known, but no questions answered: choose another"
                                    + " address with --dns-listen-address, or --no-dns");
            LOG.log(Level.WARNING, trouble.get());
        }
    }

    /** What registers names on this host, for threads that may wait. */
    public NameRegistry registry() {
        return registry;
    }

    /** Everybody's names; to be used on the control loop. */
    public Nameserver nameserver() {
        return names;
    }

    @Override
    public void addRoutes(Routes routes) {
        DnsRoutes.addTo(routes, names, address(), liveness);
        if (server.isPresent() && config.address().getAddress().isAnyLocalAddress()) {
            DnsGatewayRoutes.addTo(routes, gateways);
        }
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
        return report.withDns(DnsReport.of(names, address().orElse(""), upstream));
    }

    @Override
    public Optional<ContainerListener> containers() {
        return Optional.of(ofContainers);
    }

    @Override
    public Optional<String> trouble() {
        return trouble;
    }

    /** Where questions are answered; empty if nowhere. */
    private Optional<String> address() {
        return server.map(dns -> NetUtil.toSocketAddressString(dns.address()));
    }

    @Override
    public void close() {
        server.ifPresent(DnsServer::close);
    }
}
