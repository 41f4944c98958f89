package weave.tools.observe.page;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import weave.gossip.dns.Nameserver;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.NettyControlLoop;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.support.Version;
import weave.tools.support.http.Routes;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.Exposed;
import weave.tools.workload.registry.WorkloadRegistry;

/** Serves the live page, and collects its snapshots from the other services. */
public final class PageService implements Service {
    private final MeshRouter mesh;
    private final NettyControlLoop loop;
    private final Sources sources;
    private final LivePage page;

    /**
     * The sources of the page's data. All are read on the control loop.
     *
     * @param isReady whether the daemon has finished starting
     * @param exposed this host's own addresses
     */
    public record Sources(
            BooleanSupplier isReady,
            Supplier<List<FindingReport>> findings,
            WorkloadRegistry registry,
            Optional<Nameserver> names,
            Optional<Supplier<IpamStatus>> addresses,
            Optional<LinksService> links,
            Supplier<List<Exposed>> exposed) {}

    /**
     * Creates the service.
     *
     * @param range the allocation range; empty without IPAM
     * @param domain the DNS domain; empty with {@code --no-dns}
     * @return empty if no listener serves the page
     */
    public static Optional<PageService> of(
            NodeConfig config,
            Optional<Cidr> range,
            Optional<String> domain,
            MeshRouter mesh,
            NettyControlLoop loop,
            Sources sources) {
        boolean isServed =
                config.page().isAt(config.httpAddress())
                        || config.page().isAt(config.statusAddress());
        DaemonInfo info =
                new DaemonInfo(
                        Version.current(),
                        range.map(Cidr::toString).orElse(""),
                        domain.orElse(""),
                        config.bridge(),
                        System.currentTimeMillis());
        return isServed
                ? Optional.of(new PageService(info, mesh, loop, sources))
                : Optional.empty();
    }

    private PageService(DaemonInfo info, MeshRouter mesh, NettyControlLoop loop, Sources sources) {
        this.mesh = mesh;
        this.loop = loop;
        this.sources = sources;
        this.page = new LivePage(this::snapshot, info);
    }

    @Override
    public String name() {
        return "page";
    }

    @Override
    public void begin(Scheduler scheduler) {
        page.begin(scheduler);
    }

    @Override
    public void addPages(Routes routes) {
        page.addTo(routes);
    }

    private CompletionStage<DaemonSnapshot> snapshot(Optional<Set<String>> selected) {
        return CompletableFuture.supplyAsync(
                () ->
                        new DaemonSnapshot(
                                System.currentTimeMillis(),
                                sources.isReady().getAsBoolean(),
                                hosts(mesh),
                                mesh.ownStatus(),
                                sources.links()
                                        .map(links -> links.reports(selected))
                                        .orElse(Map.of()),
                                sources.findings().get(),
                                sources.addresses().map(Supplier::get),
                                inventory(selected.isPresent())),
                loop);
    }

    /** Omits placeholder peers, which are known only as the end of another peer's connection. */
    private static List<DaemonSnapshot.Host> hosts(MeshRouter mesh) {
        return mesh.peers().all().stream()
                .filter(peer -> peer.uid() != 0)
                .map(peer ->
                        new DaemonSnapshot.Host(peer.name(), peer.nickName(), peer.connections()))
                .toList();
    }

    private DaemonSnapshot.Inventory inventory(boolean hasClient) {
        if (!hasClient) {
            return new DaemonSnapshot.Inventory(
                    sources.registry().snapshot()::all, List.of(), List.of());
        }
        return new DaemonSnapshot.Inventory(
                sources.registry().snapshot()::all,
                sources.exposed().get().stream().map(Exposed::cidr).toList(),
                sources.names().map(Nameserver::allTypes).orElse(List.of()));
    }

    @Override
    public void close() {
        page.close();
    }
}
