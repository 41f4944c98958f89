package weave.tools.mesh.traversal;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import weave.gossip.mesh.AddressText;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.topology.Peer;
import weave.gossip.traversal.HostNetwork;
import weave.gossip.traversal.Traversal;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.report.Report;
import weave.tools.host.firewall.ContainerBridges;
import weave.tools.host.monitor.HostState;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/** Runs NAT traversal and the TCP fallback, and reports on them. */
public final class TraversalService implements Service {
    public static final String NAME = "nat";

    private static final Duration RESOLVE_INTERVAL = Duration.ofSeconds(30);

    private final MeshRouter mesh;
    private final ControlLoop loop;
    private final AdvertisedAddresses advertised;
    private final Traversal traversal;
    private final boolean advertises;
    private final Task resolver =
            new Task("advertised addresses", this::resolve).every(RESOLVE_INTERVAL);

    /**
     * @param mesh has not started yet
     */
    public TraversalService(
            HostState state,
            TraversalSettings settings,
            NodeConfig node,
            MeshRouter mesh,
            ControlLoop loop) {
        this.mesh = mesh;
        this.loop = loop;
        advertised = new AdvertisedAddresses(settings.advertised());
        ContainerBridges bridges = new ContainerBridges(node.bridge(), node.dockerBridge());
        HostNetwork host = new LinuxHostNetwork(state, bridges, advertised, node.port());
        traversal = new Traversal(mesh, loop, host, settings.mesh());
        advertises = !settings.advertised().isEmpty();
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void begin(Scheduler scheduler) {
        if (advertises) {
            scheduler.start(resolver);
        }
    }

    /** This host's addresses as neighbours beyond a NAT see them. On the control loop. */
    public List<InetAddress> publicAddresses() {
        return List.copyOf(traversal.publicAddresses());
    }

    @Override
    public Optional<String> trouble() {
        return advertised.trouble();
    }

    @Override
    public Report addTo(Report report) {
        List<String> seen = traversal.publicAddresses().stream().map(AddressText::of).toList();
        List<String> offered = advertised.current().stream().map(AddressText::of).toList();
        List<TraversalReport.Relayed> relayed =
                mesh.peers().all().stream().flatMap(peer -> relayed(peer).stream()).toList();
        return seen.isEmpty() && offered.isEmpty() && relayed.isEmpty()
                ? report
                : report.with(new TraversalReport(seen, offered, relayed));
    }

    /** Tunnels stay open: in a handover, they forward until the successor is ready. */
    @Override
    public void close() {
        resolver.cancel();
    }

    private Optional<TraversalReport.Relayed> relayed(Peer peer) {
        return mesh.connector()
                .whyRelayed(peer.name())
                .map(why ->
                        new TraversalReport.Relayed(
                                peer.name().toString(), peer.nickName(), firstHop(peer), why));
    }

    private String firstHop(Peer peer) {
        return mesh.routes()
                .nextHop(peer.name())
                .flatMap(mesh.peers()::find)
                .map(Peer::toString)
                .orElse("");
    }

    private void resolve() {
        advertised.resolve();
        loop.execute(traversal::refresh);
    }
}
