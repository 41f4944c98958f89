package weave.tools.routing;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.Cancellable;
import weave.kernel.link.Link;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Finding.Severity;
import weave.tools.daemon.findings.Reasons;
import weave.tools.host.ProcSettings;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.routing.RouteFault;
import weave.tools.host.routing.RouteQuery;
import weave.tools.host.routing.SubnetRouting;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadListener;
import weave.tools.workload.registry.WorkloadRegistry;
import weave.tools.workload.registry.WorkloadSnapshot;

/**
 * Reports routing rules and routes, such as a VPN's, that keep the host's packets from containers:
 * on the exposed subnets, and on Docker's bridge, where it serves DNS. It runs only after a change.
 */
public final class HostRoutesService implements Service, WorkloadListener {
    public static final String NAME = "host routes";

    /** A VPN client adds its routes and rules in several steps. */
    private static final Duration SETTLE = Duration.ofMillis(250);

    private static final Duration REMOTE_SETTLE = Duration.ofSeconds(5);
    private static final int PAUSE_FACTOR = 20;
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);
    private static final int CONTAINERS_MAX = 1000;
    private static final int CLIENT_PORT = 49_152;

    /** Documentation addresses that stand for other networks in lookups; nothing is sent. */
    private static final InetAddress OUTSIDE_IPV4 = InetAddress.ofLiteral("203.0.113.1");

    private static final InetAddress OUTSIDE_IPV6 = InetAddress.ofLiteral("2001:db8:ffff::1");

    private final NodeConfig node;
    private final int dnsPort;
    private final WorkloadRegistry workloads;
    private final Task task =
            new Task(NAME, this::run)
                    .pause(SETTLE, PAUSE_FACTOR, PAUSE_MAX)
                    .failsWith("cannot check the host's routes to containers");
    private Cancellable subscription = () -> {};
    private volatile boolean isExposed;
    private volatile List<Finding> findings = List.of();

    /**
     * @param dnsPort 0 without DNS
     */
    public HostRoutesService(NodeConfig node, int dnsPort, WorkloadRegistry workloads) {
        this.node = node;
        this.dnsPort = dnsPort;
        this.workloads = workloads;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void begin(Scheduler scheduler) {
        subscription = workloads.host().onRoutingChange(() -> task.triggerAfter(SETTLE));
        workloads.addListener(this);
        scheduler.start(task);
    }

    @Override
    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
        task.triggerAfter(SETTLE);
    }

    @Override
    public void remoteChanged() {
        if (isExposed) {
            task.triggerAfter(REMOTE_SETTLE);
        }
    }

    private void run() {
        HostSnapshot host = workloads.host().snapshot();
        isExposed = host.link(node.bridge()).filter(own -> hasGateway(host, own)).isPresent();
        List<Finding> found = new ArrayList<>();
        for (Link bridge : bridges(host)) {
            subnets(host, bridge)
                    .forEach((subnet, gateways) ->
                            check(host, bridge, subnet, gateways).ifPresent(found::add));
        }
        // Lookups from an address that has just been removed fail; that change triggers a new run.
        if (found.isEmpty() || gateways(host).equals(gateways(workloads.host().snapshot()))) {
            findings = List.copyOf(found);
        }
    }

    private static boolean hasGateway(HostSnapshot host, Link bridge) {
        return !SubnetRouting.gateways(host, bridge).isEmpty();
    }

    private List<Link> bridges(HostSnapshot host) {
        boolean servesDocker = dnsPort != 0 && host.bridgeAndPorts(node.dockerBridge()).size() > 1;
        return Stream.concat(
                        host.link(node.bridge()).stream(),
                        host.link(node.dockerBridge()).filter(_ -> servesDocker).stream())
                .distinct()
                .toList();
    }

    private List<Map<Cidr, List<Cidr>>> gateways(HostSnapshot host) {
        return bridges(host).stream().map(bridge -> subnets(host, bridge)).toList();
    }

    private Map<Cidr, List<Cidr>> subnets(HostSnapshot host, Link bridge) {
        return SubnetRouting.gateways(host, bridge).stream()
                .filter(own -> own.isIpv4() || isOurs(bridge))
                .collect(Collectors.groupingBy(Cidr::network));
    }

    private boolean isOurs(Link bridge) {
        return bridge.name().equals(node.bridge());
    }

    private Optional<Finding> check(
            HostSnapshot host, Link bridge, Cidr subnet, List<Cidr> gateways) {
        try (SubnetRouting routing = new SubnetRouting(host, bridge, subnet)) {
            List<InetAddress> containers = containers(bridge, subnet);
            Set<InetAddress> tested = new LinkedHashSet<>(containers);
            tested.addAll(routing.samples());
            List<RouteQuery> queries = new ArrayList<>();
            boolean forwards = isOurs(bridge) && forwards(subnet);
            for (InetAddress address : tested) {
                if (routing.routesByDestinationOnly()) {
                    queries.add(RouteQuery.to(address).from(gateways.getFirst().address()));
                    continue;
                }
                gateways.forEach(own -> queries.addAll(replies(own.address(), address)));
                if (forwards) {
                    forwardedReply(routing, bridge, address).ifPresent(queries::add);
                }
            }
            return routing.check(queries)
                    .map(fault -> finding(bridge, subnet, containers, tested.size(), fault));
        }
    }

    /** Local ones first. */
    private List<InetAddress> containers(Link bridge, Cidr subnet) {
        WorkloadSnapshot now = workloads.snapshot();
        Stream<InetAddress> all =
                isOurs(bridge)
                        ? Stream.concat(now.local().stream(), now.gossiped().stream())
                                .flatMap(one -> one.addresses().stream().map(Cidr::address))
                        : now.local().stream().flatMap(one -> one.otherAddresses().stream());
        return all.filter(address -> Cidr.ofOne(address).isWithin(subnet))
                .limit(CONTAINERS_MAX)
                .toList();
    }

    private List<RouteQuery> replies(InetAddress gateway, InetAddress container) {
        RouteQuery echo = RouteQuery.to(container).from(gateway);
        return dnsPort == 0
                ? List.of(echo)
                : List.of(
                        echo,
                        echo.withPorts(RouteQuery.UDP, dnsPort, CLIENT_PORT),
                        echo.withPorts(RouteQuery.TCP, dnsPort, CLIENT_PORT));
    }

    private static boolean forwards(Cidr subnet) {
        return ProcSettings.has(
                subnet.isIpv4() ? "net/ipv4/ip_forward" : "net/ipv6/conf/all/forwarding", "1");
    }

    /** Empty if the container's requests to other networks do not leave the host. */
    private static Optional<RouteQuery> forwardedReply(
            SubnetRouting routing, Link bridge, InetAddress container) {
        InetAddress outside = Cidr.ofOne(container).isIpv4() ? OUTSIDE_IPV4 : OUTSIDE_IPV6;
        return routing.output(RouteQuery.to(outside).from(container).arrivingOn(bridge))
                .filter(uplink -> uplink.index() != bridge.index())
                .map(uplink -> RouteQuery.to(container).from(outside).arrivingOn(uplink));
    }

    private static Finding finding(
            Link bridge, Cidr subnet, List<InetAddress> containers, int tested, RouteFault fault) {
        InetAddress first = fault.destinations().getFirst();
        boolean isAll = fault.destinations().size() == tested;
        String where =
                isAll
                        ? subnet.toString()
                        : "part of " + subnet + ", such as " + Cidr.text(first) + ",";
        return new Finding(
                Reasons.ROUTING_BLOCKS_CONTAINERS,
                isAll || containers.contains(first) ? Severity.FAIL : Severity.WARN,
                subnet.toString(),
                "the host's replies to containers in %s do not go to the bridge %s, because of %s"
                        .formatted(where, bridge.name(), fault.cause()),
                fault.remedy());
    }

    @Override
    public List<Finding> findings() {
        return findings;
    }

    @Override
    public void close() {
        subscription.cancel();
        task.close();
    }
}
